package regression

import (
	"reflect"

	"github.com/whitewater-kv/whitewater/scenarios"
)

// Altered names a part of a finding's scenario that differs from its file, so that the recorded failure rate no longer applies; "" = there
// is none. The build and the settings of the store may differ, because a fix may be in either.
func Altered(written, final *scenarios.Scenario) string {
	before, after := *written, *final
	before.Faults.Overtime, before.Load.MaxRate, before.Load.Adaptive = after.Faults.Overtime, after.Load.MaxRate, after.Load.Adaptive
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
		{"checks", before.Checker.Strict && !after.Checker.Strict, false},
		{"checks", before.Checker.PowerCuts && !after.Checker.PowerCuts, false},
		{"checks", before.Checker.Leaks && !after.Checker.Leaks, false},
	} {
		if !reflect.DeepEqual(part.before, part.after) {
			return part.name
		}
	}
	return ""
}
