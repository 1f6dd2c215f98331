package hunt

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// By chance alone, a short hunt leaves out whole workloads and faults, and spends much of its time on a few large scenarios. So for its first
// runs, a hunt draws several candidates, and takes the one that tries the most new things for its cost. Later runs are left to chance, because
// some bugs need a large scenario.
const openingRuns = 120

// After thriftyRuns, no candidate counts as more costly than usualCost. So the opening ends with the costly lives that it has put off.
const thriftyRuns, usualCost = 100, 3

// ordinaryCandidates is the number of candidates without a life. There is one more for each life.
const ordinaryCandidates = 8

// opening reports whether the hunt still chooses among candidates. If all of its faults are costly, it would only choose those without a fault.
func (h *Hunt) opening() bool { return h.state.Runs < openingRuns && !h.space.onlyOtherPrograms() }

// drawBest returns the best of some new scenarios, or nil if none of them is allowed.
func (h *Hunt) drawBest(space *Space, allowed func(*scenarios.Scenario) bool) (best *scenarios.Scenario) {
	var bestParts map[string]float64
	bestWorth := -1.0
	d := diceOf(h.state.Seed, h.state.Begun)
	candidates := slices.Repeat([]int{noLife}, ordinaryCandidates)
	for life := range lives {
		candidates = append(candidates, life)
	}
	for _, wanted := range candidates {
		s, life := space.draw(d, wanted)
		parts, worth := partsOf(s, life), 0.0
		for _, name := range slices.Sorted(maps.Keys(parts)) { // the order of a sum changes its last digits
			worth += parts[name] / float64((1+h.tried[name])*(1+h.tried[name]))
		}
		price := cost(s)
		if h.state.Runs >= thriftyRuns {
			price = min(price, usualCost)
		}
		if worth /= price; worth > bestWorth && allowed(s) {
			best, bestParts, bestWorth = s, parts, worth
		}
	}
	for name := range bestParts {
		h.tried[name]++
	}
	return best
}

// partsOf names what a scenario tries, and says what the first try of each part is worth.
func partsOf(s *scenarios.Scenario, life int) map[string]float64 {
	parts := map[string]float64{}
	add := func(worth float64, name ...any) {
		if s.Target.Nodes == 1 { // it runs much less of a store's code
			name, worth = append(name, "alone"), worth/8
		}
		parts[fmt.Sprintln(name...)] = worth
	}
	weight := 1.0
	if life != noLife {
		weight = lives[life].weight
	}
	add(16*weight, "life", life)
	add(16, "members", s.Target.Nodes)
	add(4, "settings", s.Checker.PowerCuts, s.Target.Variables)
	for _, step := range s.Faults.At {
		add(2, "fault", step.Do, s.Timing.Races)
		add(1, "shape", step.Do, step.Shape)
		add(.5, "event", step.On)
	}
	for _, name := range s.Load.Workloads {
		add(2, "workload", name, s.Timing.Races)
	}
	if l := s.Load; s.Target.Nodes == 1 && len(l.Workloads) == 1 && work(l, 1) > manyOperations/2 {
		parts["many requests of "+l.Workloads[0]] = float64(len(l.Mix)*len(l.Mix)) / 2
	}
	for operation := range s.Load.Mix {
		add(1, "operation", operation)
	}
	return parts
}

// cost estimates the CPU time of a scenario. Only the ratios matter, but the numbers are about the seconds of a simulated etcd.
func cost(s *scenarios.Scenario) float64 {
	const start, perMemberSecond, perWork, compiling = .5, .04, .0004, 60
	length, steps := s.Load.Duration, harness.ExactSchedule(s)
	if steps.Needs(nemesis.Upkeep, nemesis.Files) { // changes of the members go into overtime
		length += 5 * time.Second
	}
	seconds := start + perMemberSecond*length.Seconds()*float64(s.Target.Nodes) + perWork*work(s.Load, s.Target.Nodes)*(1+float64(s.Load.Keys.ValSize)/2048)
	if steps.Needs(nemesis.Releases, nemesis.Snapshots) {
		seconds += compiling
	}
	return seconds
}
