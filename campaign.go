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
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// finding returns the scenario in the configuration's file if that is a finding, or nil. A file that can't be read is reported later.
func (c Config) finding() *scenarios.Scenario {
	s, _ := new(runner.Runner).Load(cmp.Or(c.Scenario, scenarios.DefaultName))
	if s == nil || !s.IsFinding() {
		return nil
	}
	return s
}

// testDirectory runs each finding of a directory as a subtest. It returns the summary of the first one that fails, or else of the last one.
func (c Config) testDirectory(t *testing.T) (result *reports.Summary) {
	t.Helper()
	files, others, err := regression.Files(c.Scenario)
	if err != nil {
		t.Fatalf("whitewater: %v", err)
	}
	for _, file := range others {
		t.Logf("%s isn't run, because it lacks the finding field", file)
	}
	failed := false
	for _, file := range files {
		one := c
		one.Scenario = file
		var sum *reports.Summary
		name, _ := filepath.Rel(c.Scenario, file) // it is below that directory
		passed := t.Run(strings.TrimSuffix(filepath.ToSlash(name), filepath.Ext(name)), func(t *testing.T) { sum = Test(t, one) })
		if !failed && sum != nil {
			result, failed = sum, !passed
		}
	}
	return result
}

// testFinding tries as many seeds of a finding as it takes to tell whether the store still has its bug.
func (c Config) testFinding(t *testing.T, written *scenarios.Scenario) *reports.Summary {
	t.Helper()
	finding := runner.Finding{File: c.Scenario, Written: written, OwnBuild: c.Target != ""}
	if c.Driver.Launch != nil && !written.Finding.Simulated { // a simulation wouldn't use the driver
		finding.Simulated = new(false)
	}
	if c.Target == "" && scenarios.IsTargetFile(written.Target.Name) {
		c.Target = written.Target.Name
	}
	var r *runner.Runner
	var checked *runner.Checked
	test, err := finding.Test(func(simulated bool, adapt func(*scenarios.Scenario)) (_ *runner.Checked, err error) {
		r, checked, err = c.inMode(simulated, adapt).check(t)
		return checked, err
	})
	if err == nil && test.Simulated {
		err = r.Build(t.Context(), test.Scenario)
	}
	if err != nil {
		t.Fatalf("whitewater: %v", err)
	}
	logNotes(t, checked)
	all := c.campaignOf(t, r, checked, func(uint64) summary.Reproduce { return reproduce(t.Name()) })
	_, err = all.Conduct(t.Context(), &regression.Suite{Tests: []*regression.Test{test}, Simulated: test.Simulated})
	switch {
	case err != nil:
		t.Fatalf("whitewater: %v", err)
	case test.Status() == regression.Fixed:
		t.Log(test.Text())
	default:
		t.Error(test.Text())
	}
	return test.Summary()
}

// inMode returns the configuration for one kind of time, with a further change after its own.
func (c Config) inMode(simulated bool, adapt func(*scenarios.Scenario)) Config {
	changed := c
	changed.Simulate = 0
	if simulated {
		changed.Simulate = 1
	}
	changed.Change = func(s *scenarios.Scenario) {
		if c.Change != nil {
			c.Change(s)
		}
		adapt(s)
	}
	return changed
}

// seedVariable is the environment variable with which a simulated test runs only one seed.
const seedVariable = "WHITEWATER_SEED"

// simulate runs one seed after the other, on all processors, until one doesn't pass. If the scenario expects a violation, it looks for a seed
// that shows one instead. It returns the summary of that run, or else of the last one.
func (c Config) simulate(t *testing.T) *reports.Summary {
	t.Helper()
	if c.Simulate < 0 || c.Driver.Launch != nil {
		t.Fatal("whitewater: Config.Simulate must be a number of runs, and needs a target file, not a Driver")
	}
	r, checked := c.checkAndBuild(t)
	search := c.seedsOf(t, checked.Scenario)
	t.Logf("scenario %s, simulated from seed %d on; runs are stored in %s", checked.Scenario.Name, checked.Scenario.Seed, r.Root)
	logNotes(t, checked)
	all := c.campaignOf(t, r, checked, func(seed uint64) summary.Reproduce { return reproduceSeed(t.Name(), seed) })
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

func (c Config) seedsOf(t *testing.T, s *scenarios.Scenario) *seeds {
	t.Helper()
	search := &seeds{scenario: s, runs: c.Simulate}
	if testing.Short() && s.Expect != scenarios.Violation {
		search.runs = 1
	}
	if text := os.Getenv(seedVariable); text != "" {
		seed, err := strconv.ParseUint(text, 10, 64)
		if err != nil || seed == 0 {
			t.Fatalf("whitewater: %s=%s: expected a positive integer", seedVariable, text)
		}
		s.Seed, search.runs = seed, 1
	}
	return search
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

// checkAndBuild checks the configuration of a simulated test, and builds the store. It skips the test on a machine that can't simulate.
func (c Config) checkAndBuild(t *testing.T) (*runner.Runner, *runner.Checked) {
	t.Helper()
	r, checked, err := c.check(t)
	if _, machine := errors.AsType[*cluster.EnvironmentError](err); machine {
		t.Skipf("whitewater: %v", err)
	}
	if err == nil {
		err = r.Build(t.Context(), checked.Scenario)
	}
	if err != nil {
		t.Fatalf("whitewater: %v", err)
	}
	return r, checked
}

// campaignOf returns a campaign that ends before the test's deadline. repeat says how to repeat the run with a seed.
func (c Config) campaignOf(t *testing.T, r *runner.Runner, checked *runner.Checked, repeat func(seed uint64) summary.Reproduce) campaign.Campaign {
	all := campaign.Campaign{Run: func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
		ready, err := r.Prepare(ctx, job)
		if err != nil {
			return nil, err
		}
		return ready.Run(ctx, c.reporting(t, checked, repeat(job.Scenario.Seed)))
	}}
	if r.Simulated {
		all.Parallel = runtime.GOMAXPROCS(0)
	}
	if deadline, ok := t.Deadline(); ok {
		all.Budget = max(time.Until(deadline)-afterwards, time.Second)
	}
	return all
}
