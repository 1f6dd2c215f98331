// Package specimens is the strategy that searches for known bugs in the etcd releases that have them.
package specimens

import (
	"cmp"
	"maps"
	"path/filepath"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Options say what is searched for.
type Options struct {
	Bugs    []*known.Bug
	Repeat  int           // how many searches each bug gets
	Seed    uint64        // of the first run; it goes up by one with each run of a release; 0 = choose one
	Budget  time.Duration // of each search, which has at least one run
	Store   string        // the folder of all runs
	Program string        // its name and version
	// Simulated says that the runs are. Their times can't be compared with real ones, so the searches go to simulatedFile.
	Simulated bool
	// Load returns a built-in scenario.
	Load func(name string) (*scenarios.Scenario, error)
	// Show gets the outcome of each search as soon as it is stored.
	Show func(campaign.Outcome) error
}

// Searches looks for one bug after the other. It runs the bug's scenario on the release with the bug and on the fixed one in turn, until
// the bug is found or the budget is spent. The fixed release runs at least once if the bug is found.
type Searches struct {
	opts       Options
	scenarios  []*scenarios.Scenario // of the bugs
	seeds      int                   // that earlier searches have used
	exits      []int                 // of the finished searches
	current    *Search               // nil between two searches
	spent      time.Duration         // on it
	bad, fixed probe.Probe           // of it
}

// New prepares the searches.
func New(opts Options) (*Searches, error) {
	s := &Searches{opts: opts}
	seed := opts.Seed
	for _, b := range opts.Bugs {
		scenario, err := opts.Load(b.Specimen.Scenario)
		if err != nil {
			return nil, err
		}
		aim(scenario, b)
		if opts.Simulated {
			scenario.Claims = nil // those about speed would be refused, and none shows a bug
			if rate := b.Specimen.SimulatedRate; rate > 0 {
				scenario.Load.Rate = units.Rate(rate)
			}
		}
		scenario.Seed = seed
		harness.DrawSeed(scenario)
		seed = scenario.Seed
		s.scenarios = append(s.scenarios, scenario)
	}
	return s, nil
}

// aim makes a scenario look for a bug. It ends early when a check finds a violation during the run.
func aim(s *scenarios.Scenario, b *known.Bug) {
	s.Abort.On, s.Abort.Grace = scenarios.Violation, 0
	if b.Specimen.PowerCuts {
		s.Checker.PowerCuts = true
	}
	if len(b.Specimen.Checks) > 0 {
		s.Checks = b.Specimen.Checks
	}
	if b.Specimen.Mix != nil {
		s.Load.Mix = maps.Clone(b.Specimen.Mix)
	}
}

// turn is the index of the bug that is searched for now.
func (s *Searches) turn() int { return len(s.exits) % len(s.opts.Bugs) }

// Next implements campaign.Strategy.
func (s *Searches) Next() (campaign.Job, bool) {
	if len(s.exits) >= s.opts.Repeat*len(s.opts.Bugs) {
		return campaign.Job{}, false
	}
	if s.current == nil {
		s.begin()
	}
	if s.bad.Shown > 0 || !s.bad.Known.Open() && s.bad.Begun > s.fixed.Begun {
		return s.fixed.Next(), true
	}
	return s.bad.Next(), true
}

// begin starts the next search. Both releases get the same seeds, and no other search has had them.
func (s *Searches) begin() {
	s.seeds += max(s.bad.Begun, s.fixed.Begun)
	b := s.opts.Bugs[s.turn()]
	of := func(release string) probe.Probe {
		scenario := campaign.Nth(s.scenarios[s.turn()], s.seeds)
		scenario.Target.Etcd = release
		return probe.Probe{Bug: probe.Bug{Known: b}, Scenario: scenario}
	}
	s.bad, s.fixed = of(b.Specimen.Bad), of(b.Specimen.Good)
	s.current = &Search{
		Bug: b.Issue, Advisory: b.Advisory, Release: b.Specimen.Bad, FixedIn: b.Specimen.Good,
		Scenario: s.bad.Scenario.Name, Seed: s.bad.Scenario.Seed, Program: s.opts.Program, Time: time.Now().UTC().Truncate(time.Second),
	}
}

// Record implements campaign.Strategy. A search that was interrupted is not stored.
func (s *Searches) Record(r campaign.Result) error {
	if r.Err != nil || r.Interrupted {
		return r.Err
	}
	b, f := s.opts.Bugs[s.turn()], s.current
	build := &s.fixed
	if r.Scenario.Target.Etcd == b.Specimen.Bad {
		build = &s.bad
	}
	f.add(b, r, build.Record(r))
	s.spent += r.Took
	over := s.spent >= s.opts.Budget
	if f.Finding != "" {
		over = f.FixedRuns > 0 || b.Open()
	}
	if !over {
		return nil
	}
	s.current, s.spent = nil, 0
	s.exits = append(s.exits, f.exit())
	file := File
	if s.opts.Simulated {
		file = simulatedFile
	}
	if err := campaign.Append(filepath.Join(s.opts.Store, file), f); err != nil {
		return err
	}
	return s.opts.Show(campaign.Outcome{Exit: f.exit(), Text: f.text(), Document: document{"whitewater/specimen/1", f}})
}

// document is a search's result for programs.
type document struct {
	Schema string `json:"schema"`
	*Search
}

// Conclude implements campaign.Strategy. All searches have been shown, so only the exit code is left.
func (s *Searches) Conclude(signal int) (campaign.Outcome, error) {
	return campaign.Outcome{Exit: cmp.Or(signal, reports.Worst(s.exits...))}, nil
}
