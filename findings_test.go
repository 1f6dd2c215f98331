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
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
)

const finding = `version: 1
finding: { title: Stale read, symptoms: ["data: *"], failures: 24, runs: 24 }
load: { rate: 200/s, clients: 6, duration: 500ms, warmup: 0s }
faults: { at: [], overtime: 1m }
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

// findingWithNet only needs a kill. Its failure rate lets three seeds confirm a fix.
const findingWithNet = `version: 1
finding: { title: Forgotten log, symptoms: ["crash: *", "data: *"], failures: 24, runs: 24 }
target: { name: .github/findings/target.yaml, nodes: 3, net: true }
load: { workload: register, mix: { read: 1, write: 1 }, rate: 50/s, duration: 2s, warmup: 0s, timeout: 1s }
faults: { at: [{ t: 1s, do: kill, target: all, for: 100ms }], overtime: 2m }
`

func TestAFindingWithNetworks(t *testing.T) {
	const variable = "WHITEWATER_TEST_FINDING"
	config := whitewater.Config{Build: "./examples/stores/raft", Scenario: os.Getenv(variable)}
	if config.Scenario != "" {
		config.Env, config.Dir = map[string]string{"BUG": "forget"}, t.TempDir()
		whitewater.Test(t, config)
		return
	}
	tier.Slow(t, "it builds a store, and carries out several runs in real time")
	config.Scenario = filepath.Join(t.TempDir(), "finding.yaml")
	if err := os.WriteFile(config.Scenario, []byte(findingWithNet), 0o644); err != nil {
		t.Fatal(err)
	}

	// Without networks, the test falls back, and fails on the store with the bug.
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run", "^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), variable+"="+config.Scenario, "PATH="+withoutNetworks(t))
	out, err := cmd.CombinedOutput()
	if err == nil || !strings.Contains(string(out), "STILL THERE") || !strings.Contains(string(out), "fallback  real time without target.net") {
		t.Errorf("got %v and\n%s", err, out)
	}

	// With them, it confirms the fix.
	if probes.Networks() != nil {
		tier.Lacks(t, "network namespaces")
	}
	whitewater.Test(t, config)
}

// withoutNetworks returns a PATH on which network namespaces can't be created.
func withoutNetworks(t *testing.T) string {
	dir := t.TempDir()
	script := "#!/bin/sh\necho 'unshare: unshare failed: Operation not permitted' >&2\nexit 1\n"
	if err := os.WriteFile(filepath.Join(dir, "unshare"), []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	return dir + string(os.PathListSeparator) + os.Getenv("PATH")
}
