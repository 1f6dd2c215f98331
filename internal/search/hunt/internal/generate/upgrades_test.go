package generate

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Each seed file gives scenarios that begin on the older build, and only go back to it if the store allows that.
func TestUpgradeScenarios(t *testing.T) {
	for _, rollbacks := range []bool{false, true} {
		sp := (&Space{Base: scenarios.Default(), Workloads: Workloads(), Faults: Faults(), UpgradeFrom: "main", Rollbacks: rollbacks, simulated: true}).withUpgrades()
		for _, template := range builtInTemplates("upgrades") {
			drawn := 0
			for n := range 10 {
				s := sp.drawUpgrade(newRandom(1, "test", n), template)
				if s == nil {
					continue
				}
				drawn++
				steps := harness.ExactSchedule(s)
				goesBack := slices.ContainsFunc(steps, func(step nemesis.Step) bool { return step.Fault == "downgrade" })
				if s.Target.UpgradeFrom != "main" || !steps.Needs(nemesis.Releases) || goesBack && !rollbacks {
					t.Errorf("%s, with rollbacks %v:\n%s", template.name, rollbacks, s.Brief())
				}
			}
			if possible := rollbacks || !slices.Contains(template.first.Hunt.Needs, "downgrade"); possible && drawn < 8 || !possible && drawn > 0 {
				t.Errorf("%s, with rollbacks %v: %d of 10 draws gave a scenario", template.name, rollbacks, drawn)
			}
		}
	}
}

// A hunt that is limited to any one workload still tests upgrades.
func TestUpgradesWithEachWorkload(t *testing.T) {
	for _, w := range Workloads() {
		sp := (&Space{Base: scenarios.Default(), Workloads: []workloads.Workload{w}, UpgradeFrom: "main", simulated: true}).withUpgrades()
		if sp.drawUpgrade(newRandom(1, "test", 0), builtInTemplates("upgrades")[0]) == nil {
			t.Errorf("there is no upgrade with the workload %s", w.Name)
		}
	}
}

func TestUpgradesOfASingleMember(t *testing.T) {
	sp := (&Space{Base: scenarios.Default(), Workloads: Workloads(), UpgradeFrom: "main", Rollbacks: true, Nodes: 1}).withUpgrades()
	var possible []string
	for _, template := range upgradeTemplates(sp.Nodes) {
		if sp.drawUpgrade(newRandom(1, "test", 0), template) != nil {
			possible = append(possible, template.name)
		}
	}
	if want := []string{"02-all-at-once", "04-rolling", "05-rollback"}; !slices.Equal(possible, want) {
		t.Errorf("the possible seed files are %v, want %v", possible, want)
	}
}
