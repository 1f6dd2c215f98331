package whitewater

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strconv"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/simulation"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// seedVariable is the environment variable with which a simulated test runs only one seed.
const seedVariable = "WHITEWATER_SEED"

// simulate runs one seed after the other, on all processors, until one doesn't pass. If the scenario expects a violation, it looks for a seed
// that shows one instead. It returns the summary of that run, or else of the last one.
func (c Config) simulate(t *testing.T) *reports.Summary {
	t.Helper()
	cfg, search, err := c.prepareSimulation(t)
	if err != nil {
		t.Fatalf("whitewater: %v", err)
	}
	simulator := &simulation.Simulator{Source: Source(), Building: func(step string) { t.Log(step) }}
	if err := simulator.Build(t.Context(), cfg); err != nil {
		t.Fatalf("whitewater: %v", err)
	}
	t.Logf("scenario %s, simulated from seed %d on; runs are stored in %s", cfg.Scenario.Name, cfg.Scenario.Seed, cfg.Store)
	all := campaign.Campaign{Parallel: runtime.GOMAXPROCS(0), Run: func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
		one := cfg
		one.Scenario = job.Scenario
		recorded, err := simulator.Run(ctx, one)
		if err != nil {
			return nil, err
		}
		opts := reports.Options{Program: "whitewater", Reproduce: reproduceSeed(t.Name(), job.Scenario.Seed)}
		return harness.Judge(context.WithoutCancel(ctx), recorded, job.Scenario, harness.KeepFailed, opts)
	}}
	if deadline, ok := t.Deadline(); ok {
		all.Budget = max(time.Until(deadline)-afterwards, time.Second)
	}
	outcome, err := all.Conduct(t.Context(), search)
	switch {
	case err != nil:
		t.Fatalf("whitewater: %v", err)
	case !search.decided && search.begun < search.runs:
		t.Fatalf("whitewater: only %d of %d seeds could run: use a longer -timeout", search.begun, search.runs)
	}
	t.Logf("%d of %d seeds ran; the result is that of seed %d", search.begun, search.runs, outcome.Run.Meta.Seed)
	return report(t, outcome.Run)
}

func (c Config) prepareSimulation(t *testing.T) (cfg simulation.Config, search *seeds, err error) {
	t.Helper()
	if c.Simulate < 0 || c.Driver.Launch != nil {
		return cfg, nil, errors.New("Config.Simulate must be a number of runs, and needs a target file, not a Driver")
	}
	if cfg.Scenario, err = scenarios.Find(cmp.Or(c.Scenario, scenarios.DefaultName), harness.Names()); err != nil {
		return cfg, nil, err
	}
	if cfg.Target, err = c.retarget(t, cfg.Scenario); err != nil {
		return cfg, nil, err
	}
	if c.Build != "" {
		if cfg.Target.Simulate.Server, err = fromAnywhere(c.Build); err != nil {
			return cfg, nil, err
		}
	}
	if err := simulation.Check(cfg.Scenario, cfg.Target); err != nil {
		if _, machine := errors.AsType[*cluster.EnvironmentError](err); machine {
			t.Skipf("whitewater: %v", err)
		}
		return cfg, nil, err
	}
	search = &seeds{scenario: cfg.Scenario, runs: c.Simulate}
	if testing.Short() && cfg.Scenario.Expect != scenarios.Violation {
		search.runs = 1
	}
	if text := os.Getenv(seedVariable); text != "" {
		if cfg.Scenario.Seed, err = strconv.ParseUint(text, 10, 64); err != nil || cfg.Scenario.Seed == 0 {
			return cfg, nil, fmt.Errorf("%s=%s: expected a number from 1 on", seedVariable, text)
		}
		search.runs = 1
	}
	harness.DrawSeed(cfg.Scenario)
	if cfg.Store, err = c.folder(t); err != nil {
		return cfg, nil, err
	}
	return cfg, search, cfg.Scenario.Validate(harness.Names())
}

// fromAnywhere returns a name of a package that doesn't depend on the current folder.
func fromAnywhere(pkg string) (string, error) {
	if pkg[0] != '.' {
		return pkg, nil
	}
	return filepath.Abs(pkg)
}

// reproduceSeed has the command that runs one seed of a test again.
func reproduceSeed(test string, seed uint64) summary.Reproduce {
	with := func(seed uint64) string { return fmt.Sprintf("%s=%d %s", seedVariable, seed, reproduce(test).Command) }
	return summary.Reproduce{Command: with(seed), Commands: summary.Commands{Replay: with(seed), OtherSeed: with(seed + 1)}}
}

// seeds is the strategy of a simulated test.
type seeds struct {
	scenario    *scenarios.Scenario
	runs, begun int
	result      *reports.Summary // of the lowest seed that decides the test, or else of any
	decided     bool
}

func (s *seeds) Next() (campaign.Job, bool) {
	if s.decided || s.begun == s.runs {
		return campaign.Job{}, false
	}
	s.begun++
	return campaign.Job{Scenario: campaign.Nth(s.scenario, s.begun-1)}, true
}

func (s *seeds) Record(r campaign.Result) error {
	if r.Err != nil {
		return r.Err
	}
	decides := r.Exit() != reports.ExitPass
	if s.scenario.Expect == scenarios.Violation {
		decides = r.Violated()
	}
	if !s.decided || decides && r.Summary.Meta.Seed < s.result.Meta.Seed {
		s.result, s.decided = r.Summary, decides
	}
	return nil
}

func (s *seeds) Conclude(int) (campaign.Outcome, error) { return campaign.Outcome{Run: s.result}, nil }
