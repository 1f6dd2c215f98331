package runner

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// TestMain gives these tests a machine without namespaces, which has neither disks nor networks.
func TestMain(m *testing.M) {
	forbidden := func() error { return &capability.Lack{Reason: "user namespaces are forbidden"} }
	needsNamespaces := func(r capability.Requirement) bool {
		return r == capability.OfLever(capability.Disks) || r == capability.OfLever(capability.Packets) || r == capability.OfFeature(capability.NamespaceLinks)
	}
	for i, feature := range probes.Features {
		if slices.ContainsFunc(feature.Meets, needsNamespaces) {
			probes.Features[i].Probe = forbidden
		}
	}
	m.Run()
}

func TestGeneratedFaultsAdaptToTheMachine(t *testing.T) {
	direct := Change{Path: "target.name", Value: writeFile(t, "target.yaml", directTarget)}
	for name, c := range map[string]struct {
		req  Request
		want string
	}{
		"a storm":                {Request{Name: "storm"}, "power-loss, disk"},
		"all faults":             {Request{Name: "storm", Changes: []Change{{Path: "faults.random", Value: "all"}}}, "power-loss"},
		"a target's default run": {Request{Name: "register-chaos", Default: true, Changes: []Change{direct}}, "partition, delay"},
	} {
		t.Run(name, func(t *testing.T) {
			checked, err := localRunner().Check(t.Context(), c.req)
			if err != nil {
				t.Fatal(err)
			}
			s := checked.Scenario
			if !strings.Contains(fmt.Sprint(checked.Gaps()), c.want) || s.Target.Net || !slices.Contains(s.Faults.Names(), "kill") {
				t.Errorf("untested: %v, faults: %v, net: %v", checked.Untested, s.Faults.Names(), s.Target.Net)
			}
			for s.Seed = 1; s.Seed <= 50; s.Seed++ {
				if plan, err := harness.Resolve(s, ""); err != nil || plan.Schedule.Needs(nemesis.Disks) {
					t.Fatalf("seed %d needs disks, or has no plan: %v", s.Seed, err)
				}
			}
		})
	}
}

func TestNamedFaultsAreRefused(t *testing.T) {
	direct := Change{Path: "target.name", Value: writeFile(t, "target.yaml", directTarget)}
	for want, req := range map[string]Request{
		"test power-loss: ":  {Name: "power-chaos"},
		"test disk: ":        {Name: "storm", Changes: []Change{{Path: "faults.random", Value: "kill,disk"}}},
		"test packets: ":     {Name: writeFile(t, "own.yaml", "version: 1\nfaults: { random: [kill, packets] }\n")},
		"test partition: ":   {Name: "calm", Changes: []Change{direct, {Path: "faults.at", Value: "partition@1s+1s"}}},
		"test power-loss":    {Name: "register-chaos", Adapt: func(s *scenarios.Scenario) { s.Faults.Random = []string{"kill", "power-loss"} }},
		"test --net":         {Name: "calm", Changes: []Change{direct, {Path: "target.net", Value: "true"}}},
		"at file operations": {Name: writeFile(t, "trap.yaml", "version: 1\nfaults: { at: [{ t: 1s, for: 1s, do: kill, target: n1, on: 'call:only:log+1' }] }\n")},
	} {
		_, err := localRunner().Check(t.Context(), req)
		refusal, ok := errors.AsType[*campaign.Error](err)
		if !ok || refusal.Exit != summary.ExitEnvironment || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want a refusal with %q", err, want)
		}
	}
}

func TestThisMachineDoesNotLimitOtherHosts(t *testing.T) {
	r := localRunner()
	r.Site = func() Site { return Site{Remote: true} }
	checked, err := r.Check(t.Context(), Request{Name: "storm"})
	if err != nil || len(checked.Untested) > 0 || !slices.Contains(checked.Scenario.Faults.Names(), "power-loss") {
		t.Errorf("got %+v, %v", checked, err)
	}
}

func TestWorkersDecideWhatIsPossible(t *testing.T) {
	r := localRunner()
	noClocks := capability.Missing{Requirement: capability.OfLever(capability.Clocks), Lack: capability.Lack{Reason: "no clocks"}}
	r.Workers = &Workers{provided: capability.Set{Provider: capability.Machine, Missing: []capability.Missing{noClocks}}}
	checked, err := r.Check(t.Context(), Request{Name: "register-chaos", Changes: []Change{{Path: "faults.random", Value: "all"}}})
	if err != nil {
		t.Fatal(err)
	}
	if len(checked.Untested.About(capability.Fault, "clock")) == 0 || len(checked.Untested.About(capability.Fault, "disk")) > 0 {
		t.Errorf("untested: %v", checked.Untested)
	}
	if capability.Fill(capability.Machine, thisMachine, everySubject()).Lacks(capability.OfLever(capability.Disks)) == nil {
		t.Error("a worker in this program wouldn't report that it has no disks")
	}
}

// directTarget describes a store whose members connect to each other without links.
const directTarget = `version: 1
command: [store, "{address}", "{peers}"]
peers: { each: "{peer.address}" }
api: http
read: GET /{key}
write: PUT /{key} {value}
`

func localRunner() *Runner {
	return &Runner{Drivers: []cluster.Driver{{Name: "etcd"}}, Generators: 1}
}

func writeFile(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}
