package hunt

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/generate"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// openSearch prepares the search for this call.
func (h *Hunt) openSearch() (err error) {
	opts, state := h.opts, h.state
	if opts.Code != nil {
		h.tally, err = opts.Store.tally(state, opts.Code)
	}
	if err != nil {
		return fmt.Errorf("continue the hunt in %s: %w", opts.Store.folder(state), err)
	}
	search := generate.Options{
		Space: opts.Space, State: &state.State, Seed: state.Seed, Runs: state.Runs, Version: state.Version,
		Simulated: opts.Simulated, SideBySide: opts.SideBySide, FewRuns: opts.Runs > 0, Tally: h.tally, Fits: h.fitsSearch,
	}
	if g := opts.Gate; g != nil {
		h.sites = g.Sites()
		if state.Change == nil || len(state.Change.Hunks) != len(h.sites) {
			state.Change = g.NewReport(h.sites)
		}
		state.Change.BaseBuild = g.Base.Sum()
		if h.tally != nil {
			g.Count(state.Change, h.sites, h.tally.Runs)
		}
		search.Gate, search.Sites = g, h.sites
	}
	h.state.restoreShares()
	h.search, err = generate.Open(search)
	if err != nil {
		return &campaign.Error{Exit: reports.ExitUsage, Err: err}
	}
	h.answers = newAnswerCache(opts, h.search)
	return nil
}

// nextScenario returns the next job of the search, or false if there is none now.
func (h *Hunt) nextScenario() (campaign.Job, bool) {
	job, ok := h.search.Next()
	if ok {
		h.begun++
		h.state.countShares()
	}
	return job, ok
}

// restoreShares gives the scheduler the counts of a hunt that was stored before it had any.
func (s *State) restoreShares() {
	if s.Shares == nil && s.Begun > 0 {
		s.Shares = map[schedule.Share]schedule.Usage{
			schedule.Storms:   {Runs: s.Storms.Begun, Cost: s.Storms.Cost},
			schedule.Programs: {Runs: s.Programs.Begun},
		}
	}
}

// countShares copies the scheduler's counts into the fields in which the results of hunts have always had them.
func (s *State) countShares() {
	storms := s.Shares[schedule.Storms]
	s.Programs.Begun, s.Storms = s.Shares[schedule.Programs].Runs, stormCounts{Begun: storms.Runs, Cost: storms.Cost}
	for _, share := range slices.Sorted(maps.Keys(s.Shares)) {
		if share != schedule.Storms {
			s.Storms.Others += s.Shares[share].Cost
		}
	}
}

// stormCounts says how much of the search has gone to storms, in estimated costs.
type stormCounts struct {
	Begun  int     `json:"begun"`
	Cost   float64 `json:"cost"`
	Others float64 `json:"other_cost"`
}

// observe tells the search about the run of a scenario that it has proposed. repeat says that the run only has violations which the hunt
// already had.
func (h *Hunt) observe(proposed *scenarios.Scenario, r campaign.Result, repeat bool) (news []string, err error) {
	run := &generate.Run{Result: r, Proposed: proposed, Repeat: repeat}
	if r.Summary != nil {
		run.Dir = h.opts.Store.fileOf(r.Summary.Meta.Run, "")
		h.countCode(run)
	}
	news = h.search.Observe(run)
	if h.state.Runs%saveCodeEvery == 0 {
		err = h.saveSearch()
	}
	return news, err
}

// countCode finds out what a run has reached, and adds that to the hunt's coverage.
func (h *Hunt) countCode(run *generate.Run) {
	if h.tally == nil {
		return
	}
	counters, _ := os.ReadFile(filepath.Join(run.Dir, simulation.CountersFile)) // missing if no member started
	run.Blocks = slices.Sorted(slices.Values(h.tally.Reached(counters)))
	h.tally.Add(run.Blocks)
	run.Functions = union(h.tally.EnteredBy(run.Blocks))
	if h.opts.Gate == nil {
		return
	}
	var faults []string
	for _, f := range run.Summary.Faults {
		if f.TookEffect {
			faults = append(faults, f.Name)
		}
	}
	h.state.Change.Add(h.sites, run.Blocks, faults)
	// An upgrade can fail before the change has run a line, and the members that have the base aren't counted.
	if run.Scenario.Target.UpgradeFrom == "" && h.state.Change.MissedBy(h.sites, run.Blocks) {
		h.state.markMissedChange(run.Summary.Meta.Run)
	}
	h.opts.Gate.Count(h.state.Change, h.sites, h.tally.Runs)
}

// saveSearch saves what the search has learned in this call.
func (h *Hunt) saveSearch() (err error) {
	h.code, err = h.saveCode()
	return errors.Join(err, h.search.Save(), h.answers.save())
}

// searchNotes returns the rows of the result that are about the search.
func (h *Hunt) searchNotes() [][]string {
	rows := h.search.Notes()
	if h.code != nil {
		rows = append(rows, []string{"code", h.code.String()})
	}
	return slices.Concat(rows, h.state.Programs.varyingNotes(), h.state.goalNotes())
}
