package generate

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Activity is something that members do now and then, and that the hunt interrupts at one file operation after the other.
type Activity struct {
	File       string `json:"file"`       // the file at which the count of its operations begins; see nemesis.OnCall
	Operations int    `json:"operations"` // how many of its file operations are to be interrupted
	Runs       int    `json:"runs"`       // the number of runs in which it happened by itself
	Strikes    int    `json:"strikes"`    // the number of runs that tried to interrupt it
	// PowerCuts says that a run with it has been checked for a power cut at every moment.
	PowerCuts bool `json:"power_cuts,omitempty"`

	example *example // nil = it hasn't happened since the hunt was started or continued
}

func (a *Activity) broken() bool { return a == nil || a.Strikes < 0 }

// example is a run with an activity, as far as that is needed to repeat it.
type example struct {
	draft // with the faults that began before the activity, aimed at the members that they hit
	node  history.NodeID
	at    time.Duration // after the start of the load
	took  time.Duration
	own   int      // operations on the file that the activity has created
	rare  []string // functions that it has entered, and that few runs do
}

// The activities that don't begin with a file of their own.
const (
	starting  = "a start"
	afterCode = "rare code after " // and the name of a fault
)

const (
	rareOneIn     = 20 // at most one of so many runs enters a function that is rare enough for strikes
	maxActivities = 64
	// The numbers of operations that are struck: at most, in a start, and after a fault that led to rare code.
	maxOperations, operationsOfStart, operationsAfterFault = 48, 24, 16
)

// noteActivities records the activities of a run that has passed. rare are the functions that it has entered, and that few runs do.
func (g *traps) noteActivities(r *Run, rare []string) {
	sum, seen := r.Summary, map[string]bool{}
	note := func(name string, a harness.FileActivity) {
		node, at := a.Node, a.At
		taken := slices.ContainsFunc(sum.Faults, func(f summary.Fault) bool { return f.Start <= at && at <= f.End && needsAlone(f, node) })
		underLoad := sum.Meta.LoadStart < at && at < sum.Meta.LoadEnd
		if underLoad && !taken && !seen[name] {
			seen[name] = true
			at -= sum.Meta.LoadStart
			g.state.noteActivity(name, a.File, a.Operations, &example{upTo(r, at), node, at, r.Took, a.Own, rare})
		}
	}
	var found []harness.FileActivity
	if jsonfile.Read(r.file(harness.ActivitiesFile), &found) == nil {
		for _, a := range found {
			note(a.File, a)
			if noted := g.state.Activities[a.File]; noted != nil && r.Scenario.Checker.PowerCuts {
				noted.PowerCuts = true
			}
		}
	}
	leading := g.origins.add(rare, sum.Faults)
	for _, f := range sum.Faults {
		switch {
		case !f.TookEffect || len(f.Nodes) == 0 || !slices.Contains(sum.Meta.Nodes, f.Nodes[0]):
		case f.Does(history.Kills) && !f.Does(history.Replaces):
			note(starting, harness.FileActivity{Node: f.Nodes[0], At: f.Heal, Operations: operationsOfStart})
		case slices.Contains(leading, f.Name):
			note(afterCode+f.Name, harness.FileActivity{File: "*", Node: f.Nodes[0], At: f.Start, Operations: operationsAfterFault})
		}
	}
}

// origins says for each rare function what the runs that entered it had in common. Most rare functions belong to a workload or a
// setting, and have nothing to do with the faults of their runs.
type origins map[string]origin

type origin struct {
	runs   int
	faults []string // that all of them had
}

// add takes the rare functions and the faults of a run, and returns the names of the faults that seem to lead to one of the functions.
func (all origins) add(rare []string, faults []summary.Fault) (leading []string) {
	const enoughRuns = 3
	for _, function := range rare {
		before := all[function]
		now := origin{runs: before.runs + 1}
		for _, f := range faults {
			if f.TookEffect && (before.runs == 0 || slices.Contains(before.faults, f.Name)) {
				now.faults = append(now.faults, f.Name)
			}
		}
		all[function] = now
		if now.runs >= enoughRuns {
			leading = union(leading, now.faults)
		}
	}
	return leading
}

// needsAlone reports whether a strike at a member would spoil a fault. One that makes a new cluster must decide when members start. One that
// suspends a process must find it alive to resume it, and one that fills the store needs the member's answer.
func needsAlone(f summary.Fault, node history.NodeID) bool {
	step := nemesis.Step{Fault: f.Name, Shape: f.Shape}
	suspends := nemesis.Schedule{step}.Needs(nemesis.Processes) && !f.Does(history.Kills, history.Removes)
	return step.Rebuilds() || (suspends || f.Does(history.Fills)) && slices.Contains(f.Nodes, node)
}

func (s *State) noteActivity(name, file string, operations int, e *example) {
	if s.Activities == nil {
		s.Activities = map[string]*Activity{}
	}
	a := s.Activities[name]
	if a == nil && len(s.Activities) >= maxActivities {
		return
	}
	a = cmp.Or(a, &Activity{File: file})
	s.Activities[name], a.Runs, a.Operations = a, a.Runs+1, max(a.Operations, min(operations, maxOperations))
	if a.example == nil || e.replaces(a.example) {
		a.example = e
	}
}

// replaces reports whether an example takes the place of an older one. New ones bring other loads and settings, but a slow one would make
// every strike slow.
func (e *example) replaces(old *example) bool {
	return e.took < old.took || e.took <= min(old.took*3/2, quickExample)
}

// quickExample is how long a run may take to replace a quicker example.
const quickExample = 3 * time.Second

// upTo returns a run with the steps that began up to some time after the start of its load.
func upTo(r *Run, at time.Duration) draft {
	s := draft{Scenario: *r.Scenario}
	for _, f := range r.Summary.Faults {
		step := stepOf(r, &f)
		named := step
		if len(f.Nodes) == 1 && !step.Does(history.MovesLeader) {
			named.Target = nemesis.Target(f.Nodes[0])
		}
		if !f.TookEffect || f.Start-r.Summary.Meta.LoadStart > at || step.Trapped() {
			continue
		}
		added := s.add(named)
		if !added {
			s.add(step)
		}
	}
	return s
}

// dropExamples ends the strikes that repeat the run with some seed, because one of them has only shown what the hunt already had. The others
// have the same load and settings, and would mostly do the same. Their activities go on with the next run that has them.
func (s *State) dropExamples(seed uint64) {
	for _, a := range s.Activities {
		if a.example != nil && a.example.Seed == seed {
			a.example = nil
		}
	}
}

// nextActivity returns the activity to strike next, or nil. The fewer runs have one, the more of its operations are struck.
func (s *State) nextActivity(runs int) (next *Activity) {
	// The lowest turn is next. The constant limits the advantage of rarity: an activity that hardly any run has gets six times the strikes
	// of one that all runs have.
	turn := func(a *Activity) float64 {
		struckShare := float64(a.Strikes+1) / float64(max(a.Operations, operationsAfterFault))
		shareOfRuns := float64(a.Runs) / float64(runs+1)
		return struckShare * (.2 + shareOfRuns)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Activities)) {
		if a := s.Activities[name]; a.example != nil && (next == nil || turn(a) < turn(next)) {
			next = a
		}
	}
	return next
}
