package workloads

import "slices"

// builtIn is All as it is before a program changes it.
var builtIn = slices.Clone(All)

// BuiltIn returns Whitewater's own workloads, without a program's additions and changes to All.
func BuiltIn() []Workload { return slices.Clone(builtIn) }
