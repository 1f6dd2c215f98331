package runner

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The rows of the table in docs/PLATFORMS.md that don't depend on a probe.
func TestPolicy(t *testing.T) {
	file := func(text string) string { return writeFile(t, "own.yaml", "version: 1\n"+text+"\n") }
	onMemkv := Change{Path: "target.name", Value: "memkv"}
	onlyPauses := writeFile(t, "target.yaml", directTarget+"faults: [pause]\n")
	noDisks := Site{Remote: true, Lacks: capability.Without(capability.Lack{Reason: "too far away"}, capability.Disks)}
	for name, c := range map[string]struct {
		req   Request
		site  Site
		fault string
		want  string // "rejected", "removed", or "stays"
	}{
		"a scenario that is named after it": {Request{Name: "clock-chaos", Changes: []Change{onMemkv}}, Site{}, "clock", "rejected"},
		"the user's file":                   {Request{Name: file("faults: { random: [disk, kill] }"), Changes: []Change{onMemkv}}, Site{}, "disk", "rejected"},
		"a file for another store":          {Request{Name: file("faults: { random: [kill, pause] }"), Changes: []Change{{Path: "target.name", Value: onlyPauses}}}, Site{}, "kill", "removed"},
		"a follower of one member":          {Request{Name: file("target: { nodes: 1 }\nfaults: { at: [{ t: 1s, do: kill, target: follower }] }")}, Site{}, "kill:follower", "rejected"},
		"a bridge between two":              {Request{Name: file("target: { nodes: 2 }\nfaults: { random: [partition:bridge] }")}, Site{}, "partition:bridge", "rejected"},
		"a shape that needs links":          {Request{Name: file("faults: { at: [{ t: 1s, do: reset, shape: members }] }"), Changes: []Change{{Path: "target.name", Value: writeFile(t, "direct.yaml", directTarget)}}}, Site{}, "reset:members", "rejected"},
		"too few members":                   {Request{Name: file("target: { nodes: 2 }\nfaults: { random: [remove, pause] }")}, Site{}, "remove", "stays"},
		"a storm in another place":          {Request{Name: "storm"}, noDisks, "power-loss", "stays"},
		"the user's storm on memkv":         {Request{Name: file("faults: { storm: { of: [kill, reset] } }"), Changes: []Change{onMemkv}}, Site{}, "reset", "stays"},
		"forbidden routine work":            {Request{Name: file("faults: { random: [pause], beside: [defrag] }"), Changes: []Change{{Path: "target.name", Value: onlyPauses}}}, Site{}, "defrag", "removed"},
		"all faults without proxies":        {Request{Name: "register-chaos", Changes: []Change{{Path: "target.direct", Value: "true"}, {Path: "faults.random", Value: "all"}}}, Site{}, "partition", "removed"},
	} {
		r := localRunner()
		r.Drivers, r.Site = append(r.Drivers, memkv.Driver), func() Site { return c.site }
		checked, err := r.Check(t.Context(), c.req)
		got := fmt.Sprint(err)
		switch _, refused := errors.AsType[*refusal](err); {
		case refused && strings.Contains(got, c.fault):
			got = "rejected"
		case err != nil:
		case !strings.Contains(fmt.Sprint(checked.Gaps()), c.fault):
			got = "not reported"
		case slices.Contains(slices.Concat(checked.Scenario.Faults.Names(), checked.Scenario.Faults.Beside), c.fault):
			got = "stays"
		default:
			got = "removed"
		}
		if got != c.want {
			t.Errorf("%s: %s: got %s, want %s", name, c.fault, got, c.want)
		}
	}
}

// A matrix mustn't stay green because its store has lost a fault.
func TestAMatrixOnlySkipsWhatTheMachineLacks(t *testing.T) {
	r := localRunner()
	r.Drivers = append(r.Drivers, memkv.Driver)
	for store, wantUsage := range map[string]bool{"etcd": false, "memkv": true} {
		file := writeFile(t, "own.yaml", "version: 1\ntarget: { name: "+store+" }\nfaults: { at: [{ t: 1s, do: disk }] }\n")
		cells, err := r.Cells(t.Context(), &scenarios.Matrix{Scenarios: []string{file}, Seeds: []uint64{1}}, Request{})
		coded, _ := errors.AsType[*campaign.Error](err)
		if isUsage := coded != nil && coded.Exit == summary.ExitUsage; isUsage != wantUsage || !isUsage && (len(cells) != 1 || cells[0].Impossible == nil) {
			t.Errorf("%s: got %v, %v", store, cells, err)
		}
	}
}

func TestAMatrixNeverSkipsAFinding(t *testing.T) {
	file := writeFile(t, "bug.yaml", "version: 1\nfaults: { at: [{ t: 1s, do: disk }] }\nfinding: { symptoms: ['data: *'] }\n")
	_, err := localRunner().Cells(t.Context(), &scenarios.Matrix{Scenarios: []string{file}, Seeds: []uint64{1}}, Request{})
	if coded, _ := errors.AsType[*campaign.Error](err); coded == nil || coded.Exit != summary.ExitEnvironment {
		t.Errorf("got %v", err)
	}
}

func TestFaultsWithoutTimeAreUntested(t *testing.T) {
	s := scenarios.Default()
	s.Faults.Random = []string{"pause", "kill"}
	for length, want := range map[time.Duration]int{6 * time.Second: 1, time.Minute: 0} {
		s.Load.Duration = length
		plan, err := harness.Resolve(s, "")
		if err != nil {
			t.Fatal(err)
		}
		if gaps := new(Runner).undrawn(s, plan.Schedule); len(gaps) != want {
			t.Errorf("in %v: got %v, want %d gaps", length, gaps, want)
		}
	}
}
