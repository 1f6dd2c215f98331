package runner

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/harness/campaign"
)

// An edit doesn't change the later runs of a command. A scenario that is derived from a checked one is held to the same rules.
func TestFilesAreReadOnce(t *testing.T) {
	t.Chdir(t.TempDir())
	r := &Runner{Generators: 1}
	for _, files := range []map[string]string{
		{"store.yaml": "version: 1\nnodes: 3\ncommand: [server]\nclient: client\n", "mine.yaml": "version: 1\ntarget: { name: store.yaml }\n"},
		{"store.yaml": "half of an edit", "mine.yaml": "half of an edit"},
	} {
		for name, text := range files {
			if err := os.WriteFile(name, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		checked, err := r.Check(t.Context(), Request{Name: "mine.yaml"})
		if err != nil {
			t.Fatal(err)
		}
		checked.Scenario.Target.Nodes = 5
		if _, err := r.Prepare(t.Context(), campaign.Job{Scenario: checked.Scenario}); !strings.Contains(fmt.Sprint(err), "needs 3, got 5") {
			t.Error(err)
		}
	}
}
