package harness

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// checkMixes returns an error unless each operation of a load's mixes is one of some workload.
func checkMixes(l scenarios.Load, loads []Load) error {
	all := workloads.Workload{Params: workloads.Params{Mix: map[string]int{}}}
	for i, load := range loads {
		if i > 0 {
			all.Name += " or "
		}
		all.Name += load.Workload.Name
		maps.Copy(all.Params.Mix, load.Workload.Params.Mix)
	}
	if len(l.Mixes) > 0 && slices.Contains(l.Workloads, workloads.Mixed.Name) {
		return errors.New("load.mixes: the mix of the workload mixed can't change; list its parts in load.workload")
	}
	for _, change := range l.Mixes {
		if err := all.CheckMix(change.Mix); err != nil {
			return fmt.Errorf("load.mixes: %w", err)
		}
	}
	return all.CheckMix(l.Mix)
}

// changesOf returns the changes of the mix that concern a workload.
func changesOf(l scenarios.Load, w workloads.Workload) (changes []workloads.MixChange) {
	for _, change := range l.Mixes {
		if part := w.PartOf(change.Mix); part != nil {
			changes = append(changes, workloads.MixChange{At: change.T, Mix: part})
		}
	}
	return changes
}
