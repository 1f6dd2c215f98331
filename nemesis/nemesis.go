package nemesis

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/machine/rejoin"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// All lists the faults, in the order in which they are shown.
var All = []Fault{
	kill, stop, restart, rollingRestart, crashLoop, pause, duty,
	partition, clients, delay, greyLeader,
	reset, holdConnection, bandwidth, slowReaders, lose, packets,
	moveLeader, defrag, compact, killDefrag, killCompact, upgrade, downgrade, replaceMember, removeMember, lostQuorum, restore, quota,
	powerLoss, deadMachine, brokenDisk,
	clock, date, damage, limit,
}

// Heal ends a fault. It gets a context that isn't canceled when the run ends.
type Heal func(context.Context) error

// Fault is a way to break a cluster. Only Name and Inject are required. Without Verify, nothing proves the fault's effect, so a run
// with it is unknown.
type Fault struct {
	Name, Doc string
	Proof     string   // how Verify proves the effect, for the documentation
	Limits    string   // how the fault differs from the real thing
	Levers    []Lever  // what it needs of the cluster; faults with a common lever can't hit the same nodes at the same time
	Shapes    []string // variants; the first is the default
	// Effects lists what the fault does to the nodes that it hits, for each shape. Checkers and reports use these, not the
	// fault's name.
	Effects func(shape string) []history.Effect
	// Phrases name the fault in a sentence, by shape; "" is for all others. Without one, its effects name it.
	Phrases map[string]string
	// Target returns the default target for a shape; nil = one member.
	Target func(shape string) Target
	// amounts are the numbers that the user may choose. They are a part of the shape.
	amounts amounts
	// draws are the targets and shapes of random schedules; none = the default target and shape.
	draws []choice
	// heals is the usual time until the fault is healed, if that takes long. Random schedules wait for it.
	heals time.Duration
	// Least is the minimum number of nodes.
	Least int
	// Can returns a further reason why the fault isn't possible on a cluster that has enough nodes and all levers.
	Can func(*cluster.Cluster) error
	// CanHere returns why no run in real time on this machine can have the fault; nil = any can.
	CanHere func() error
	// NotSimulated says why the fault can't run in simulated time; "" = it can.
	NotSimulated string
	// Requests are those that a store of a target file must support for the fault, such as cluster.AskTransfer.
	Requests []string
	// Hunts says how hunts may use the fault.
	Hunts HuntUse
	// inStorms says that the fault can be a step of a storm, with one of the stormShapes; none = with any shape.
	inStorms    bool
	stormShapes []string
	// whileForming says that the fault can strike before the cluster has formed.
	whileForming bool
	// Inject starts the fault and returns how to end it. After a partial failure it returns both Heal and the error.
	Inject func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error)
	// Patience is how long Inject may take; 0 = 20 s.
	Patience time.Duration
	// Verify checks whether the fault has an effect, and returns what it saw. It is called again until ok is true or
	// the fault ends.
	Verify func(ctx context.Context, c *cluster.Cluster, hit Hit) (evidence string, ok bool)
	// Silences reports whether the targets can't answer from the injection of a shape until its healing. If one answers anyway, the
	// fault had no effect, whatever Verify has seen. nil = they may answer.
	Silences func(shape string) bool
	// cumulative says that the evidence is a running count, so Verify is called once more at the end of the fault.
	cumulative bool
}

// HuntUse says how hunts may use a fault. The zero value lets them draw it like any other.
type HuntUse struct {
	// Never says that even a correct store may not survive the fault, or that it adds nothing to those that hunts have.
	Never bool
	// Restarts says that it starts its targets again and again, so no other fault may need a process at the same time.
	Restarts bool
	// Recent says that hunts of earlier releases lack it. They can be continued all the same.
	Recent bool
	// ExtraShape is one that hunts sometimes choose, although random schedules never do; "" = there is none.
	ExtraShape string
}

// Lever is a part of a cluster that faults control.
type Lever string

// The levers correspond to fields of cluster.Cluster. The network has two, because cutting links between members doesn't
// affect links to clients.
const (
	Processes   Lever = capability.Processes
	Links       Lever = capability.Links
	Edges       Lever = capability.Edges
	Messages    Lever = capability.Messages
	Connections Lever = capability.Connections
	Packets     Lever = capability.Packets
	Admin       Lever = capability.Admin
	Releases    Lever = capability.Releases
	Disks       Lever = capability.Disks
	Clocks      Lever = capability.Clocks
	Files       Lever = capability.Files
	Upkeep      Lever = capability.Upkeep
	Snapshots   Lever = capability.Snapshots
	Limits      Lever = capability.Limits
)

// Hit is what a fault hits: its target, resolved to nodes.
type Hit struct {
	Nodes   []history.NodeID
	Others  []history.NodeID
	Leader  history.NodeID   // when the step started; "" = no leader
	Effects []history.Effect // what the fault does to the nodes
	Shape   string
	Seed    uint64 // for other random choices of the fault
	// KeepsLoad is that of the step.
	KeepsLoad bool
	// Count is a number that Inject leaves for Verify, such as how often the fault has done something.
	Count  *atomic.Int64
	file   string         // the end of the name of the file that the step waits for; "" = none
	caught *levers.Caught // the file operation at which the fault strikes; nil = none
	course *course        // of a script; nil = another fault
	beside bool           // routine work beside other faults
	listed bool           // the step names its nodes
	storm  bool           // the step is part of a storm
	prompt bool           // the step's event has just happened, so the fault must not wait for a moment of its own
	drops  bool           // cut links don't deliver what they have held when they are mended
	notes  *notes
	// beganDown says that the fault only affects links, and that a target wasn't running when it began.
	beganDown bool
	// addressee gets the request of a storm step; "" = the step has none.
	addressee history.NodeID
	// healthy returns how long no other fault has been active; nil = that isn't tracked.
	healthy func() time.Duration
	struck  func() // is called after Inject; nil = nobody waits for that
	// serves sends a write through a node, and reports whether it was acknowledged; nil = not possible.
	serves func(context.Context, history.NodeID) bool
	// now and drain are Deps.Now and Deps.Drain.
	now   func() time.Duration
	drain func(history.NodeID) (resume func())
}

// notes is what happened in the course of a fault, for its record.
type notes struct {
	mu    sync.Mutex
	lines []string
	// revived is set by the Heal of a fault; see history.Fault.
	revived           bool
	heldBack          bool
	tookEffect        bool // although only the healing has shown that
	killed, restarted []history.NodeID
	wiped, abandoned  []history.NodeID
	crashedInStop     []history.NodeID
	link              []history.NodeID // see history.Fault
	downtimes         []history.Downtime
	release           string
	switches          []history.Switch
	joined            map[history.NodeID]rejoin.Join
	held              func() int64 // returns the bytes in the connection that the fault holds
}

// say adds a note.
func (h Hit) say(format string, args ...any) {
	h.notes.mu.Lock()
	defer h.notes.mu.Unlock()
	h.notes.lines = append(h.notes.lines, fmt.Sprintf(format, args...))
}

// add puts a node into one of the lists.
func (n *notes) add(list *[]history.NodeID, node history.NodeID) {
	n.mu.Lock()
	defer n.mu.Unlock()
	*list = append(*list, node)
	slices.Sort(*list)
}

// NoteHeldBack puts into the fault's record that its nodes get no load while it lasts.
func (h Hit) NoteHeldBack() {
	if h.notes != nil {
		h.notes.heldBack = true
	}
}

// Scripted reports whether the fault sends requests of its own, at the right moments. Others would disturb it.
func (h Hit) Scripted() bool { return h.course != nil }

// unlisted returns the steps that a schedule may have, but that All doesn't offer.
func unlisted() []Fault { return []Fault{script, userCommand, checkpoint, progressCheck, burst} }

// Find returns the fault with this name. One that a program has appended to All replaces an earlier one.
func Find(name string) (Fault, error) {
	for _, faults := range [][]Fault{All, unlisted()} {
		for i := range slices.Backward(faults) {
			if faults[i].Name == name {
				return faults[i], nil
			}
		}
	}
	return Fault{}, fmt.Errorf("unknown fault %q%s; allowed: %s", name, spelling.Meant(name, faultnames.WithAliases(Names())), strings.Join(Names(), ", "))
}

// Names lists the faults.
func Names() []string { return namesOf(func(Fault) bool { return true }) }

// namesOf lists the faults that fit.
func namesOf(fits func(Fault) bool) (names []string) {
	for _, f := range All {
		if fits(f) {
			names = append(names, f.Name)
		}
	}
	return names
}

// Needs reports whether the fault needs one of the levers.
func (f *Fault) Needs(any ...Lever) bool {
	return slices.ContainsFunc(f.Levers, func(l Lever) bool { return slices.Contains(any, l) })
}

// target returns the default target for a shape.
func (f *Fault) target(shape string) Target {
	if f.Target == nil {
		return "one"
	}
	return f.Target(shape)
}

// at returns a Target function that ignores the shape.
func at(t Target) func(string) Target { return func(string) Target { return t } }

// does returns an Effects function that ignores the shape.
func does(effects ...history.Effect) func(string) []history.Effect {
	return func(string) []history.Effect { return effects }
}

// everyShape is a Silences function.
func everyShape(string) bool { return true }

// possible returns the reason why a schedule can't have this fault on a cluster, or nil.
func (f *Fault) possible(c *cluster.Cluster) error {
	if f.Inject != nil && len(c.Nodes) < f.Least {
		return fmt.Errorf("needs at least %d nodes; this cluster has %d", f.Least, len(c.Nodes))
	}
	return f.ImpossibleOn(c)
}

// ImpossibleOn returns what a cluster lacks for the fault, or nil. It doesn't ask whether there are enough nodes.
func (f *Fault) ImpossibleOn(c *cluster.Cluster) error {
	if f.Inject == nil {
		return errors.New("fault has no Inject function")
	}
	has := map[Lever]bool{
		Processes: c.Process != nil, Links: c.Network != nil, Edges: c.Network != nil, Admin: c.Admin != nil, Disks: c.Disks != nil,
		Messages: c.Messages != nil, Connections: c.Connections != nil, Releases: c.Releases != nil, Clocks: c.Clock != nil,
		Files: c.Files != nil, Upkeep: c.Upkeep != nil, Snapshots: c.Snapshots != nil, Packets: c.Packets != nil, Limits: c.Limits != nil,
	}
	for _, l := range f.Levers {
		if l == Links && has[l] && c.Unlinked != "" {
			return errors.New("not possible on this cluster: " + c.Unlinked)
		}
		if !has[l] {
			return fmt.Errorf("not possible on this cluster: Whitewater can't control its %s", l)
		}
	}
	if f.Can == nil {
		return nil
	}
	return f.Can(c)
}

// others returns those of all nodes that aren't among some.
func others(all, some []history.NodeID) []history.NodeID {
	return slices.DeleteFunc(slices.Clone(all), func(n history.NodeID) bool { return slices.Contains(some, n) })
}

// ofAll joins what see returns for each node, and reports whether it was true for all of them.
func ofAll(nodes []history.NodeID, separator string, see func(history.NodeID) (string, bool)) (string, bool) {
	var seen []string
	all := true
	for _, n := range nodes {
		text, ok := see(n)
		seen, all = append(seen, text), all && ok
	}
	return strings.Join(seen, separator), all
}

func join[T ~string](names []T) string { return spelling.Join(names, ", ") }
