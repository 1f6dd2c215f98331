package hunt

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/coverage"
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
	tally    *coverage.Tally     // nil = there is no Code
	code     *Code               // what it says at the end
}

// searchState is what the search keeps in the state of a hunt.
type searchState struct {
	Activities map[string]*Activity `json:"activities,omitempty"`
	Repeats    map[string]Repeats   `json:"repeats,omitempty"` // by feature
	Situations []string             `json:"situations"`
	Learned    *Learned             `json:"learned,omitempty"` // nil = the store needs no learning
}

// broken reports whether a stored state has values that no hunt writes.
func (s *searchState) broken() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(s.Activities)), (*Activity).broken) || s.Learned != nil && slices.Contains(s.Learned.Lines, nil)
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
	var err error
	if opts.Code != nil {
		h.tally, err = opts.Store.tally(state, opts.Code)
	}
	return err
}

// concludeSearch saves what the search has learned in this call.
func (h *Hunt) concludeSearch() (err error) {
	h.code, err = h.saveCode()
	return err
}

// searchNotes returns the rows of the result that are about the search.
func (h *Hunt) searchNotes(doc document) (rows [][]string) {
	if learned := h.space.describe(); learned != "" {
		rows = append(rows, []string{"learned", learned})
	}
	if len(doc.Unreached) > 0 {
		rows = append(rows, []string{"not reached", strings.Join(doc.Unreached, ", ")})
	}
	if doc.Code != nil {
		rows = append(rows, []string{"code", doc.Code.String()})
	}
	return append(rows, h.state.goalNotes()...)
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
	if r.Summary != nil {
		h.state.reach(situationsOf(r))
	}
	h.countStart(r)
	h.state.countGoals(r)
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

// judged takes the run of a new scenario again, once its symptoms have been filed. It is a repeat if it only has violations that the hunt
// already had.
func (h *Hunt) judged(r campaign.Result, repeat bool) {
	for _, seen := range r.Summary.Symptoms {
		h.suspects.settle(seen.Title)
	}
	if h.state.countRepeats(r.Scenario, repeat); repeat {
		h.state.dropExamples(r.Scenario.Seed)
	}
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
