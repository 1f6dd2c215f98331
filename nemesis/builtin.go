package nemesis

import "slices"

// builtIn is All as it is before a program changes it.
var builtIn = slices.Clone(All)

// BuiltIn returns all that Find knows of Whitewater's own, without a program's additions and changes to All.
func BuiltIn() []Fault { return slices.Concat(builtIn, unlisted()) }
