package runner

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestConsistencyChoosesALevel(t *testing.T) {
	t.Chdir(t.TempDir())
	const one, two = "near: { reads: stale }", "near: { reads: stale }, stale: { reads: stale }"
	for _, c := range []struct{ levels, consistency, want string }{
		{one, "s", `level "near"`},
		{one, "serializable", `level "near"`},
		{one, "linearizable", `level ""`},
		{one, "near", "--level or load.level chooses"},
		{two, "stale", `level "stale"`},
		{two, "s", "use --level near or --level stale"},
		{"fast: { reads: stale, writes: lossy }", "s", "use --level fast"},
		{"", "stale", "has no level with stale reads"},
	} {
		file := "version: 1\ncommand: [server]\napi: redis\nlevels: { strong: { reads: linearizable }, " + c.levels + " }\n"
		if err := os.WriteFile("store.yaml", []byte(file), 0o644); err != nil {
			t.Fatal(err)
		}
		changes := []Change{{Path: "target.name", Value: "store.yaml"}, {Path: "load.consistency", Value: c.consistency}}
		checked, err := (&Runner{Generators: 1}).Check(t.Context(), Request{Name: "bench-reads", Changes: changes, Anywhere: true})
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprintf("level %q", checked.Scenario.Load.Level)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s with { %s }: got %s, want %s", c.consistency, c.levels, got, c.want)
		}
	}
}
