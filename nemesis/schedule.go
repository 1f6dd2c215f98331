package nemesis

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// Schedule is a list of faults, ordered by time.
type Schedule []Step

// String returns one line per step. ParseSchedule is its inverse.
func (s Schedule) String() string {
	var text strings.Builder
	for _, step := range s {
		text.WriteString(step.String() + "\n")
	}
	return text.String()
}

// ParseSchedule reads one step per line. It ignores empty lines and comments (#), sorts the steps, and checks them.
func ParseSchedule(text string) (Schedule, error) {
	var s Schedule
	var errs []error
	number := 0
	for line := range strings.Lines(text) {
		number++
		line, _, _ := strings.Cut(line, "#")
		if line = strings.TrimSpace(line); line == "" {
			continue
		}
		step, err := ParseStep(line)
		if err != nil {
			errs = append(errs, fmt.Errorf("line %d: %w", number, err))
			continue
		}
		s = append(s, step)
	}
	if err := errors.Join(errs...); err != nil {
		return nil, err
	}
	s = s.Sorted()
	return s, s.Check()
}

// Needs reports whether any fault needs one of the levers.
func (s Schedule) Needs(any ...Lever) bool {
	return slices.ContainsFunc(s, func(step Step) bool {
		f, err := Find(step.Fault)
		return err == nil && f.Needs(any...) || (step.Trapped() || step.AwaitsSave()) && slices.Contains(any, Disks)
	})
}

// Sorted returns the steps ordered by time.
func (s Schedule) Sorted() Schedule {
	s = slices.Clone(s)
	slices.SortStableFunc(s, func(a, b Step) int { return cmp.Compare(a.At, b.At) })
	return s
}

// Check returns an error for unknown words, steps in the wrong order, and faults that would interfere with each other, such
// as a kill of a paused node.
func (s Schedule) Check() error {
	var errs []error
	wrong := 0 // steps that leave wrong data
	for i, step := range s {
		if step.Shape == cluster.Value {
			wrong++
		}
		if wrong > 1 {
			errs = append(errs, fmt.Errorf("%s: an earlier step has permanently corrupted a value, and a majority must keep correct data", step))
		}
		if err := step.check(); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", step, err))
			continue
		}
		if i > 0 && s[i-1].At > step.At {
			errs = append(errs, fmt.Errorf("%s: steps must be in chronological order, but the previous step is %s", step, s[i-1]))
		}
		if i > 0 && s[i-1].Storm && !step.Storm {
			errs = append(errs, fmt.Errorf("%s: only storm steps may follow the storm step %s", step, s[i-1]))
			continue
		}
		for _, before := range s[:i] {
			if before.At+before.For <= step.At || before.Storm {
				continue
			}
			if why := clash(before, step); why != "" {
				errs = append(errs, fmt.Errorf("%q and %q overlap: %s", before, step, why))
			}
		}
	}
	return errors.Join(errs...)
}

// clash returns the reason why two steps can't overlap, or "".
func clash(a, b Step) string {
	if a.forms() != b.forms() { // their times have different beginnings
		return ""
	}
	if a.Storm != b.Storm {
		return "all other faults must be over before a storm begins"
	}
	a, fa, errA := a.withDefaults()
	b, fb, errB := b.withDefaults()
	if errA != nil || errB != nil || a.Target.proxied() != b.Target.proxied() {
		return ""
	}
	need := func(l Lever) bool { return fa.Needs(l) && fb.Needs(l) }
	switch {
	case !need(Upkeep) && !fa.Needs(Files) && !fb.Needs(Files) &&
		(a.awaitsChange() && fb.Name == removeMember.Name || b.awaitsChange() && fa.Name == removeMember.Name): // that is the change
	case a.Trapped() || b.Trapped(): // it is there to interrupt others
		if a.HoldsCalls() && b.HoldsCalls() {
			return "both wait for a file operation"
		}
		if a.Rebuilds() || b.Rebuilds() {
			return "one fault could restart a member that the other has discarded"
		}
	case fa.Needs(Files) || fb.Needs(Files):
		return "all other members are needed while one has damaged files"
	case need(Links):
		return "both change " + string(Links) + ", and healing one would heal the other"
	case need(Processes) && (overlap(a.Target, b.Target) || !a.Does(history.Kills, history.Freezes) && !(named(a.Target) && named(b.Target))):
		return "both may hit the process of the same node" // a node that is only slow counts as running, so a role may choose it
	case need(Clocks) && (overlap(a.Target, b.Target) || !named(a.Target) || !named(b.Target)):
		return "both may change " + string(Clocks) + " of the same node"
	case need(Edges) && (overlap(a.Target, b.Target) || !named(a.Target) || !named(b.Target)):
		return "both may change " + string(Edges) + " of the same node"
	}
	return ""
}

// named reports whether the target has names of nodes and not a role.
func named(t Target) bool { return nodeName.MatchString(string(t)) }

// overlap reports whether the second target may include a node that the first one hit. Roles are chosen among running
// nodes, which excludes it; a name refers to its node in any state.
func overlap(first, second Target) bool {
	whole := func(t Target) bool { return t == "all" || t == allProxies }
	shared := slices.ContainsFunc(first.names(), func(n history.NodeID) bool { return slices.Contains(second.names(), n) })
	return whole(first) || whole(second) || named(second) && (shared || !named(first))
}
