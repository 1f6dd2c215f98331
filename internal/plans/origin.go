package plans

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// This file tells what the user has asked for from what Whitewater has chosen. A run can't pass without testing the former.

// IsGenerated reports whether a hunt has drawn a scenario, or has written it for a finding.
func IsGenerated(s *scenarios.Scenario) bool { return s.Name == history.HuntScenario || s.IsFinding() }

// NamesChecks reports whether the user has listed the checks of a scenario. The list of a built-in one only rules out the others.
func NamesChecks(s *scenarios.Scenario) bool {
	if len(s.Checks) == 0 || IsGenerated(s) {
		return false
	}
	if !slices.Contains(scenarios.Builtin(), s.Name) {
		return true
	}
	builtIn, err := scenarios.Find(s.Name, scenarios.Names{})
	return err != nil || !slices.Equal(builtIn.Checks, s.Checks)
}
