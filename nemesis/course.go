package nemesis

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// Ask sends a request of a script to a member: a write of a new value, or a read of the last one. It reports whether it succeeded.
type Ask func(ctx context.Context, node history.NodeID, write bool) bool

// script is a fault that isn't in All, because it does nothing by itself: the scenario says what it does.
var script = Fault{
	Name:   "script",
	Doc:    "Execute the scenario's script.",
	Levers: []Lever{Processes, Links, Messages}, Least: 2, Target: at("leader"),
	Phrases: map[string]string{"": "a scripted sequence of faults"},
	Effects: does(history.Slows, history.CutsLinks, history.Freezes, history.Kills, history.Crashes),
	Inject: func(ctx context.Context, _ *cluster.Cluster, hit Hit) (Heal, error) {
		return hit.course.begin(ctx), nil
	},
	Verify: func(_ context.Context, _ *cluster.Cluster, hit Hit) (string, bool) { return hit.course.progress() },
}

// readTimeout is how long a script's read waits for its answer, also after the script.
const readTimeout = 5 * time.Second

// course is one performance of a script. Messages move it forward as they arrive, so that a link can be held right behind a message.
// What takes longer runs in a goroutine, and messages wait in a queue meanwhile.
type course struct {
	script Script
	c      *cluster.Cluster
	ask    Ask
	work   chan *instruction
	reads  sync.WaitGroup

	mu      sync.Mutex
	at      int // the next instruction
	busy    bool
	err     error
	queue   []arrival
	last    arrival // that matched
	members map[string]history.NodeID
	values  map[string]string
	terms   map[string]uint64
	held    map[link][]arrival // messages behind each link that the script holds
	limits  map[link]int64     // the last chunk that may pass it
	stopped map[history.NodeID]string
	notes   []string
}

// arrival is a message at a link.
type arrival struct {
	message *history.Message
	chunk   int64
}

func newCourse(s Script, c *cluster.Cluster, ask Ask, hit Hit) *course {
	x := &course{script: s, c: c, ask: ask, work: make(chan *instruction, 1), members: map[string]history.NodeID{"L": hit.Leader}, values: map[string]string{},
		terms: map[string]uint64{}, held: map[link][]arrival{}, limits: map[link]int64{}, stopped: map[history.NodeID]string{}}
	for i, id := range others(c.Nodes, []history.NodeID{hit.Leader}) {
		x.members[fmt.Sprintf("F%d", i+1)] = id
	}
	return x
}

// begin starts the script, and returns how to end it and undo what is left of it.
func (x *course) begin(ctx context.Context) Heal {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	unwatch := x.c.Messages.Watch(x.see)
	var running sync.WaitGroup
	running.Go(func() { x.run(ctx) })
	return func(ctx context.Context) error {
		cancel()
		unwatch()
		running.Wait()
		err := x.undo(ctx)
		x.reads.Wait() // their answers may only come now
		return err
	}
}

// run carries out what takes time, until ctx ends.
func (x *course) run(ctx context.Context) {
	x.mu.Lock()
	x.advance()
	x.mu.Unlock()
	for {
		select {
		case <-ctx.Done():
			return
		case in := <-x.work:
			err := x.do(ctx, in)
			x.mu.Lock()
			if x.busy, x.err = false, err; err == nil {
				x.at++
				x.advance()
			}
			x.mu.Unlock()
		}
	}
}

// see takes the next message. No message is dropped.
func (x *course) see(m *history.Message, chunk int64) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	a := arrival{m, chunk}
	if l := (link{m.From, m.To}); x.held[l] != nil {
		x.held[l] = append(x.held[l], a)
	}
	if x.at < len(x.script) && x.err == nil {
		x.queue = append(x.queue, a)
		x.advance()
	}
	return false
}

// advance carries out what doesn't take time.
func (x *course) advance() {
	for !x.busy && x.err == nil && x.at < len(x.script) {
		switch in := &x.script[x.at]; in.verb {
		case onMessage:
			if !x.meet(in) {
				return
			}
		case hold, release:
			if x.err = x.control(in); x.err != nil {
				return
			}
		default:
			x.busy = true
			x.work <- in
			return
		}
		x.at++
	}
}

// meet looks for the message that an instruction waits for.
func (x *course) meet(in *instruction) bool {
	for i, a := range x.queue {
		if x.matches(in.on, a.message) {
			x.last, x.queue = a, x.queue[i+1:]
			x.notes = append(x.notes, fmt.Sprintf("%s %s to %s", a.message.Type, a.message.From, a.message.To))
			return true
		}
	}
	x.queue = nil
	return false
}

// matches compares a message with a pattern, and gives values to new names if all of it matches.
func (x *course) matches(p *pattern, m *history.Message) bool {
	if !slices.Contains(p.types, m.Type) || p.above > 0 && m.Commit <= p.above || !x.is(p.from, m.From) || !x.is(p.to, m.To) {
		return false
	}
	value, known := x.values[p.context.name]
	switch {
	case p.context.name == "":
	case m.Context == "", known && (p.context.op == "=") != (value == m.Context):
		return false
	}
	term, decided := x.terms[p.term.name]
	switch {
	case p.term.name == "" || !decided:
	case p.term.op == "=" && m.Term != term, p.term.op == "!=" && m.Term == term, p.term.op == ">" && m.Term <= term:
		return false
	}
	if p.context.name != "" && !known {
		x.values[p.context.name] = m.Context
	}
	if p.term.name != "" && !decided {
		x.terms[p.term.name] = m.Term
	}
	x.bind(p.from, m.From)
	x.bind(p.to, m.To)
	return true
}

func (x *course) is(name string, id history.NodeID) bool {
	known, ok := x.members[name]
	return name == "*" || !ok || known == id
}

func (x *course) bind(name string, id history.NodeID) {
	if name != "*" {
		x.members[name] = id
	}
}

// control holds or releases a link.
func (x *course) control(in *instruction) error {
	l := link{x.members[in.link[0]], x.members[in.link[1]]}
	if l.from == l.to || l.from == "" || l.to == "" {
		return fmt.Errorf("%s: there is no link %s to %s", in.text, l.from, l.to)
	}
	limit := int64(math.MaxInt64)
	switch {
	case in.verb == hold && x.last.message != nil && l == (link{x.last.message.From, x.last.message.To}):
		limit = x.last.chunk
	case in.verb == hold:
		limit = x.c.Messages.Arrived(l.from, l.to)
	case in.on != nil:
		i := slices.IndexFunc(x.held[l], func(a arrival) bool { return a.chunk > x.limits[l] && x.matches(in.on, a.message) })
		if i < 0 {
			return fmt.Errorf("%s: no such message is held", in.text)
		}
		limit = x.held[l][i].chunk
	}
	if x.held[l] == nil {
		x.held[l] = []arrival{}
	}
	x.limits[l] = limit
	return x.c.Messages.Hold(l.from, l.to, limit)
}

// do carries out what takes time.
func (x *course) do(ctx context.Context, in *instruction) error {
	x.mu.Lock()
	node := x.members[in.node]
	x.mu.Unlock()
	if in.node != "" && node == "" {
		return fmt.Errorf("%s: the cluster has no such member", in.text)
	}
	var err error
	switch in.verb {
	case write:
		if sleep.Until(ctx, verifyEvery, func() bool { return x.ask(ctx, node, true) }) != nil {
			return fmt.Errorf("%s: no write was acknowledged", in.text)
		}
	case read:
		x.reads.Go(func() {
			ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), readTimeout)
			defer cancel()
			x.ask(ctx, node, false)
		})
	case compacts, defrags:
		if x.c.Admin == nil {
			return fmt.Errorf("%s: this cluster doesn't support admin requests", in.text)
		}
		x.reads.Go(func() { x.administer(context.WithoutCancel(ctx), in.verb, node) })
	case answer:
		answered := make(chan struct{})
		go func() {
			x.reads.Wait()
			close(answered)
		}()
		select {
		case <-answered:
		case <-time.After(in.time):
		case <-ctx.Done():
		}
	case wait:
		err = sleep.For(ctx, in.time)
	default:
		err = x.process(ctx, in.verb, node)
	}
	return err
}

// administer starts a compaction or a defragmentation. It may fail, because the script can stop the member in the middle of it.
func (x *course) administer(ctx context.Context, verb string, node history.NodeID) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	var err error
	if verb == compacts {
		_, err = compactNow(ctx, x.c, Hit{Nodes: []history.NodeID{node}})
	} else {
		err = x.c.Admin.Defragment(ctx, node)
	}
	done := "is done"
	if err != nil {
		done = "didn't finish"
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.notes = append(x.notes, fmt.Sprintf("%s of %s %s", verb, node, done))
}

// process stops or starts a member.
func (x *course) process(ctx context.Context, verb string, node history.NodeID) error {
	p := x.c.Process
	x.mu.Lock()
	x.stopped[node] = verb
	x.mu.Unlock()
	return doing(verb, node, map[string]func(context.Context, history.NodeID) error{
		"pause": p.Pause, "resume": p.Resume, "kill": p.Kill, "start": p.Start,
	}[verb](ctx, node))
}

// undo opens the links and starts the members that the script has left held or stopped.
func (x *course) undo(ctx context.Context) error {
	x.mu.Lock()
	limits, stopped := maps.Clone(x.limits), maps.Clone(x.stopped)
	x.mu.Unlock() // messages go on meanwhile
	var errs []error
	for node, verb := range stopped {
		switch verb {
		case "pause":
			errs = append(errs, doing("resume", node, x.c.Process.Resume(ctx, node)))
		case "kill":
			errs = append(errs, doing("start", node, x.c.Process.Start(ctx, node)))
		}
	}
	for l := range limits {
		errs = append(errs, x.c.Network.Mend(l.from, l.to))
	}
	return errors.Join(errs...)
}

// progress says how far the script has come, and whether it is complete.
func (x *course) progress() (string, bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	seen := strings.Join(x.notes, ", ")
	switch {
	case x.err != nil:
		return fmt.Sprintf("line %d failed: %v; messages: %s", x.script[x.at].line, x.err, seen), false
	case x.at < len(x.script):
		return fmt.Sprintf("waiting at line %d, %q; messages: %s", x.script[x.at].line, x.script[x.at].text, seen), false
	}
	return fmt.Sprintf("all %d instructions were executed; messages: %s", len(x.script), seen), true
}
