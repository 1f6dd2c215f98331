package hunt

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Computing takes no simulated time, so members in a livelock can make one run take a whole budget. Other scenarios often show the same
// bug more cheaply. A hunt therefore postpones such a run. It doesn't drop it, because expensive runs are the likeliest to have a bug.
// A run that the end of the budget cuts off is postponed in the same way, so that a hunt can't pass by leaving out its slowest runs.

const (
	// A run is interrupted after overrunFactor times its forecast, but not before minOverrun.
	overrunFactor, minOverrun = 15, 15 * time.Second
	// postponeFactor is how long the search goes on without that run, as a multiple of the time that the run has had.
	postponeFactor = 3
)

// overrun is a run of the search that has reached its timeout or the end of the budget, and has no verdict yet.
type overrun struct {
	Scenario string  `json:"scenario"`     // as YAML
	Took     float64 `json:"took_seconds"` // until it was interrupted
	Due      float64 `json:"due_seconds"`  // the value of State.Searching at which it is repeated
	// Generator has proposed the scenario; "" = an earlier release has stored it.
	Generator string `json:"generator,omitempty"`
}

// repetition is an overrun whose second run is under way.
type repetition struct {
	overrun
	scenario *scenarios.Scenario // of its job
}

// timeoutOf returns the timeout for a new scenario's run; 0 = it has none. A gate, or a hunt with a given number of runs, must account for
// every run.
func (h *Hunt) timeoutOf(s *scenarios.Scenario) time.Duration {
	mayPostpone := h.opts.Simulated && h.opts.Gate == nil && h.opts.Runs == 0
	if !mayPostpone || h.forecast.empty() {
		return 0
	}
	if h.opts.Unbuilt != nil && len(h.opts.Unbuilt(s)) > 0 { // the run includes a build
		return 0
	}
	return max(minOverrun, overrunFactor*h.forecast.of(s, true))
}

// clearOverrun takes a completed run of the search. If it has repeated an overrun, that now has a verdict.
func (h *Hunt) clearOverrun(r campaign.Result) {
	if r.Scenario == h.repeating.scenario {
		h.state.Overruns = slices.DeleteFunc(h.state.Overruns, func(o overrun) bool { return o == h.repeating.overrun })
		h.repeating = repetition{}
	}
}

// postponeIfLate takes an interrupted run of the search, and adds it to the overruns if it has run out of time.
func (h *Hunt) postponeIfLate(r campaign.Result) {
	timedOut := r.Timeout > 0 && r.Took >= r.Timeout
	outOfBudget := h.opts.Gate == nil && h.opts.Left != nil && h.opts.Left() == 0
	alreadyListed := r.Scenario == h.repeating.scenario
	if alreadyListed || !timedOut && !outOfBudget {
		return
	}
	s := h.state
	took := r.Took.Seconds()
	s.Searching += took
	postponed := overrun{Scenario: string(r.Scenario.Brief()), Took: took, Generator: h.search.Proposer(r.Scenario)}
	if timedOut {
		postponed.Due = s.Searching + postponeFactor*took
		h.search.GiveUp(r.Scenario)
	}
	s.Overruns = append(s.Overruns, postponed)
}

// nextOverrun returns a job that repeats an overrun without a timeout, or false if none is due. Only one is repeated at a time. It moves to
// the end of the queue, so that an endless one doesn't block the others when the hunt is continued.
func (h *Hunt) nextOverrun() (campaign.Job, bool) {
	s := h.state
	if h.repeating.scenario != nil || h.forecast.empty() { // the budget doesn't limit the first run of a call
		return campaign.Job{}, false
	}
	i := slices.IndexFunc(s.Overruns, func(o overrun) bool {
		mayFit := h.opts.Left == nil || h.opts.Left().Seconds() > 2*o.Took
		return mayFit && s.Searching >= o.Due
	})
	if i < 0 {
		return campaign.Job{}, false
	}
	due := s.Overruns[i]
	s.Overruns = append(slices.Delete(s.Overruns, i, i+1), due)
	scenario, _ := parseStored(due.Scenario) // see State.checkScenarios
	h.repeating = repetition{due, scenario}
	return campaign.Job{Scenario: scenario, Fleeting: true}, true
}

// overrunCoverage returns the gap that overruns leave, if there are any.
func (s *State) overrunCoverage() []history.Coverage {
	if len(s.Overruns) == 0 {
		return nil
	}
	gap := verdict.Count(len(s.Overruns), "run") + " didn't finish in time"
	if s.Simulated {
		gap += ", perhaps because of a livelock"
	}
	gap += "; continuing the hunt repeats such runs"
	return []history.Coverage{{Name: "finished-runs", Needed: s.Runs + len(s.Overruns), Got: s.Runs, Optional: true, Gap: gap}}
}
