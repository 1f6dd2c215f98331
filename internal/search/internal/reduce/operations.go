package reduce

import (
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// withoutWorkloads returns an edit for each workload of a load, which leaves it out with its share of the clients.
func withoutWorkloads(l scenarios.Load) (all []edit) {
	for _, name := range l.Workloads {
		all = append(all, func(c *Case) bool {
			l := &c.Load
			had, sharing := len(l.Workloads), len(l.SharingClients())
			l.Workloads = slices.DeleteFunc(slices.Clone(l.Workloads), func(other string) bool { return other == name })
			if len(l.Workloads) == had || len(l.Workloads) == 0 {
				return false
			}
			l.DropOtherWorkloads()
			l.Clients = units.Count{N: max(1, l.Clients.For(c.Target.Nodes)/max(1, sharing)*len(l.SharingClients()))}
			c.dropOperations(func(operation string) bool {
				return !slices.ContainsFunc(loadsOf(*l), func(w workloads.Workload) bool { return w.PartOf(map[string]int{operation: 1}) != nil })
			})
			return true
		})
	}
	return all
}

// withoutOperations returns an edit for each of some operations. Every workload keeps one, or it would send its default mix.
func withoutOperations(names []string) (all []edit) {
	for _, name := range names {
		all = append(all, func(c *Case) bool {
			l := &c.Load
			had := l.Mix[name] > 0
			c.dropOperations(func(operation string) bool { return operation == name })
			return had && !slices.ContainsFunc(loadsOf(*l), func(w workloads.Workload) bool { return w.PartOf(l.Mix) == nil })
		})
	}
	return all
}

func loadsOf(l scenarios.Load) []workloads.Workload {
	return slices.DeleteFunc(slices.Clone(workloads.All), func(w workloads.Workload) bool { return !slices.Contains(l.Workloads, w.Name) })
}

// dropOperations takes operations out of all mixes.
func (c *Case) dropOperations(drop func(string) bool) {
	without := func(mix map[string]int) map[string]int {
		mix = maps.Clone(mix)
		maps.DeleteFunc(mix, func(operation string, weight int) bool { return weight == 0 || drop(operation) })
		return mix
	}
	l := &c.Load
	changes := l.Mixes
	l.Mix, l.Mixes = without(l.Mix), nil
	for _, change := range changes {
		if change.Mix = without(change.Mix); len(change.Mix) > 0 {
			l.Mixes = append(l.Mixes, change)
		}
	}
}

// makeSteady leaves out the changes of the rate and of the mix.
func (c *Case) makeSteady() bool {
	l := &c.Load
	had := len(l.Stages)+len(l.Mixes) > 0
	l.Stages, l.Mixes = nil, nil
	return had
}

// withoutLateChanges returns a load without the changes that would come after its end.
func withoutLateChanges(l scenarios.Load) scenarios.Load {
	l.Mixes = slices.DeleteFunc(slices.Clone(l.Mixes), func(change scenarios.MixChange) bool { return change.T >= l.Duration })
	var staged time.Duration
	for i, stage := range l.Stages {
		if staged += stage.For; staged > l.Duration {
			l.Stages = l.Stages[:i]
			break
		}
	}
	return l
}
