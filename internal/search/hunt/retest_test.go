package hunt

import (
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Users replay a finding before they fix it, and then replay the latest run. A run with another scenario isn't about the finding.
func TestAReplayOfAFindingIsRetested(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	x := newHunting(t)
	h := x.open(1, 1)
	x.conduct(h, "3.5.12", func(*scenarios.Scenario) []checker.Result { return []checker.Result{failed("watch", "unreliable", 1)} })
	original := filepath.Join(x.store.Root, scenarioName, h.state.Findings[0].Run, harness.ScenarioFile)
	if err := os.WriteFile(original, []byte("seed: 1"), 0o644); err != nil {
		t.Fatal(err)
	}
	for scenario, want := range map[string]bool{"seed: 1": true, "seed: 2": true, "seed: 1\nname: other": false} {
		run, err := store.Create(x.store.Root, scenarioName, history.Meta{Scenario: scenarioName})
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(run.Write(harness.ScenarioFile, []byte(scenario)), run.Finish()); err != nil {
			t.Fatal(err)
		}
		if retest, err := x.store.Retest(run); err != nil || (retest != nil) != want {
			t.Errorf("%s: got the retest %v and the error %v", scenario, retest, err)
		}
	}
}
