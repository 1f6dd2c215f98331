package whitewater

import (
	"cmp"
	"os"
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

// namesDirectory reports whether the configuration's scenario is a directory of findings.
func (c Config) namesDirectory() bool {
	info, err := os.Stat(c.Scenario)
	return err == nil && info.IsDir() && !runner.BuiltIn(c.Scenario)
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
	test := &regression.Test{Name: c.Scenario, Simulated: written.Finding.Simulated}
	if err := regression.CheckCheckout(written, c.Scenario); err != nil && c.Target == "" {
		t.Fatalf("whitewater: %v", err)
	}
	c.Simulate = 0
	if test.Simulated {
		c.Simulate = 1
	}
	if c.Target == "" && scenarios.IsTargetFile(written.Target.Name) {
		c.Target = written.Target.Name
	}
	r, checked := c.checkAndBuild(t)
	if len(checked.Untested) > 0 { // what is left of the scenario may well pass with the bug
		t.Skipf("whitewater: this machine lacks %s", strings.Join(checked.Untested, "; "))
	}
	if changed := regression.Altered(written, checked.Scenario); changed != "" {
		t.Fatalf("whitewater: %s: the configuration changes its %s, so its failure rate no longer applies", c.Scenario, changed)
	}
	logNotes(t, checked)
	test.Scenario = checked.Scenario
	all := campaignOf(t, r, checked, func(uint64) summary.Reproduce { return reproduce(t.Name()) })
	_, err := all.Conduct(t.Context(), &regression.Suite{Tests: []*regression.Test{test}, Simulated: test.Simulated})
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
