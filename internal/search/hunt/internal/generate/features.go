package generate

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// recovering is for how long after a fault its members count as recovering from it.
const recovering = time.Second

const anyFaultOn = "a fault on "

// features returns those of a draft, each once. The generator of a candidate adds one of its own.
func (s *draft) features() []schedule.Feature {
	all, l := map[string]schedule.Feature{}, &s.Load
	adder := func(situation bool) func(float64, ...any) {
		return func(worth float64, name ...any) {
			f := schedule.Feature{Name: strings.TrimSpace(fmt.Sprintln(name...)), Worth: worth, Runs: 1, Situation: situation}
			all[f.Name] = f
		}
	}
	situation, other := adder(true), adder(false)
	other(16, s.Target.Nodes, "members")
	other(4, "power cuts", s.Checker.PowerCuts, "with the limits", s.Target.Variables)
	other(1, "about", int(math.Exp2(math.Round(math.Log2(1+s.work()/float64(s.Target.Nodes))))), "operations")
	for _, name := range l.Workloads {
		situation(1, "workload", name)
		other(1, "workload", name, "with races", s.Timing.Races)
	}
	for operation := range l.Mix {
		other(1, "operation", operation)
	}
	if s.Target.Nodes == 1 && len(l.Workloads) == 1 && s.work() > 1000 { // most wrong answers need a rare combination of requests
		other(4*float64(len(l.Mix)*len(l.Mix)), "many requests of", l.Workloads[0])
	}
	for _, step := range s.steps {
		if faultnames.IsProbe(step.Fault) {
			continue
		}
		situation(1, step.Fault, step.Shape)
		situation(1, step.Fault)
		if step.Storm { // hundreds of them overlap in every way
			continue
		}
		other(1, step.Fault, "with races", s.Timing.Races)
		if (nemesis.Schedule{step}).Needs(nemesis.Disks) {
			other(.5, step.Fault, "on the file system", s.Target.FileSystem)
		}
		if step.On != "" {
			situation(.4, anyFaultOn+step.On)
			situation(.1, step.Fault, "on", step.On)
		}
		for _, name := range l.Workloads {
			situation(.1, step.Fault, "with", name)
		}
		for _, before := range s.steps {
			switch end := before.At + before.For; {
			case before.At >= step.At:
			case step.At < end:
				situation(.1, step.Fault, "during", before.Fault)
			case step.At < end+recovering && (step.Target == before.Target || step.Target == "all" || before.Target == "all"):
				situation(.1, step.Fault, "after", before.Fault)
			}
		}
	}
	return slices.SortedFunc(maps.Values(all), func(a, b schedule.Feature) int { return strings.Compare(a.Name, b.Name) })
}

// stepOf returns the step that a fault of a run has carried out. A fault that had no effect is repeated later, without its event.
func stepOf(r *Run, f *summary.Fault) nemesis.Step {
	if planned := harness.ExactSchedule(r.Scenario); f.ID < len(planned) {
		return planned[f.ID]
	}
	at, length := f.Start-r.Summary.Meta.LoadStart, max(f.Heal-f.Active, time.Millisecond)
	return nemesis.Step{Fault: f.Name, Target: nemesis.Target(f.Target), Shape: f.Shape, At: at.Truncate(time.Millisecond), For: length.Truncate(time.Millisecond)}
}

// addSituations adds the situations of a run. Only faults that took effect count, with the times and members that they really had.
func (s *State) addSituations(r *Run) {
	ran := draft{Scenario: *r.Scenario}
	for _, f := range r.Summary.Faults {
		step := stepOf(r, &f)
		if step.At, step.For, step.Shape = f.Start, f.Heal-f.Start, f.Shape; len(f.Nodes) == 1 {
			step.Target = nemesis.Target(f.Nodes[0])
		}
		if f.Unprompted {
			step.On = ""
		}
		if f.TookEffect {
			ran.steps = append(ran.steps, step)
		}
	}
	var reached []string
	for _, f := range ran.features() {
		// A program has no workload, and only the simplest form of each fault.
		if f.Situation && (!r.isProgram() || slices.ContainsFunc(ran.steps, func(step nemesis.Step) bool { return step.Fault == f.Name })) {
			reached = append(reached, f.Name)
		}
	}
	for _, f := range r.Summary.Storm {
		if !faultnames.IsProbe(f.Name) {
			reached = append(reached, f.Name)
		}
	}
	s.Situations = union(s.Situations, reached)
}

// IsEvent reports whether a situation is a fault at some event, and not a kind of fault or a workload.
func IsEvent(situation string) bool { return strings.HasPrefix(situation, anyFaultOn) }

// unreached returns the workloads, faults, and events of the space that aren't among some situations.
func (sp *Space) unreached(reached []string) (missing []string) {
	for _, w := range sp.Workloads {
		missing = append(missing, "workload "+w.Name)
	}
	for _, f := range sp.Faults {
		if sp.Nodes == 0 || f.Least <= sp.Nodes {
			missing = append(missing, f.Name)
		}
	}
	if len(sp.Faults) > 0 {
		for _, event := range union(slices.Collect(maps.Values(sp.events(sp.Nodes)))...) {
			missing = append(missing, anyFaultOn+event)
		}
	}
	return slices.DeleteFunc(missing, func(name string) bool { return slices.Contains(reached, name) })
}
