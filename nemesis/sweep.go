package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// The shapes of sweeps. A sweep strikes once at each kind of file operation that a member makes, and restarts the member each time.
const (
	EachError = "each-error" // of the fault "disk"
	EachCall  = "each-call"  // of the fault "power-loss"
)

// Sweeps reports whether the step strikes at one file operation after the other.
func (s Step) Sweeps() bool { return s.Shape == EachError || s.Shape == EachCall }

// HoldsCalls reports whether the step stops file operations in a trap, of which each disk has only one.
func (s Step) HoldsCalls() bool { return s.Trapped() || s.Sweeps() }

// sweepAll begins a sweep of each target.
func sweepAll(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
	if c.Traps == nil {
		return nil, errNoTraps
	}
	return repeating(ctx, hit, restarting(c, hit), func(ctx context.Context) error {
		return parallel.Try(hit.Nodes, func(n history.NodeID) error {
			rng := rand.New(rand.NewPCG(hit.Seed, uint64(slices.Index(hit.Nodes, n))))
			return (&sweep{c: c, hit: hit, node: n, rng: rng, kinds: newCallKinds(rng.Uint64())}).run(ctx)
		})
	}), nil
}

// sweepBegun is the Verify of a sweep.
func sweepBegun(hit Hit) (string, bool) {
	if hit.Count.Load() == 0 {
		return "no file operation occurred", false
	}
	return "a fault was injected at the first file operation", true
}

// sweep is that of one member.
type sweep struct {
	c     *cluster.Cluster
	hit   Hit
	node  history.NodeID
	rng   *rand.Rand
	kinds *callKinds
}

// run strikes until the context ends. The fault's evidence names the last strikes, because a member that can't start again gets no more.
func (s *sweep) run(ctx context.Context) (err error) {
	const shown = 3
	var strikes []string
	for err == nil && ctx.Err() == nil {
		var caught *levers.Caught
		if caught, err = s.next(ctx, len(strikes) > 0); caught != nil {
			s.hit.Count.Add(1)
			how, failed := s.strike(ctx, caught)
			strikes, err = append(strikes, how), errors.Join(err, failed)
		}
	}
	if n := len(strikes); n > 0 {
		s.hit.say("injections at %s: %d, ending with %s", s.node, n, strings.Join(strikes[max(0, n-shown):], "; "))
	}
	return err
}

// next returns the member's next operation of a new kind, or nil if the context ends first. The trap is set while the member is down, so that
// it also sees the operations of the start.
func (s *sweep) next(ctx context.Context, restart bool) (*levers.Caught, error) {
	waiting, cancel := context.WithCancel(ctx)
	lived := make(chan error, 1)
	go func() { lived <- s.live(waiting, restart) }()
	clear(s.kinds.recent)
	clear(s.kinds.named)
	caught, err := s.c.Traps.Catch(ctx, s.node, levers.Trap{Choice: s.kinds})
	if cancel(); ctx.Err() != nil {
		err = nil
	}
	return caught, errors.Join(doing("wait for a file operation of", s.node, err), <-lived)
}

// live starts the member if necessary. If no new kind of operation comes for a while, it asks for a defragmentation, which has many.
func (s *sweep) live(ctx context.Context, restart bool) error {
	if restart && sleep.For(ctx, crashDown) == nil {
		if err := endProcess(ctx, "start", s.c.Process.Start)(s.node); err != nil {
			return err
		}
	}
	for s.c.Admin != nil && sleep.For(ctx, history.Tempo(s.c.ElectionTimeout)/2) == nil {
		asking, cancel := context.WithTimeout(ctx, routinePatience)
		_ = s.c.Admin.Defragment(asking, s.node) // it may be struck, and not every store has it
		cancel()
	}
	return nil
}

// strike ends the member at an operation, and says how. After an error, the member first gets time to build on what has failed.
func (s *sweep) strike(ctx context.Context, caught *levers.Caught) (string, error) {
	defer caught.Release()
	if s.hit.Shape == EachCall {
		how, err := s.crash(ctx)
		return fmt.Sprintf("%s before %q", how, caught.What), err
	}
	caught.Fail()
	living, cancel := context.WithTimeout(ctx, crashAlive>>s.rng.IntN(5)) // some damage takes time, and some is soon overwritten
	defer cancel()
	awaitEnds(living, s.c, Hit{Nodes: []history.NodeID{s.node}}, func(history.NodeID) bool { return true })
	how, err := s.crash(ctx)
	return fmt.Sprintf("an error in %q and %s", caught.What, how), err
}

// crash kills the member or cuts its power, and says which. What a kill leaves unsynced can be lost in a later power cut.
func (s *sweep) crash(ctx context.Context) (string, error) {
	way := s.rng.IntN(3)
	if way == 0 {
		return "a kill", endProcess(ctx, "kill", s.c.Process.Kill)(s.node)
	}
	return "a power cut", endProcess(ctx, "cut the power of", func(ctx context.Context, n history.NodeID) error {
		return s.c.Disks.CutPower(ctx, []history.NodeID{n}, cluster.PowerCut{Torn: way == 1, Seed: s.rng.Uint64()})
	})(s.node)
}

// callKinds chooses each kind of file operation once. Operations are of one kind if their files have the same pattern, and had the same two
// operations before. For a change of a name and the sync of a directory, the directory's last change counts instead.
// That tells most places in a store's code apart, without knowing the code.
type callKinds struct {
	rng    *rand.Rand
	recent map[string][2]string // the current process's last operations, by their paths
	named  map[string]string    // the pattern of its last change in each directory
	chosen map[callKind]bool
}

type callKind struct {
	operation, pattern string
	before             [2]string
}

func newCallKinds(seed uint64) *callKinds {
	return &callKinds{rand.New(rand.NewPCG(seed, 0)), map[string][2]string{}, map[string]string{}, map[callKind]bool{}}
}

// Chooses implements levers.Choice. It lets some operations of new kinds pass, so that seeds differ in the order of their strikes.
func (k *callKinds) Chooses(operation, path string) bool {
	kind := callKind{operation, levers.Pattern(filepath.Base(path)), k.recent[path]}
	k.recent[path] = [2]string{kind.before[1], operation}
	if dir := filepath.Dir(path); operation == "name" {
		kind.before, k.named[dir] = [2]string{k.named[dir]}, kind.pattern
	} else if last, isDirectory := k.named[path]; isDirectory {
		kind.before = [2]string{last}
	}
	if k.chosen[kind] || k.rng.IntN(4) == 0 {
		return false
	}
	k.chosen[kind] = true
	return true
}
