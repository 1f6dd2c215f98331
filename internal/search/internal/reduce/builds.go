package reduce

import "github.com/whitewater-kv/whitewater/scenarios"

// useOneBuild leaves out the build from which the members are upgraded, if the failure doesn't need it.
func (r *Reducer) useOneBuild() { r.tryEdit((*Case).withoutOlderBuild) }

// withoutOlderBuild has the members start on the target's own build, and restarts them where they were upgraded.
func (c *Case) withoutOlderBuild() bool {
	if c.Target.UpgradeFrom == "" || len(c.Target.Upgrades) > 0 {
		return false
	}
	c.Target.UpgradeFrom, c.Steps = "", c.Steps.WithoutUpgrades()
	return true
}

// OnOneBuild returns the scenario of an upgrade with the target's own build on both sides.
func OnOneBuild(s *scenarios.Scenario) *scenarios.Scenario {
	c := CaseOf(s)
	c.withoutOlderBuild()
	return c.Build()
}
