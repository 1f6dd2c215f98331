package whitewater_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

const finding = `version: 1
finding: { title: Stale read, symptoms: ["data: *"], failures: 24, runs: 24 }
load: { rate: 200/s, clients: 6, duration: 500ms, warmup: 0s }
faults: { at: [] }
`

// A failing test can only be observed from outside, so this one runs itself again for each store.
func TestADirectoryOfFindings(t *testing.T) {
	const variable = "WHITEWATER_TEST_FINDINGS"
	if dir := os.Getenv(variable); dir != "" {
		whitewater.Test(t, whitewater.Config{Driver: memkv.Driver, Scenario: dir, Dir: filepath.Join(dir, "runs")})
		return
	}
	tier.Slow(t, "it carries out several runs in real time")
	dir := t.TempDir()
	for name, text := range map[string]string{"fixed.yaml": finding, "unfixed.yaml": finding + "target: { binary: stale-read }\n"} {
		if name == "unfixed.yaml" {
			text = strings.NewReplacer("500ms", "3s", "failures: 24", "failures: 12").Replace(text)
		}
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.v", "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), variable+"="+dir)
	out, _ := cmd.CombinedOutput() // it fails
	for _, want := range []string{"--- PASS: " + t.Name() + "/fixed", "FIXED  Stale read", "--- FAIL: " + t.Name() + "/unfixed", "STILL THERE  Stale read"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("%q is missing in\n%s", want, out)
		}
	}
}
