// Package survey notes what members do apart from answering requests: which files they work on, and what they never release.
package survey

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/simulation/inventory"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/store"
)

// ActivitiesFile has a run's FileActivities. Only a simulated run with overtime has it, and only if its members have disks of their own anyway.
const ActivitiesFile = "activities.json"

// FileActivity is work of a member that begins by creating, renaming, or removing a file. A hunt interrupts such work at each of its steps.
type FileActivity struct {
	File string         `json:"file"` // that file, as nemesis.CallEvent takes it: "db.tmp.*", or "name:db"
	Node history.NodeID `json:"member"`
	At   time.Duration  `json:"at"` // on the run's clock
	// Operations is how many operations the member has made from then on, on any files, until the work was over.
	Operations int `json:"operations"`
	// Own is how many of them were on the file, if the work began by creating it.
	Own int `json:"own,omitempty"`

	created string        // the path of that file
	last    time.Duration // when a name was last changed
}

const (
	// activityTail is how long an activity goes on after its last change of a name. The syncs that make that change count come in this time.
	activityTail = 40 * time.Millisecond
	// mostActivities limits them, because a store may name its files at random.
	mostActivities = 32
)

// Activities collects the first activity for each pattern of names.
type Activities struct {
	mu    sync.Mutex
	found []FileActivity
	ready bool // the members have been set up
}

// WatchActivities has the members' disks report their operations, if the run is one that gets an ActivitiesFile. A cluster whose
// operations are recorded can't have faults that replace its files.
func WatchActivities(plan *plans.Plan, spec *cluster.Spec) *Activities {
	a, other := &Activities{}, spec.Written
	replaces := plan.Schedule.Needs(nemesis.Files, nemesis.Upkeep, nemesis.Releases)
	if hunting(plan) && (other != nil || spec.Disks && !replaces) {
		spec.Written = func(op writelog.Op) {
			a.add(op)
			if other != nil {
				other(op)
			}
		}
	}
	return a
}

// Collect starts collecting, and returns the function that stores the activities. A run is judged without them, so errors don't count.
func (a *Activities) Collect(run *store.Run) (done func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.ready = true
	return func() {
		a.mu.Lock()
		defer a.mu.Unlock()
		if data, err := json.Marshal(a.found); err == nil && len(a.found) > 0 {
			_ = run.Write(ActivitiesFile, append(data, '\n'))
		}
	}
}

func (a *Activities) add(op writelog.Op) {
	a.mu.Lock()
	defer a.mu.Unlock()
	naming := slices.Contains([]writelog.Kind{writelog.Create, writelog.Rename, writelog.Link, writelog.Unlink, writelog.Mkdir}, op.Kind)
	for i := range a.found {
		if going := &a.found[i]; going.Node == op.Node && op.At-going.last <= activityTail {
			going.Operations++
			if naming {
				going.last = op.At
			}
			if op.Path == going.created && !naming {
				going.Own++
			}
		}
	}
	if !a.ready || !naming {
		return
	}
	name := cmp.Or(op.To, op.Path) // a trap looks at the new name
	pattern, plain := patternOf(path.Base(name))
	begun := FileActivity{File: nemesis.AtNaming + pattern, Node: op.Node, At: op.At, Operations: 1, last: op.At}
	if op.Kind == writelog.Create { // otherwise, a file with that name may be written all the time
		begun.File, begun.Own, begun.created = pattern, 1, op.Path
	}
	if plain && len(a.found) < mostActivities && !slices.ContainsFunc(a.found, func(known FileActivity) bool { return known.File == begun.File }) {
		a.found = append(a.found, begun)
	}
}

// WriteObserved stores what a hunt learns from a run that is like its own. A run is judged without that, so errors don't count.
func WriteObserved(run *live.Run, leaks *LeakSearch) {
	if !hunting(&run.Plan) {
		return
	}
	var seen inventory.Observed
	if leaks != nil {
		seen.Timers = leaks.timers
	}
	if data, err := json.Marshal(seen); err == nil {
		_ = run.Folder.Write(inventory.ObservedFile, append(data, '\n'))
	}
}

// hunting reports whether a plan is like those of a simulated hunt.
func hunting(plan *plans.Plan) bool { return plans.ChoicesOf(plan).Simulated && plan.Overtime > 0 }
