package whitewater_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// A failing test can only be observed from outside, so these tests run themselves again, with the name of a case in this variable.
const caseVariable = "WHITEWATER_TEST_CASE"

func runCase(t *testing.T, name string, flags ...string) string {
	cmd := exec.CommandContext(t.Context(), os.Args[0], append(flags, "-test.v", "-test.run", "^"+t.Name()+"$")...)
	cmd.Env = append(os.Environ(), caseVariable+"="+name, "TMPDIR="+t.TempDir())
	out, _ := cmd.CombinedOutput() // it may fail
	return string(out)
}

// targetFile writes the target file of a store that is never started.
func targetFile(t *testing.T) string {
	const text = `version: 1
simulate: { server: ./missing }
command: ["/bin/false", "{address}"]
api: http
read: GET /{key}
write: PUT /{key} {value}
`
	path := filepath.Join(t.TempDir(), "target.yaml")
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

// This package has no TestMain. If a helper process wasn't recognized, it would run the tests, and its probe would fail.
func TestHelpersNeedNoSetup(t *testing.T) {
	tier.Needs(t, "user namespaces", exec.Command("unshare", "--user", "--map-root-user", "--net", "true").Run())
	if err := probes.Networks(); err != nil && probes.Limits() == nil { // the portable build has neither
		t.Errorf("no network namespaces: %v", err)
	}
}

func TestCustomEntriesAreNotSimulated(t *testing.T) {
	cases := map[string]func(*scenarios.Scenario){
		`fault "doze"`: func(s *scenarios.Scenario) {
			s.Faults.Random = []string{"kill", "doze"}
		},
		`fault "pause"`: func(s *scenarios.Scenario) {
			s.Faults.At = []scenarios.Step{{Do: "pause", T: time.Second, For: time.Second}}
		},
		`workload "mine"`: func(s *scenarios.Scenario) { s.Load.Workloads = []string{"mine"} },
		`workload "kv"`:   func(s *scenarios.Scenario) { s.Load.Workloads = []string{"kv"} },
	}
	if change := cases[os.Getenv(caseVariable)]; change != nil {
		doze, mine := nap, workloads.Register
		doze.Name, mine.Name = "doze", "mine"
		nemesis.All, workloads.All = append(nemesis.All, doze), append(workloads.All, mine)
		pause := nap
		pause.Name = "pause"
		nemesis.All = append(nemesis.All, pause)
		workloads.All[slices.IndexFunc(workloads.All, func(w workloads.Workload) bool { return w.Name == "kv" })].New = mine.New
		whitewater.Test(t, whitewater.Config{Target: targetFile(t), Scenario: "calm", Simulate: 1, Change: change})
		return
	}
	for name := range cases {
		out := runCase(t, name)
		if !strings.Contains(out, "the custom "+name+" can't be simulated") || !strings.Contains(out, "--- FAIL") || strings.Contains(out, "compiling") {
			t.Errorf("the %s wasn't refused at once:\n%s", name, out)
		}
	}
}

// A test without a scenario has the storm of the program's default run, unless it has a reason not to.
func TestTheDefaultRunHasAStorm(t *testing.T) {
	changes := map[string]func(*scenarios.Scenario){
		"seed":   func(s *scenarios.Scenario) { s.Seed, s.Faults.Overtime = 1, time.Minute },
		"faults": func(s *scenarios.Scenario) { s.Faults.Random = []string{"pause"} },
		"steps": func(s *scenarios.Scenario) {
			if scenarios.IsTargetFile(s.Target.Name) { // Change only sees the real scenario
				s.Faults.At = []scenarios.Step{{Do: "pause", T: time.Second, For: time.Second}}
			}
		},
	}
	if name := os.Getenv(caseVariable); name != "" {
		runner.SkipProbes = true
		runner.BeforeLaunch = func(cfg *harness.Config) { t.Fatalf("storm: %v", len(cfg.Scenario.Faults.Storm.Of) > 0) }
		whitewater.Test(t, whitewater.Config{Target: targetFile(t), Change: changes[name]})
		return
	}
	for _, c := range []struct{ change, flag, want string }{
		{"none", "-test.timeout=10m", "storm: true"},
		{"seed", "-test.timeout=10m", "storm: true"},
		{"faults", "-test.timeout=10m", "storm: false"},
		{"steps", "-test.timeout=10m", "storm: false"},
		{"none", "-test.short", "storm: false"},
		{"none", "-test.timeout=100s", "are left out, because they need 2m0s"},
	} {
		if out := runCase(t, c.change, c.flag); !strings.Contains(out, c.want) {
			t.Errorf("%+v:\n%s", c, out)
		}
	}
}

// A load generator would run this program's main function, or here its tests.
func TestGeneratorsAreRefusedWithoutTheirSetup(t *testing.T) {
	_, err := harness.Run(t.Context(), harness.Config{Scenario: scenarios.Default(), Driver: memkv.Driver, Store: t.TempDir(), Generators: 2})
	if err == nil || !strings.Contains(err.Error(), "MaybeGenerate") {
		t.Errorf("got %v", err)
	}
}
