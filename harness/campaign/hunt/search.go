package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// search is the part of a hunt that chooses new scenarios.
type search struct {
	space    *Space // with what has been learned
	seeds    []*source
	storms   []*source // the seeds that have one
	ownSeeds []string  // the names of those that the user has added
	corpus   corpus
	pending  map[*scenarios.Scenario][]feature // of the scenarios that are under way
	trial    *scenarios.Scenario               // of the calibration run that is under way
	origins  origins                           // of the rare functions in this call
	suspects suspects                          // of data races in this call
	meetings meetings
	setters  map[time.Duration][]string // the faults of the runs in which timers of each length were set
	tally    *coverage.Tally            // nil = there is no Code
	aim      *aim                       // nil = the hunt judges no change
	library  library
	// lastReached has the blocks of the last new scenario.
	lastReached []int
	code        *Code // what it says at the end
	// aboutConsensus says that the store's Raft, or the change to it, may have the classic mistakes.
	aboutConsensus bool
}

// searchState is what the search keeps in the state of a hunt.
type searchState struct {
	Activities map[string]*Activity `json:"activities,omitempty"`
	Repeats    map[string]Repeats   `json:"repeats,omitempty"` // by feature
	Met        []string             `json:"met,omitempty"`     // the pairs of package meeting, in order
	// Timers has the first one that each function of the server has set. LongestFault says which of them a fault has outlasted.
	Timers       map[string]time.Duration `json:"timers_ns,omitempty"`
	LongestFault time.Duration            `json:"longest_fault_ns,omitempty"`
	Programs     programState             `json:"programs,omitzero"`
	Storms       stormState               `json:"storms,omitzero"`
	Situations   []string                 `json:"situations"`
	Learned      *Learned                 `json:"learned,omitempty"` // nil = the store needs no learning
}

// broken reports whether a stored state has values that no hunt writes.
func (s *searchState) broken() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(s.Activities)), (*Activity).broken) ||
		s.Learned != nil && slices.Contains(s.Learned.Lines, nil) || slices.Contains(s.Programs.Changed, nil)
}

// openSearch prepares the search for this call.
func (h *Hunt) openSearch() error {
	opts, state := h.opts, h.state
	h.pending, h.origins = map[*scenarios.Scenario][]feature{}, origins{}
	h.setters = map[time.Duration][]string{}
	h.space = new(*opts.Space)
	h.space.version, h.space.described = state.Version, nil
	if h.space.simulated = opts.Simulated; h.space.Unknown {
		state.Learned = cmp.Or(state.Learned, &Learned{})
		h.space.learned = state.Learned
	}
	if err := cmp.Or(h.openCorpus(), h.openLibrary()); err != nil {
		return &campaign.Error{Exit: reports.ExitUsage, Err: err}
	}
	h.aboutConsensus = h.space.Unknown
	if opts.Code == nil {
		return nil
	}
	tally, err := opts.Store.tally(state, opts.Code)
	if err != nil {
		return fmt.Errorf("continue the hunt in %s: %w", opts.Store.folder(state), err)
	}
	h.tally, h.corpus.entered, h.corpus.total = tally, tally.Entered(), state.Runs
	if g := opts.Gate; g != nil {
		if h.aim = newAim(g); state.Change == nil || len(state.Change.Hunks) != len(h.aim.sites) {
			state.Change = g.NewReport(h.aim.sites)
		}
		h.aboutConsensus = touchesConsensus(h.aim.sites)
		state.Change.BaseBuild = g.Base.Sum()
		g.Count(state.Change, h.aim.sites, tally.Runs)
	}
	return nil
}

// concludeSearch saves what the search has learned in this call.
func (h *Hunt) concludeSearch() (err error) {
	h.code, err = h.saveCode()
	return errors.Join(err, h.corpus.save(), h.library.save())
}

// searchNotes returns the rows of the result that are about the search.
func (h *Hunt) searchNotes() (rows [][]string) {
	if learned := h.space.describe(); learned != "" {
		rows = append(rows, []string{"learned", learned})
	}
	if unreached := h.opts.Space.unreached(h.state.Situations); len(unreached) > 0 {
		rows = append(rows, []string{"not reached", strings.Join(unreached, ", ")})
	}
	if h.code != nil {
		rows = append(rows, []string{"code", h.code.String()})
	}
	if note := h.corpusNote(); note != "" {
		rows = append(rows, []string{"corpus", note})
	}
	return slices.Concat(rows, h.state.Programs.varyingNotes(), h.meetingNotes(), h.state.timerNotes(), h.state.goalNotes())
}

// nextScenario returns the next job of the search, or false if there is none now.
func (h *Hunt) nextScenario() (campaign.Job, bool) {
	job, ok := h.nextStorm()
	needsNoTrial := h.opts.SideBySide && h.space.givenElection() > 0 // other scenarios only need to know the timing
	if !ok && (h.trial == nil || needsNoTrial) {
		job, ok = h.nextOther(), true
		h.state.Storms.Others += h.costOf(job.Scenario)
	}
	if ok {
		h.begun++
	}
	return job, ok
}

// nextOther returns a calibration run, a program, or the scenario that is worth the most.
func (h *Hunt) nextOther() campaign.Job {
	if h.space.Unknown && h.trial == nil {
		if h.trial = h.space.trial(diceOf(h.state.Seed, h.state.Begun+1)); h.trial != nil {
			h.state.Begun++
			return campaign.Job{Scenario: h.trial}
		}
	}
	if h.programIsDue() {
		return h.nextProgram()
	}
	return campaign.Job{Scenario: h.draw(), Fleeting: true}
}

func isProgram(r campaign.Result) bool { return len(r.Scenario.Load.Program) > 0 }

// observe takes what the run of a new scenario has reached.
func (h *Hunt) observe(r campaign.Result) error {
	if r.Summary != nil {
		h.state.reach(r)
	}
	h.countStart(r)
	h.state.countGoals(r)
	entered := h.countCode(r)
	if isProgram(r) || r.Scenario.Faults.HasStorm() { // the other sources can't vary it
		return h.saveNowAndThen()
	}
	seen := h.observed(r)
	h.noteMeetings(seen.Met, entered)
	h.noteTimers(r, seen.Timers)
	if r.Exit() == reports.ExitPass && len(r.Scenario.Timing.Holds) == 0 {
		s := draftOf(r.Scenario)
		if name := h.corpus.offer(h.space.portable(s), entered); name != "" {
			h.state.count([]feature{{name: name}}, Repeats{Runs: 1})
		}
		h.noteConflicts(r)
		if !slices.ContainsFunc(s.steps, nemesis.Step.HoldsCalls) {
			h.noteActivities(r, slices.DeleteFunc(slices.Clone(entered), func(f string) bool { return h.corpus.entered[f] > h.state.Runs/rareOneIn }))
		}
	}
	return h.saveNowAndThen()
}

func (h *Hunt) saveNowAndThen() error {
	if h.state.Runs%saveCodeEvery == 0 {
		return h.concludeSearch()
	}
	return nil
}

// judged takes the run of a new scenario again, once its symptoms have been filed. It is a repeat if it only has violations that the hunt
// already had.
func (h *Hunt) judged(r campaign.Result, repeat bool) {
	for _, seen := range r.Summary.Symptoms {
		h.suspects.settle(seen.Title)
	}
	if repeat {
		h.state.count(h.pending[r.Scenario], Repeats{Repeated: 1})
		h.state.dropExamples(r.Scenario.Seed)
	}
}

// ended takes the end of any job.
func (h *Hunt) ended(r campaign.Result) {
	if delete(h.pending, r.Scenario); r.Scenario == h.trial {
		h.trial = nil
	}
}

// learn takes what the run of a new scenario shows about a store that isn't known.
func (h *Hunt) learn(r campaign.Result) (news []string) {
	l := h.space.learned
	if l == nil || r.Scenario.Faults.HasStorm() { // it has too many faults to tell what follows from which
		return nil
	}
	var logs memberLogs
	if r.Summary != nil && !r.Violated() && (r.Scenario == h.trial || h.state.Runs-h.state.Storms.Begun <= learningRuns) { // others may be full of stacks
		logs = h.opts.Store.logs(r.Summary.Meta.Run)
	}
	if r.Scenario == h.trial {
		if l.calibrate(r, logs); l.Trials == trials {
			news = append(news, h.space.describe())
		}
	}
	if r.Summary != nil {
		l.readLater(r.Summary.Faults, logs)
		l.follow(r)
		l.adjustCapacity(r.Scenario.Load.MaxRate, r.Summary.Throughput(), r.Summary.Meta.RateLowered)
	}
	return news
}
