package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
)

// OnCall begins the event of a step that strikes just before one file operation of a member. "call:db.tmp.*+3" lets three operations pass,
// beginning with the next one on such a file. "call:+3" counts from the member's next start.
const OnCall = "call:"

// One of these may come before the file of such an event, as in "call:name:db+1".
const (
	AtNaming = "name:" // the count begins when a file gets or loses that name, and not at a write or a sync
	OnlyFile = "only:" // operations on other files don't count
)

// trapPatience is how long a step waits for its operation, in multiples of history.Tempo.
const trapPatience = 5

var callEvent = regexp.MustCompile(`^` + OnCall + `(.*)\+(\d{1,6})$`)

// CallEvent returns the event of a step that strikes at an operation.
func CallEvent(file string, after int) string { return fmt.Sprintf("%s%s+%d", OnCall, file, after) }

// Trapped reports whether the step strikes at a single file operation.
func (s Step) Trapped() bool { return strings.HasPrefix(s.On, OnCall) }

// Rebuilds reports whether the step makes a new cluster of the members, without removing them from the old one. A member that was started
// with its old data would then belong to a second cluster, so a step that strikes at a file operation must not interrupt this one.
func (s Step) Rebuilds() bool { return s.Does(history.Replaces) && !s.Does(history.Removes) }

func (s Step) trap() (t levers.Trap, ok bool) {
	parts := callEvent.FindStringSubmatch(s.On)
	if parts == nil || strings.ContainsFunc(s.On, breaksLine) {
		return t, false
	}
	if t.File, t.Naming = strings.CutPrefix(parts[1], AtNaming); !t.Naming {
		t.File, t.Only = strings.CutPrefix(parts[1], OnlyFile)
	}
	t.After, _ = strconv.Atoi(parts[2]) // these are a few digits
	return t, t.File != "" || parts[1] == ""
}

// TrapSteps are the faults that can strike at a single file operation, in the order in which hunts try them. Power losses come last,
// because the check of power cuts covers much of what they would show.
var TrapSteps = []Step{{Fault: "disk", Shape: oneError}, {Fault: "kill"}, {Fault: "disk", Shape: oneSlow}, {Fault: "power-loss", Shape: torn}, {Fault: "power-loss", Shape: "plain"}}

// checkTrap returns what is wrong with a step that waits for a single file operation.
func (s Step) checkTrap() error {
	if _, ok := s.trap(); !ok {
		return fmt.Errorf(`%q: expected the end of a file's name and a number of operations after %s, such as %[2]s.snap+3, or %[2]s+3 for a start`, s.On, OnCall)
	}
	s, _, _ = s.withDefaults() // the fault is known
	if !slices.Contains(TrapSteps, Step{Fault: s.Fault, Shape: s.Shape}) || s.Target.proxied() {
		return fmt.Errorf("%s: only members can be hit at a file operation, by kill, power-loss (plain or torn), or disk (%s or %s)", s.On, oneError, oneSlow)
	}
	return nil
}

// chooseAtCall chooses a step's nodes, and returns the first of them that reaches the step's file operation. That operation waits then.
func (r *run) chooseAtCall(ctx context.Context, rng *rand.Rand, step Step, f *history.Fault) (Hit, error) {
	if r.c.Traps == nil {
		return Hit{}, errNoTraps
	}
	hit, err := r.choose(ctx, rng, step, f)
	if err != nil {
		return Hit{}, err
	}
	waiting, cancel := context.WithTimeout(ctx, trapPatience*r.tempo)
	defer cancel()
	t, _ := step.trap() // the schedule has been checked
	node, caught, err := catchFirst(waiting, r.c, hit.Nodes, t)
	switch {
	case caught != nil:
		hit.Others = others(r.c.Nodes, []history.NodeID{node})
		hit.Nodes, hit.caught = []history.NodeID{node}, caught
		f.Evidence = append(f.Evidence, fmt.Sprintf("before %s could %s", node, caught.What))
		return hit, nil
	case waiting.Err() == nil:
		return Hit{}, err
	}
	return r.withoutEvent(ctx, hit, f, fmt.Errorf("%s didn't reach the event %s within %v", join(hit.Nodes), step.On, trapPatience*r.tempo))
}

var errNoTraps = errors.New("not possible on this cluster: Whitewater can't intercept individual file operations")

// catchFirst returns the first of some nodes that reaches an operation.
func catchFirst(ctx context.Context, c *cluster.Cluster, nodes []history.NodeID, t levers.Trap) (first history.NodeID, caught *levers.Caught, err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var mu sync.Mutex
	err = parallel.Try(nodes, func(n history.NodeID) error {
		its, err := c.Traps.Catch(ctx, n, t)
		mu.Lock()
		defer mu.Unlock()
		switch {
		case err != nil:
		case caught != nil:
			its.Release()
		default:
			first, caught = n, its
			cancel()
		}
		return doing("wait for a file operation of", n, err)
	})
	return first, caught, err
}

// breakOneCall has one operation of each target fail or wait: the one that the step has caught, or else one of the next few. mend heals an error.
func breakOneCall(ctx context.Context, c *cluster.Cluster, hit Hit, mend Heal) (Heal, error) {
	if c.Traps == nil {
		return nil, errNoTraps
	}
	const few = 4
	all := make([]*levers.Caught, len(hit.Nodes))
	err := parallel.Try(hit.Nodes, func(n history.NodeID) (err error) {
		caught := hit.caught
		if caught == nil {
			if _, caught, err = catchFirst(ctx, c, []history.NodeID{n}, levers.Trap{File: "*", After: int(hit.Seed % few)}); err != nil {
				return err
			}
			hit.say("before %s could %s", n, caught.What)
		}
		if all[slices.Index(hit.Nodes, n)] = caught; hit.Shape == oneSlow {
			caught.Pass()
		} else {
			caught.Fail()
		}
		return nil
	})
	if hit.Shape == oneError {
		return mend, err
	}
	return func(context.Context) error {
		for _, caught := range all {
			if caught != nil {
				caught.Release()
			}
		}
		return nil
	}, err
}
