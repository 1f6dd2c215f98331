package whitewater

import (
	"cmp"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign/regression"
	"github.com/whitewater-kv/whitewater/internal/runner"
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
	all := campaignOf(t, r, checked, func(uint64) summary.Reproduce { return reproduce(t.Name()) })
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
