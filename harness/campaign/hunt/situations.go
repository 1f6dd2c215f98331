package hunt

import (
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// recovering is for how long after a fault its members count as recovering from it.
const recovering = time.Second

// situationsOf names what a run has reached: its workloads, the faults that took effect, and the circumstances in which they did.
func situationsOf(r campaign.Result) (reached []string) {
	loads := r.Scenario.Load.Workloads
	for _, name := range loads {
		reached = append(reached, "workload "+name)
	}
	faults := slices.DeleteFunc(slices.Clone(r.Summary.Faults), func(f summary.Fault) bool { return !f.TookEffect })
	for _, f := range faults {
		reached = append(reached, f.Name, strings.TrimSpace(f.Name+" "+f.Shape))
		if step, err := nemesis.ParseStep(f.Step); err == nil && step.On != "" && !f.Unprompted {
			reached = append(reached, f.Name+" on "+step.On, anyFaultOn+step.On)
		}
		for _, name := range loads {
			reached = append(reached, f.Name+" with "+name)
		}
		for _, before := range faults {
			switch {
			case before.Start >= f.Start:
			case f.Start < before.Heal:
				reached = append(reached, f.Name+" during "+before.Name)
			case f.Start < before.End+recovering && inCommon(f.Nodes, before.Nodes) > 0:
				reached = append(reached, f.Name+" after "+before.Name)
			}
		}
	}
	return reached
}

const anyFaultOn = "a fault on "

func (s *State) reach(situations []string) {
	s.Situations = slices.Compact(slices.Sorted(slices.Values(append(s.Situations, situations...))))
}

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
		for _, event := range sp.events(sp.Nodes).all() {
			missing = append(missing, anyFaultOn+event)
		}
	}
	return slices.DeleteFunc(missing, func(name string) bool { return slices.Contains(reached, name) })
}
