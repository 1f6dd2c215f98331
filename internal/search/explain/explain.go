package explain

import (
	"cmp"
	"encoding/json"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Explained is the result of a search.
type Explained struct {
	Cause cause.Cause
	// Key is the same for violations with the same cause; "" = no experiment has singled one out.
	Key string
	// Rate is how many seeds of the run's scenario show the violation; it is the zero value if that scenario is the one that was given.
	Rate probe.Rate
	// Hurried says that some experiments were left out for lack of time.
	Hurried bool
	// Run shows the violation, and has the cause in its directory and its report. Its scenario has the timing that the violation needs.
	// Symptom is nil if there is no such run.
	Run     campaign.Result
	Symptom *symptom.Symptom
}

// Question is a violation to explain. Scenario and Bug are required.
type Question struct {
	// Scenario has a seed that shows the bug, and all its faults at fixed times.
	Scenario scenarios.Scenario
	Bug      *symptom.Symptom
	// Reproducer has the same faults, and shows the bug with more seeds; nil = there is none.
	Reproducer *scenarios.Scenario
	// Triggers are claims about the faults that the bug needs.
	Triggers []cause.Claim
	// WithoutCrashes says that the bug has also shown without any crash, so that crashes can only be its trigger.
	WithoutCrashes bool

	Code     *coverage.Code       // of the server; nil = it has no coverage counters
	BlackBox bool                 // runs can't look inside the server
	Left     func() time.Duration // returns the time in which runs can still be started; nil = there is no limit
}

// Cause carries out the experiments for a violation.
func Cause(in *lab.Lab, q Question) (e Explained) {
	l := newInquiry(in, q)
	if q.BlackBox {
		e.Cause = l.conclude(append(slices.Clone(q.Triggers), cause.Claim{
			Kind: cause.NotLocated, Says: "Experiments can only name a line of code in a server that is built from Go source.",
		})...)
		return e
	}
	origin := l.reproduce(q.Scenario)
	if origin == nil {
		e.Cause = l.conclude(cause.Claim{
			Kind: cause.NotLocated, Says: "The violation didn't reproduce, so there was nothing to experiment with.",
			Trials: []cause.Trial{trial(l.unshown, "seeds")},
		})
		e.Hurried = l.hurried
		return e
	}
	if origin.symptom.Lead.Kind == lastwords.Race { // its report is the cause, and no experiment could add to that
		e.Cause = l.conclude(cause.Claim{
			Kind: cause.Race, Says: "A goroutine was paused just before it accessed some memory, and another one accessed that memory meanwhile. " +
				"These two accesses aren't synchronized, and one of them is a write. The member's log has both stacks.",
		})
		return l.publish(e, origin)
	}
	crash := l.studyDeaths(origin)
	timing := l.studyTiming(origin, crash.located != nil)
	if timing.origin != origin { // the claims must be about the run that is kept
		origin = timing.origin
		crash = l.studyDeaths(origin)
	}
	if !timing.kept && crash.located == nil { // otherwise, it would mostly name what follows from the known cause
		timing.claims = slices.Concat(l.studyCode(), timing.claims, l.studyLogic(timing.plain))
	}
	claims := slices.Concat(crash.located, timing.claims, crash.seen)
	if timing.kept { // what names a place comes first
		claims = slices.Concat(timing.claims, crash.located, crash.seen)
	}
	e.Cause = l.conclude(slices.Concat(claims, crash.triggers, q.Triggers)...)
	e.Cause.Curve, e.Cause.Decided = timing.curve.points(), timing.curve.decided
	e.Key = cmp.Or(timing.key, crash.key)
	if timing.kept {
		e.Rate = timing.rate
	}
	return l.publish(e, origin)
}

// publish repeats the run that a cause is about, with the cause in its directory and its report.
func (l *inquiry) publish(e Explained, origin *run) Explained {
	e.Cause.Symptom, e.Hurried = origin.symptom.Title, l.hurried
	data, err := json.MarshalIndent(e.Cause, "", "  ")
	if err != nil {
		panic("explain: a cause is made of plain values: " + err.Error())
	}
	e.Run = l.Run(campaign.Job{Scenario: &origin.scenario, Files: map[string][]byte{cause.File: append(data, '\n')}})
	e.Symptom = l.signIn(e.Run)
	return e
}

// conclude returns a cause with some claims.
func (l *inquiry) conclude(claims ...cause.Claim) cause.Cause {
	return cause.Cause{Claims: claims, Runs: l.Runs - l.before.Runs, Seconds: (l.Spent - l.before.Spent).Round(time.Millisecond).Seconds()}
}
