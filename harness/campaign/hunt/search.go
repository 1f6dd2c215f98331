package hunt

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// search is the part of a hunt that chooses new scenarios.
type search struct {
	space    *Space              // with what has been learned
	trial    *scenarios.Scenario // of the calibration run that is under way
	tried    map[string]int      // by the names of partsOf: how many scenarios of this call's opening had each
	origins  origins             // of the rare functions in this call
	suspects suspects            // of data races in this call
}

// openSearch prepares the search for this call.
func (h *Hunt) openSearch() error {
	opts, state := h.opts, h.state
	h.tried, h.origins = map[string]int{}, origins{}
	h.space = new(*opts.Space)
	if h.space.simulated = opts.Simulated; h.space.Unknown {
		state.Learned = cmp.Or(state.Learned, &Learned{})
		h.space.learned = state.Learned
	}
	return nil
}

// nextScenario returns the next job of the search, or false if there is none now.
func (h *Hunt) nextScenario() (campaign.Job, bool) {
	if h.trial != nil {
		return campaign.Job{}, false
	}
	if h.begun++; h.space.Unknown {
		if h.trial = h.space.trial(diceOf(h.state.Seed, h.state.Begun+1)); h.trial != nil {
			h.state.Begun++
			return campaign.Job{Scenario: h.trial}, true
		}
	}
	s := h.draw()
	for tries := 0; tries < 10 && h.givenUp(s.Target.Nodes); tries++ {
		s = h.draw()
	}
	s.Load.Keys.ValSize = min(s.Load.Keys.ValSize, s.Faults.LastWrite) // that is within a target file's max-value
	return campaign.Job{Scenario: s, Fleeting: true}, true
}

// draw returns the next scenario.
func (h *Hunt) draw() *scenarios.Scenario {
	if s := h.suspects.repeat(h.begun); s != nil {
		h.state.Begun++
		return s
	}
	for {
		h.state.Begun++
		h.space.version = h.state.Version
		d, space := dice{seed.Seed(h.state.Seed).Stream("hunt steering", h.state.Begun)}, h.space
		anything := h.state.Begun%10 == 0 // a tenth of the scenarios may have what findings need
		if !anything {
			space = space.past(h.state.Findings)
		}
		if d.chance(h.strikeShare()) {
			if s := h.strike(d); s != nil { // it repeats a run that has passed, so there is nothing to steer away from
				return s
			}
		}
		allowed := func(s *scenarios.Scenario) bool { return anything || d.chance(h.state.promise(s)) }
		if h.opening() {
			if s := h.drawBest(space, allowed); s != nil {
				return s
			}
		} else if s := space.Scenario(h.state.Seed, h.state.Begun); allowed(s) {
			return s
		}
	}
}

// observe takes what the run of a new scenario has reached.
func (h *Hunt) observe(r campaign.Result) error {
	rare, err := h.countCode(r)
	if err != nil {
		return err
	}
	if r.Exit() == reports.ExitPass && len(r.Scenario.Timing.Holds) == 0 {
		h.noteConflicts(r)
		if !slices.ContainsFunc(harness.ExactSchedule(r.Scenario), nemesis.Step.HoldsCalls) {
			h.noteActivities(r, rare)
		}
	}
	return nil
}

// ended takes the end of any job.
func (h *Hunt) ended(r campaign.Result) {
	if r.Scenario == h.trial {
		h.trial = nil
	}
}

// learn takes what the run of a new scenario shows about a store that isn't known.
func (h *Hunt) learn(r campaign.Result) (news []string) {
	l := h.space.learned
	if l == nil {
		return nil
	}
	var logs memberLogs
	if r.Summary != nil && !r.Violated() && (r.Scenario == h.trial || h.state.Runs <= learningRuns) { // others may be full of stacks
		logs = h.opts.Store.logs(r.Summary.Meta.Run)
	}
	if r.Scenario == h.trial {
		if l.calibrate(r, logs); l.Trials == trials {
			news = append(news, h.space.describe())
		}
	}
	if r.Summary != nil {
		l.readLater(r.Summary.Faults, logs)
		l.follow(r.Summary)
	}
	return news
}
