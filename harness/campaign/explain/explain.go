// Package explain is the strategy that looks for the cause of a simulated violation, by repeating its run with one thing changed.
//
// It asks five questions. Does the violation need any disturbance of timing? From which moment on can it hardly be avoided? Which pause
// near that moment makes it likelier with other seeds, too? Which step must a crash interrupt? And which code only runs with the violation?
// Nothing here knows a store or a bug, and a claim is only made if an experiment supports it.
package explain

import (
	"encoding/json"
	"fmt"
	"iter"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/probe"
	"github.com/whitewater-kv/whitewater/history/lastwords"
	"github.com/whitewater-kv/whitewater/internal/coverage"
	"github.com/whitewater-kv/whitewater/reports/cause"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Explained is the result of a search.
type Explained struct {
	Cause cause.Cause
	// Key is the same for violations with the same cause; "" = no experiment has singled one out.
	Key string
	// Rate is how many seeds of the run's scenario show the violation; it is the zero value if that scenario is the one that was given.
	Rate probe.Rate
	// Run shows the violation, and has the cause in its directory and its report. Its scenario has the timing that the violation needs.
	// Symptom is nil if there is no such run.
	Run     campaign.Result
	Symptom *symptom.Symptom
}

// Search carries out the experiments for one violation, one run at a time. They are written as plain functions, which wait in lab.carryOut
// until Record has the result of their run.
type Search struct {
	lab     lab
	resume  func() (campaign.Job, bool)
	stop    func()
	pending *campaign.Job // nil = the search is over
	busy    bool
	done    Explained
}

// New returns a search that starts from a scenario with a seed that shows a bug. All its faults are at fixed times. code is that of its
// server, and may be nil. The caller must Close the search.
func New(s *scenarios.Scenario, bug *symptom.Symptom, code *coverage.Code) *Search {
	search := &Search{lab: lab{bug: bug, code: code, seeds: s.Seed + firstFreshSeed, footprints: map[string][]footprint{}}}
	search.resume, search.stop = iter.Pull(func(yield func(campaign.Job) bool) {
		search.lab.yield = yield
		search.done = search.lab.explain(*s)
	})
	search.advance()
	return search
}

func (s *Search) advance() {
	s.pending = nil
	if job, more := s.resume(); more {
		s.pending = &job
	}
}

// Next implements campaign.Strategy.
func (s *Search) Next() (campaign.Job, bool) {
	if s.pending == nil || s.busy {
		return campaign.Job{}, false
	}
	s.busy = true
	job := *s.pending
	job.Scenario = new(*job.Scenario)
	return job, true
}

// Take takes the result of the job that Next returned. The run's directory must still be there. An interrupted job is returned again.
func (s *Search) Take(r campaign.Result) {
	if s.busy = false; !r.Interrupted {
		s.lab.result = r
		s.advance()
	}
}

// Result returns what the search has found, or nil while it goes on.
func (s *Search) Result() *Explained {
	if s.pending != nil {
		return nil
	}
	return &s.done
}

// Close ends the search.
func (s *Search) Close() { s.stop() }

// Record implements campaign.Strategy. It removes every run but the last one, which has the cause.
func (s *Search) Record(r campaign.Result) error {
	if r.Summary == nil && !r.Interrupted {
		return r.Err
	}
	if s.Take(r); r.Summary == nil || s.pending == nil && s.done.Symptom != nil {
		return nil
	}
	return store.Remove(dirOf(r))
}

func dirOf(r campaign.Result) string { return filepath.Dir(r.Summary.Report) }

// Conclude implements campaign.Strategy.
func (s *Search) Conclude(signal int) (campaign.Outcome, error) {
	e := s.Result()
	if e == nil {
		text := fmt.Sprintf("\nthe search for the cause was ended after %s, before it had a result\n", verdict.Count(s.lab.runs, "run"))
		return campaign.Outcome{Exit: signal, Text: text}, nil
	}
	var b strings.Builder
	took := time.Duration(e.Cause.Seconds * float64(time.Second)).Round(time.Second)
	fmt.Fprintf(&b, "\nwhat %s in %v have shown about the cause:\n\n%s", verdict.Count(e.Cause.Runs, "run"), took, e.Cause.Text())
	if sum := e.Run.Summary; e.Symptom != nil {
		fmt.Fprintf(&b, "\nreport    %s\nrepeat    %s\n", sum.Report, sum.Reproduce.Command)
		if next := sum.Next(); next != nil {
			fmt.Fprintf(&b, "next      %s\n          %s\n", next.Command, next.Purpose)
		}
	}
	return campaign.Outcome{Exit: signal, Text: b.String(), Document: e.Cause}, nil
}

// explain is the whole search.
func (l *lab) explain(s scenarios.Scenario) (e Explained) {
	origin := l.reproduce(s)
	if origin == nil {
		e.Cause = l.conclude(cause.Claim{
			Kind: cause.NotLocated, Says: "The violation didn't show again, so there was nothing to experiment with.",
			Trials: []cause.Trial{trial(l.unshown, "seeds")},
		})
		return e
	}
	if origin.symptom.Lead.Kind == lastwords.Race { // its report is the cause, and no experiment could add to that
		e.Cause = l.conclude(cause.Claim{
			Kind: cause.Race, Says: "A goroutine was paused just before it accessed some memory, and another one accessed that memory meanwhile. " +
				"Nothing orders these two accesses, and one of them is a write. The member's log has both stacks.",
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
		timing.claims = append(l.studyCode(), timing.claims...)
	}
	faults := l.studyFaults(origin, timing.rate)
	e.Cause = l.conclude(slices.Concat(crash.located, timing.claims, faults, crash.seen)...)
	if timing.kept { // what names a place comes first
		e.Cause.Claims = slices.Concat(timing.claims, crash.located, faults, crash.seen)
	}
	e.Cause.Curve, e.Cause.Decided = timing.curve.points(), timing.curve.decided
	if e.Key = timing.key; e.Key == "" {
		e.Key = crash.key
	}
	if timing.kept {
		e.Rate = timing.rate
	}
	return l.publish(e, origin)
}

// publish repeats the run that a cause is about, with the cause in its directory and its report.
func (l *lab) publish(e Explained, origin *run) Explained {
	e.Cause.Symptom = origin.symptom.Title
	data, err := json.MarshalIndent(e.Cause, "", "  ")
	if err != nil {
		panic("explain: a cause is made of plain values: " + err.Error())
	}
	e.Run = l.carryOut(campaign.Job{Scenario: &origin.scenario, Files: map[string][]byte{cause.File: append(data, '\n')}})
	e.Symptom = l.signIn(e.Run)
	return e
}

// conclude returns a cause with some claims.
func (l *lab) conclude(claims ...cause.Claim) cause.Cause {
	return cause.Cause{Claims: claims, Runs: l.runs, Seconds: l.spent.Round(time.Millisecond).Seconds()}
}
