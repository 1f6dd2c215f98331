package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// dropForeignMixes leaves out the mixes of a load whose workloads were replaced, if the new ones lack some of their operations, and returns
// a note for each. A mix that was asked for together with the workloads stays, and is refused later.
func dropForeignMixes(l *scenarios.Load, asked func(path string) bool) (notes []string) {
	foreign := func(mix map[string]int) bool {
		for operation := range mix {
			if !slices.ContainsFunc(workloads.All, func(w workloads.Workload) bool {
				_, has := w.Params.Mix[operation]
				return has && slices.Contains(l.Workloads, w.Name)
			}) {
				return true
			}
		}
		return false
	}
	note := func(path string) {
		notes = append(notes, fmt.Sprintf("%s was left out, because it doesn't fit the workloads (%s)", path, strings.Join(l.Workloads, ", ")))
	}
	if !asked("load.mix") && foreign(l.Mix) {
		l.Mix = nil
		note("load.mix")
	}
	if !asked("load.mixes") && slices.ContainsFunc(l.Mixes, func(c scenarios.MixChange) bool { return foreign(c.Mix) }) {
		l.Mixes = nil
		note("load.mixes")
	}
	return notes
}
