package explain

import (
	"cmp"
	"path/filepath"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/scenarios"
)

const (
	// usualBudget is how long the runs about timing may take together. Each step of the search gets a share of it, and then goes on with what it has.
	// The runs about crashes have time of their own.
	usualBudget = 4 * time.Minute
	// firstFreshSeed keeps the seeds of experiments apart from those that shrinking has tried, and has kept because they show the violation.
	firstFreshSeed = 1000
	// mostAttempts is how many seeds are tried if the given one doesn't show the violation any more.
	mostAttempts = 20
)

// inquiry is the search for one cause.
type inquiry struct {
	*lab.Lab
	Question
	*experiment.Experiment
	before lab.Lab // as it was when the search began

	budget  time.Duration // usualBudget, or less if little time is left
	hurried bool          // a step has ended early because of that

	since   time.Duration // how much was spent when the budget began
	until   time.Duration // the present step starts no run when this much is spent
	unshown probe.Rate    // of the attempts to reproduce the violation

	footprints map[string][]footprint // by the text of a scenario without its seed and its timing
}

func newInquiry(in *lab.Lab, q Question) *inquiry {
	l := &inquiry{Lab: in, Question: q, before: *in, since: in.Spent, budget: usualBudget, footprints: map[string][]footprint{}}
	l.Experiment = &experiment.Experiment{Lab: in, More: l.more, LastSeed: q.Scenario.Seed + firstFreshSeed}
	if q.Left != nil {
		l.budget = min(usualBudget, q.Left()*3/4) // the runs about crashes come on top
	}
	return l
}

// run is what an experiment keeps of one run.
type run struct {
	scenario   scenarios.Scenario // without a trace
	dir        string             // it only exists until the next run
	meta       history.Meta
	faults     []history.Fault  // with the steps of a storm
	judged     bool             // it shows the violation, or its check could have found it
	symptom    *symptom.Symptom // nil = it doesn't show the violation
	answered   time.Duration    // when the first operation of its counterexample returned
	proven     time.Duration    // nothing after this time can have caused the violation
	exact      bool             // with the symptom that is being explained
	trace      cause.Trace
	footprints []footprint // one, or none if the server has no counters
}

// allow gives the next step the time until a share of the budget is spent.
func (l *inquiry) allow(share float64) { l.until = l.since + time.Duration(share*float64(l.budget)) }

// extend gives the next step time of its own, as a share of the budget.
func (l *inquiry) extend(share float64) { l.until = l.Spent + time.Duration(share*float64(l.budget)) }

// more reports whether the present step may start another run.
func (l *inquiry) more() bool {
	closing := l.Left != nil && l.Left() < 3*l.Last // the last run must still publish the result
	l.hurried = l.hurried || closing || l.Spent >= l.until && l.budget < usualBudget
	return !closing && l.Spent < l.until
}

// symptomIn returns the violation in a run, or nil. It also accepts the same symptom without the fault that it is thought to need, or an
// experiment that leaves out this fault could never show it.
func (l *inquiry) symptomIn(r campaign.Result) *symptom.Symptom {
	return l.find(r, func(s *symptom.Symptom) bool {
		return symptom.Same(l.Bug, s) || s.Identity == l.Bug.Identity && l.mayBe(s)
	})
}

// signIn is symptomIn for counting. One mistake in a store's data shows in many ways, so any wrong data is a sign of wrong data.
func (l *inquiry) signIn(r campaign.Result) *symptom.Symptom {
	return cmp.Or(l.symptomIn(r), l.find(r, func(s *symptom.Symptom) bool { return s.OfData() && l.Bug.OfData() && s.Known == nil }))
}

// mayBe reports whether a symptom isn't known to be another bug.
func (l *inquiry) mayBe(s *symptom.Symptom) bool { return s.Known == nil || l.Bug.Known == nil }

func (l *inquiry) find(r campaign.Result, fits func(*symptom.Symptom) bool) *symptom.Symptom {
	for i := 0; r.Summary != nil && i < len(r.Summary.Symptoms); i++ {
		if s := &r.Summary.Symptoms[i]; fits(s) {
			return s
		}
	}
	return nil
}

// try carries out a scenario, with a trace.
func (l *inquiry) try(s scenarios.Scenario) *run {
	s.Timing.Trace = true
	return l.read(l.Run(campaign.Job{Scenario: &s, Fleeting: true}))
}

// read returns what an experiment keeps of a traced run.
func (l *inquiry) read(r campaign.Result) *run {
	s := *r.Scenario
	s.Timing.Trace = false
	tried := &run{scenario: s, symptom: l.signIn(r), exact: l.symptomIn(r) != nil}
	if r.Summary == nil {
		return tried
	}
	tried.dir, tried.meta, tried.faults = filepath.Dir(r.Summary.Report), r.Summary.Meta, slices.Clone(r.Summary.Storm)
	for _, f := range r.Summary.Faults {
		tried.faults = append(tried.faults, f.Fault)
	}
	tried.proven = verdict.Forever
	for _, c := range r.Summary.Counterexamples {
		if tried.symptom == nil || c.Check != tried.symptom.Check || c.Name != tried.symptom.Lead.Name {
			continue
		}
		if tried.proven = provenAt(tried.symptom.Lead, c.Ops); len(c.Ops) > 0 {
			tried.answered = c.Ops[0].Return
		}
	}
	tried.judged = tried.symptom != nil || probe.Bug{Symptom: l.Bug, Checks: []string{l.Bug.Check}}.In(r.Summary).Outcome != bisect.Unknown
	if trace, err := cause.ReadTrace(tried.dir); err == nil && trace != nil { // without one, there are only fewer candidates
		tried.trace = *trace
	}
	l.noteCode(tried)
	return tried
}

// ofFiles are the checks that compare an answer with what the members have when the run is over.
var ofFiles = []string{"raft", "durable", "hashes", "survival", "power-cuts"}

// provenAt returns when all had happened that shows a finding: the finding itself, and the operations of its proof.
func provenAt(found *symptom.Sighting, proof []history.Op) time.Duration {
	if found.Crash == nil && slices.Contains(ofFiles, found.Check) {
		return verdict.Forever
	}
	at := found.At
	for i := 0; i < len(proof) && found.Crash == nil; i++ {
		at = max(at, proof[i].Return)
	}
	return at
}

// reproduce returns a run with the violation, or nil.
func (l *inquiry) reproduce(s scenarios.Scenario) *run {
	s.Timing.Trace = false
	for l.allow(.5); l.unshown.Runs == 0 || l.more() && l.unshown.Runs < mostAttempts; l.unshown.Runs++ {
		if r := l.try(s); r.exact {
			return r
		}
		s.Seed = l.NextSeed()
	}
	return nil
}

// arm is one side of an experiment: runs that differ only in their seeds.
type arm struct {
	experiment.Sample
	shown      *run // one with the violation, if possible with its own symptom; nil = there is none
	last       *run // that has a verdict
	footprints []footprint
}

// armOf returns an arm with other seeds of a scenario. If the scenario branches, only its branch gets them.
func (l *inquiry) armOf(s scenarios.Scenario) *arm {
	a := &arm{}
	a.Scenario = s
	a.Reseed = func(s *scenarios.Scenario, seed uint64) {
		s.Timing.Trace = true
		if s.Timing.Branch.At > 0 {
			s.Timing.Branch.Seed = seed
		} else {
			s.Seed = seed
		}
	}
	a.Judge = func(r campaign.Result) experiment.Outcome { return a.add(l.read(r)) }
	return a
}

// add keeps what an arm needs of a run, and returns the run's outcome.
func (a *arm) add(r *run) experiment.Outcome {
	if !r.judged {
		return experiment.Undecided
	}
	a.footprints, a.last = append(a.footprints, r.footprints...), r
	if r.symptom == nil {
		return experiment.Passed
	}
	if r.exact || a.shown == nil {
		a.shown = r
	}
	return experiment.Failed
}

// seedsOf returns an arm with other seeds of a scenario, and with some disturbances.
func (l *inquiry) seedsOf(s scenarios.Scenario, d scenarios.Disturbances) *arm {
	s.Timing = scenarios.Timing{Disturbances: d}
	return l.armOf(s)
}

// branchesOf returns an arm whose runs repeat one up to a moment, and go on with some disturbances.
func (l *inquiry) branchesOf(r *run, at time.Duration, d scenarios.Disturbances) *arm {
	s := r.scenario
	s.Timing.Branch = scenarios.Branch{At: max(experiment.EarliestBranch, at+r.loadStart()), Disturbances: d}
	return l.armOf(s)
}

// loadStart returns how long after the start of the simulation the load began.
func (r *run) loadStart() time.Duration {
	return max(0, r.meta.Epoch.Sub(simulation.Epoch())) + r.meta.LoadStart
}

// stackOf returns the stack of one of the run's pauses.
func (r *run) stackOf(p cause.Paused) cause.Stack {
	return r.trace.StackAt(p.Place, p.Member, p.At, "pausing")
}

// fill gives an arm runs until it has so many, and returns it.
func (l *inquiry) fill(a *arm, runs int) *arm {
	l.Fill(&a.Sample, runs)
	return a
}

func trial(r probe.Rate, of string) cause.Trial {
	return cause.Trial{Shown: r.Shown, Runs: r.Runs, Of: of}
}
