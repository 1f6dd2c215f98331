package hunt

import (
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/workloads"
)

// kinds names what faults do. Compactions are left out, because loads and settings compact, too.
var kinds = []struct {
	name    string
	effects []history.Effect
}{
	{"crash", []history.Effect{history.Kills, history.Starves}},
	{"pause", []history.Effect{history.Freezes, history.StallsDisk}},
	{"partition", []history.Effect{history.CutsLinks}},
	{"disturbed clients", []history.Effect{history.Hides}},
	{"new leader", []history.Effect{history.MovesLeader}},
	{"wrong time", []history.Effect{history.ShiftsClock, history.ShiftsDate}},
	{"disk errors", []history.Effect{history.BreaksDisk}},
	{"new members", []history.Effect{history.Removes, history.Replaces}},
	{"full store", []history.Effect{history.Fills}},
}

// ownKinds are those of faults that strike in a rare step of the store. Other crashes hardly ever meet the code that these do.
var ownKinds = map[string]string{"kill-defrag": "crash in a defragmentation", "kill-compact": "crash in a compaction"}

// needs returns what may have caused a symptom. An answer can seem wrong only because of what happened after it, so if nothing before the
// symptom can have caused it, later faults count, too.
func (o observation) needs() []string {
	if needs := o.needsUntil(o.at); len(needs) > 0 && !o.later {
		return needs
	}
	return o.needsUntil(atTheEnd)
}

// needsUntil returns the kinds of the faults that struck until some time, a snapshot that a member got, and the operations that are usually off.
func (o observation) needsUntil(at time.Duration) (needs []string) {
	for _, f := range o.history.Faults {
		if len(f.Nodes) > 0 && f.Start <= at {
			needs = append(needs, kindsOf(f)...)
		}
	}
	if slices.ContainsFunc(o.history.Evidence, func(e history.Evidence) bool { return e.Received > 0 }) { // many kinds of faults lead to that
		needs = append(needs, "snapshot")
	}
	load := o.result.Scenario.Load
	needs = append(needs, workloads.Unusual(load.Workloads, load.Mix)...)
	return slices.Compact(slices.Sorted(slices.Values(needs)))
}

// rare reports whether a need is a fault in a rare step of the store, or an unusual operation.
func rare(need string) bool {
	return slices.Contains(slices.Collect(maps.Values(ownKinds)), need) || slices.ContainsFunc(workloads.All, func(w workloads.Workload) bool {
		usual, has := w.Params.Mix[need]
		return has && usual == 0
	})
}

func kindsOf(f history.Fault) (all []string) {
	if own, has := ownKinds[f.Name]; has {
		return []string{own}
	}
	for _, kind := range kinds {
		if f.Does(kind.effects...) {
			all = append(all, kind.name)
		}
	}
	if all == nil && f.Does(history.Slows) { // many faults do that, too
		return []string{"slowness"}
	}
	return all
}

// past returns the space without the operations that show findings all by themselves. Their violations would hide those of other bugs.
func (sp *Space) past(findings []*Finding) *Space {
	var known []string
	for _, f := range findings {
		if f.Shrunk && len(f.Needs) == 1 {
			known = append(known, f.Needs[0])
		}
	}
	rest := *sp
	rest.Workloads = slices.Clone(sp.Workloads)
	for i := range rest.Workloads {
		mix := &rest.Workloads[i].Params.Mix
		left := maps.Clone(*mix)
		if maps.DeleteFunc(left, func(operation string, usual int) bool { return usual == 0 && slices.Contains(known, operation) }); len(left) > 0 {
			*mix = left
		}
	}
	return &rest
}
