package regression

import (
	"crypto/sha256"
	"fmt"
	"reflect"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Altered names a part of a finding's scenario that differs from its file, so that the recorded failure rate no longer applies; "" = there
// is none. The build and the settings of the store may differ, because a fix may be in either.
func Altered(written, final *scenarios.Scenario) string {
	before, after := conditionsOf(written), conditionsOf(final)
	for _, part := range []struct {
		name          string
		before, after any
	}{
		{"faults", before.Faults, after.Faults},
		{"load", before.Load, after.Load},
		{"timing", before.Timing, after.Timing},
		{"number of members", before.Target.Nodes, after.Target.Nodes},
		{"file system", before.Target.FileSystem, after.Target.FileSystem},
		{"limits in the server's code", before.Target.Variables, after.Target.Variables},
		{"checks", before.Checks, after.Checks},
		{"checks", written.Checker.Strict && !final.Checker.Strict, false},
		{"checks", written.Checker.PowerCuts && !final.Checker.PowerCuts, false},
		{"checks", written.Checker.Leaks && !final.Checker.Leaks, false},
	} {
		if !reflect.DeepEqual(part.before, part.after) {
			return part.name
		}
	}
	return ""
}

// BuildOf returns the value of finding.build for a test, given the Build of a run's summary; "" = not known. It includes the store's
// settings, because changing one in the test's file may be the fix.
func BuildOf(build string, test *scenarios.Scenario) string {
	if build == "" {
		return ""
	}
	for _, setting := range settings.Changed(test.Target, &profile.Profile{}) {
		build += "\n" + setting.String()
	}
	return fmt.Sprintf("sha256:%.8x", sha256.Sum256([]byte(build)))
}

// conditionsOf returns a scenario with only the parts of s that a failure rate depends on. The limits that adapt a run to its machine
// aren't among them.
func conditionsOf(s *scenarios.Scenario) *scenarios.Scenario {
	parts := scenarios.Default()
	parts.Faults, parts.Load, parts.Timing, parts.Checks = s.Faults, s.Load, s.Timing, s.Checks
	parts.Target.Nodes, parts.Target.FileSystem, parts.Target.Variables = s.Target.Nodes, s.Target.FileSystem, s.Target.Variables
	parts.Faults.Overtime, parts.Load.MaxRate, parts.Load.Adaptive = 0, 0, false
	return parts
}
