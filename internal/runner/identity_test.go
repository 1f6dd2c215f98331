package runner

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestAStoreIsIdentifiedByWhatItRuns(t *testing.T) {
	identify := func(changed string) string {
		dir := t.TempDir()
		text := func(name string) []byte {
			if name == changed {
				return []byte("new")
			}
			return []byte("old")
		}
		for _, name := range []string{"server", "server.conf", "server.jar", "README"} {
			if err := os.WriteFile(filepath.Join(dir, name), text(name), 0o755); err != nil {
				t.Fatal(err)
			}
		}
		store := &target.Store{
			Folder: dir, Source: text("the target file"), Env: map[string]string{"SYNC": string(text("a variable"))},
			Command: []string{"{here}/server", "-config={here}/server.conf", filepath.Join(dir, "server.jar")},
		}
		ready := &Ready{Job: campaign.Job{Scenario: scenarios.Default()}, runner: &Runner{Root: t.TempDir()}, store: store}
		return ready.identify(&harness.Recorded{History: &history.History{}})
	}
	original := identify("")
	if original == "" || identify("README") != original {
		t.Errorf("the same store in another directory isn't %q", original)
	}
	for _, changed := range []string{"server", "server.conf", "server.jar", "the target file", "a variable"} {
		if identify(changed) == original {
			t.Errorf("a change of %s goes unnoticed", changed)
		}
	}
}
