package workloads

import (
	"slices"
	"time"
)

// MixChange replaces a workload's mix at a time after the start of the measured load.
type MixChange struct {
	At  time.Duration
	Mix map[string]int
}

// PartOf returns the workload's own operations of a mix that several workloads share. It is nil if none of them has a weight.
func (w Workload) PartOf(mix map[string]int) map[string]int {
	part, total := map[string]int{}, 0
	for name, weight := range mix {
		if _, own := w.Params.Mix[name]; own {
			part[name] = weight
			total += weight
		}
	}
	if total == 0 {
		return nil
	}
	return part
}

// Unusual returns the operations of a mix that one of the named workloads has, but doesn't send by default. They are sorted.
func Unusual(names []string, mix map[string]int) (operations []string) {
	for _, w := range All {
		for operation, usual := range w.Params.Mix {
			if usual == 0 && mix[operation] > 0 && slices.Contains(names, w.Name) {
				operations = append(operations, operation)
			}
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(operations)))
}

// Uses reports whether an operation has a weight at any time of the load.
func (p Params) Uses(operation string) bool {
	return p.Mix[operation] > 0 || slices.ContainsFunc(p.Changes, func(c MixChange) bool { return c.Mix[operation] > 0 })
}

// chooser returns a chooser that follows the changes of the mix.
func (p Params) chooser() chooser {
	first := choose(p.Mix)
	if len(p.Changes) == 0 {
		return first
	}
	var later []chooser
	for _, change := range p.Changes {
		later = append(later, choose(change.Mix))
	}
	first.later = func() (current *chooser) {
		now := p.Elapsed()
		for i, change := range p.Changes {
			if change.At <= now {
				current = &later[i]
			}
		}
		return current
	}
	return first
}
