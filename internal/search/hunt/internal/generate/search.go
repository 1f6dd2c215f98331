package generate

import (
	"cmp"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/corpus"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Options describe a search. Space and State are required.
type Options struct {
	Space *Space
	State *State
	Seed  uint64
	// Runs and Version are those of earlier calls of the hunt: how many scenarios have ended, and what the members have reported.
	Runs    int
	Version string

	Simulated, SideBySide bool
	// FewRuns says that the user has limited the number of scenarios.
	FewRuns bool
	Tally   *coverage.Tally // of all runs; nil = the server has no counters
	// Gate is the change to aim at, and Sites are its hunks with counters; nil = there is none.
	Gate  *gate.Gate
	Sites []*gate.Site
	// Fits reports whether there is time to run a scenario; nil = there always is.
	Fits func(*scenarios.Scenario) bool
}

// State is what a search keeps between the calls of a hunt.
type State struct {
	schedule.State
	Begun      int                  `json:"begun"`             // scenarios
	Started    map[int]bool         `json:"started,omitempty"` // by the number of members: whether any such cluster has started
	Situations []string             `json:"situations"`
	Activities map[string]*Activity `json:"activities,omitempty"`
	// Timers has the first one that each function of the server has set. LongestFault says which of them a fault has outlasted.
	Timers       map[string]time.Duration `json:"timers_ns,omitempty"`
	LongestFault time.Duration            `json:"longest_fault_ns,omitempty"`
	Upgrades     *Upgrades                `json:"upgrades,omitempty"` // nil = no run has begun on another build
	Learned      *Learned                 `json:"learned,omitempty"`  // nil = the store needs no learning
}

// Broken reports whether a stored state has values that no hunt writes.
func (s *State) Broken() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(s.Activities)), (*Activity).broken) || s.Learned != nil && slices.Contains(s.Learned.Lines, nil)
}

// Search chooses the new scenarios of a hunt. It has what its generators share.
type Search struct {
	opts      Options
	space     *Space // with what has been learned
	state     *State
	scheduler schedule.Scheduler
	runs      int // that have ended

	generators []activeGenerator
	pending    map[*scenarios.Scenario]Candidate // those that are under way
	news       []string                          // about the run that is being observed

	seeds       []*template
	ownSeeds    []*template // those that the user has added
	coverage    corpus.Coverage
	scenarios   *corpus.Corpus
	programs    *corpus.Corpus
	change      *change             // nil = the hunt judges none
	calibrating *scenarios.Scenario // the calibration run that is under way
	unstarted   map[int]int         // by the number of members: how many clusters didn't start in this call
}

type activeGenerator struct {
	Generator
	Entry
}

// Open prepares a search. An error is one in the files of the corpus.
func Open(opts Options) (*Search, error) {
	s := &Search{
		opts: opts, space: new(*opts.Space), state: opts.State, runs: opts.Runs, coverage: corpus.Coverage{Tally: opts.Tally},
		pending: map[*scenarios.Scenario]Candidate{}, unstarted: map[int]int{},
	}
	s.space.simulated, s.space.version, s.space.described = opts.Simulated, opts.Version, nil
	if s.space.Unknown {
		s.state.Learned = cmp.Or(s.state.Learned, &Learned{})
		s.space.learned = s.state.Learned
	}
	if opts.Gate != nil {
		s.change = newChange(opts.Gate, opts.Sites, opts.Tally)
	}
	// In a mature store, a head start for storms would take a whole gate's budget from the change.
	changesMatureStore := s.change != nil && !s.space.Unknown
	s.scheduler = schedule.Scheduler{State: &s.state.State, Goal: s.goal(), Long: opts.Simulated && !opts.FewRuns && !changesMatureStore}
	s.coverage.Update(s.runs)
	if err := cmp.Or(s.loadSeeds(), s.openCorpora()); err != nil {
		return nil, err
	}
	for _, entry := range All {
		s.generators = append(s.generators, activeGenerator{entry.New(s), entry})
	}
	return s, nil
}

func (s *Search) goal() schedule.Goal {
	switch {
	case s.change != nil && (s.opts.Tally == nil || touchesConsensus(s.change.sites)): // without counters, any change may touch it
		return schedule.ConsensusChange
	case s.change != nil:
		return schedule.Change
	case s.space.Unknown:
		return schedule.Consensus
	}
	return schedule.MatureStore
}

func (s *Search) openCorpora() (err error) {
	var builtInEntries fs.FS
	if name := s.space.Base.Target.Name; !scenarios.IsTargetFile(name) {
		builtInEntries, _ = fs.Sub(BuiltInCorpus, path.Join("corpus", name)) // a name that isn't a path has none
	}
	s.scenarios, err = corpus.Open(corpus.Scenarios, s.space.Corpus, builtInEntries, &s.coverage, simulatedCost)
	if err != nil {
		return err
	}
	dir := s.space.Corpus
	if s.space.Programs == "" || s.opts.Tally == nil {
		dir = ""
	}
	s.programs, err = corpus.Open(corpus.Programs, dir, nil, &s.coverage, simulatedCost)
	return err
}

// Next returns the next job, or false if there is none now.
func (s *Search) Next() (campaign.Job, bool) {
	for _, share := range s.scheduler.Due() {
		if s.space.Programs == OnlyPrograms && share != schedule.Programs && share != schedule.Calibration {
			continue
		}
		// Each share counts its own runs, so that one of them doesn't change what the others draw.
		rng := newRandom(s.opts.Seed, string(share), s.state.Shares[share].Runs+s.state.Begun-s.scheduled())
		c, found := s.best(share, rng)
		if !found {
			continue
		}
		if c.Chosen != nil {
			c.Chosen()
		}
		s.state.Begun++
		c.Features = append(c.Features, share.Feature())
		s.pending[c.Scenario] = c
		s.state.Count(schedule.Repeats{Runs: 1}, c.Features...)
		s.scheduler.Charge(share, s.runCost(c.Scenario))
		return campaign.Job{Scenario: c.Scenario, Fleeting: c.Scenario != s.calibrating}, true
	}
	return campaign.Job{}, false
}

// scheduled returns the number of scenarios in all shares. Hunts of earlier releases have begun others before these.
func (s *Search) scheduled() (runs int) {
	for _, usage := range s.state.Shares {
		runs += usage.Runs
	}
	return runs
}

// best returns the valid candidate of a share with the most novelty for its cost.
func (s *Search) best(share schedule.Share, rng Random) (Candidate, bool) {
	var candidates []Candidate
	for _, g := range s.generators {
		if g.Share != share || !g.SkipsCalibration && !s.calibrated() {
			continue
		}
		for _, c := range g.Propose(rng) {
			c.generator = g.Name
			candidates = append(candidates, c)
		}
	}
	worth := map[*scenarios.Scenario]float64{}
	for _, c := range candidates {
		if !s.pointless(c.Scenario) {
			worth[c.Scenario] = s.state.Novelty(c.Features) / cmp.Or(c.Cost, s.runCost(c.Scenario))
		}
	}
	slices.SortStableFunc(candidates, func(a, b Candidate) int { return cmp.Compare(worth[b.Scenario], worth[a.Scenario]) })
	i := slices.IndexFunc(candidates, func(c Candidate) bool { return (s.opts.Fits == nil || s.opts.Fits(c.Scenario)) && valid(c.Scenario) })
	if i < 0 {
		return Candidate{}, false
	}
	return candidates[i], true
}

// pointless reports whether a scenario should only be run if there is no other.
func (s *Search) pointless(scenario *scenarios.Scenario) bool {
	return s.givenUp(scenario.Target.Nodes) || len(scenario.Faults.At) == 0 && s.space.onlyOtherPrograms()
}

// candidate finishes a draft. Its generator adds some features of its own.
func (s *Search) candidate(d *draft, own ...schedule.Feature) Candidate {
	c := Candidate{Scenario: s.space.finish(d), Features: d.features(), Cost: s.costWithBuilds(d)}
	if d.Target.Nodes == 1 { // it runs much less of a store's code, so it doesn't stand in for a cluster
		for i, f := range c.Features {
			c.Features[i].Name, c.Features[i].Worth = f.Name+", alone", f.Worth/8
		}
	}
	c.Features = append(c.Features, own...)
	return c
}

// aimed returns a few candidates of a generator whose drafts each aim at something. draw returns a draft and the feature of its aim, or nil.
func (s *Search) aimed(rng Random, own schedule.Feature, draw func(Random) (*draft, schedule.Feature)) (all []Candidate) {
	const candidates = 2
	for range candidates {
		if d, aim := draw(rng); d != nil {
			all = append(all, s.candidate(d, own, aim))
		}
	}
	return all
}

// Observe takes the run of a candidate, and returns a sentence for each piece of news.
func (s *Search) Observe(r *Run) (news []string) {
	s.runs++
	s.coverage.Update(s.runs)
	s.countStart(r)
	if r.Summary != nil {
		if s.space.version == "" {
			s.space.version, s.space.described = r.Summary.Meta.Version, nil
		}
		s.state.addSituations(r)
	}
	if r.Repeat {
		s.state.Count(schedule.Repeats{Repeated: 1}, s.pending[r.Proposed].Features...)
	}
	for _, g := range s.generators {
		g.Observe(r)
	}
	s.Forget(r.Proposed)
	news, s.news = s.news, nil
	return news
}

// Proposer returns the name of the generator whose job is under way, or "" if the job isn't the search's.
func (s *Search) Proposer(job *scenarios.Scenario) string { return s.pending[job].generator }

// Forget takes a job that is over, or that won't be run.
func (s *Search) Forget(proposed *scenarios.Scenario) {
	delete(s.pending, proposed)
	if proposed == s.calibrating {
		s.calibrating = nil
	}
}

// GiveUp takes a job whose run has taken too long. If it is a calibration run, the search does without what it would have shown.
func (s *Search) GiveUp(proposed *scenarios.Scenario) {
	if proposed == s.calibrating {
		s.space.learned.Trials++
	}
}

// Save writes the corpus.
func (s *Search) Save() error { return errors.Join(s.scenarios.Save(), s.programs.Save()) }

// Notes returns the rows of a hunt's result that are about its search.
func (s *Search) Notes() (rows [][]string) {
	for _, g := range s.generators {
		rows = append(rows, g.Notes()...)
	}
	if unreached := s.Unreached(); len(unreached) > 0 {
		rows = append(rows, []string{"not reached", strings.Join(unreached, ", ")})
	}
	return rows
}

// Unreached returns the workloads, faults, and events that no run has had.
func (s *Search) Unreached() []string { return s.opts.Space.unreached(s.state.Situations) }
