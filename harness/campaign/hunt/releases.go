package hunt

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// FaultsWithOtherPrograms returns the faults that need another release of etcd, or its tool for snapshots. A simulation builds those
// when it first needs them.
func FaultsWithOtherPrograms() []nemesis.Fault {
	return slices.DeleteFunc(slices.Clone(nemesis.All), func(f nemesis.Fault) bool { return !needsProgram(f) })
}

func needsProgram(f nemesis.Fault) bool { return f.Needs(nemesis.Releases, nemesis.Snapshots) }

// onlyOtherPrograms reports whether the space has such faults, and no others.
func (sp *Space) onlyOtherPrograms() bool {
	return len(sp.Faults) > 0 && !slices.ContainsFunc(sp.Faults, func(f nemesis.Fault) bool { return !needsProgram(f) })
}

// latestReleases are the last known releases of the branches that members can be upgraded or downgraded to, by their minor versions.
var latestReleases = map[int]string{5: "3.5.36", 6: "3.6.17", 7: "3.7.5"}

// otherRelease downgrades the members to the previous minor version and upgrades them again. Releases that can't be downgraded are
// upgraded instead. The load only has ordinary requests, because the other release has bugs of its own.
func (sp *Space) otherRelease(d dice, s *scenarios.Scenario, election time.Duration) {
	minor := scenarios.Minor(sp.version)
	other, moves := latestReleases[minor-1], []string{"downgrade", "upgrade"}
	if other == "" || !sp.has("downgrade") {
		other, moves = latestReleases[minor+1], moves[1:]
	}
	moves = slices.DeleteFunc(moves, func(move string) bool { return !sp.has(move) })
	if other == "" || len(moves) == 0 || !sp.writing(s) {
		return
	}
	s.Target.Upgrades, s.Target.Nodes = []string{other}, sp.atMost(s, 3)
	var steps []nemesis.Step
	at := d.span(election, 3*election)
	for _, move := range moves {
		steps, at = append(steps, nemesis.Step{Fault: move, Target: "all", At: at, For: election}), at+d.span(2*election, 3*election)
	}
	if step, possible := sp.restart(d, at); possible {
		steps = append(steps, step)
	}
	schedule(s, steps...)
	s.Load.Rate = leastRate // the load goes on for the many seconds that this takes
}

// restored makes a new cluster from a snapshot, and has a fault strike soon afterwards.
func (sp *Space) restored(d dice, s *scenarios.Scenario, election time.Duration) {
	if !sp.has("restore") || s.Target.Nodes < 3 {
		return
	}
	tempo := history.Tempo(election)
	steps := []nemesis.Step{{Fault: "restore", Target: "all", At: d.span(tempo, 3*tempo), For: 100 * time.Millisecond}}
	if step, possible := sp.short(d, s.Target.Nodes, election); possible {
		step.At = steps[0].At + d.span(200*time.Millisecond, 2*tempo)
		steps = append(steps, step)
	}
	schedule(s, steps...)
}

// atMost returns the number of a scenario's members, or a smaller one if the space allows that.
func (sp *Space) atMost(s *scenarios.Scenario, nodes int) int {
	if sp.Nodes > 0 {
		return sp.Nodes
	}
	return min(s.Target.Nodes, nodes)
}
