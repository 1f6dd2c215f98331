package trial

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
)

// Store is a cluster that has had no load yet.
type Store struct {
	Nodes     []history.NodeID
	Dial      leaders.Dial
	Addresses map[string]history.NodeID // see cluster.Way
	Supports  []string
	BuiltIn   *described.Clients // nil = a client program sends the requests
	// DialLoad opens a built-in client that uses the store at the load's level; nil = Dial does.
	DialLoad leaders.Dial
	Election time.Duration // 0 = not known
	Timeout  time.Duration // of a request of the load
	Slashes  bool          // the load's keys have them
	// DeletesAndSwaps says that the load has both deletes and compare-and-swaps.
	DeletesAndSwaps bool
	Waiting         func(what string)
	Serving         func() // is called when the store has served its first request; nil = not needed
	Running         bool   // Whitewater hasn't started the store
	Budget          *storebudget.Budget
	Reach           func(history.NodeID) (cluster.Way, error)
}

// Outcome is what a trial has found out.
type Outcome struct {
	Route    leaders.Route
	Revision int64 // of the store after the trial; 0 = its answers have none
	Warnings []string
	Notes    []string // see history.Meta
	// PresentKey has a value. It is only set if a read of an absent key looks like an error, so that only such a key shows that a member serves.
	PresentKey string
}

const (
	// usualKey is written by the trial. No workload has it.
	usualKey = "whitewater-revision"
	// plainKey takes its place for a built-in client, whose store may have any rules for keys.
	plainKey = "whitewater"
	value    = "trial.1"

	formPatience    = 30 * time.Second // for the first election
	spreadPatience  = 10 * time.Second // for an acknowledged write to become visible
	misfitPatience  = 5 * time.Second  // for answers that look like a wrong request
	refusalPatience = 3 * time.Second  // for a follower to learn of the leader, and to serve
	requestTimeout  = 2 * time.Second
	pause           = 100 * time.Millisecond
)

// Write returns a request that may also be sent before a trial, which doesn't mind finding its value.
func Write(builtIn bool) history.Request {
	if builtIn {
		return put(plainKey, value)
	}
	return put(usualKey, value)
}

// Run waits until a write is acknowledged, and reads it back at every member. Its requests aren't part of the history.
func Run(ctx context.Context, s Store) (Outcome, error) {
	t := &trial{Store: s, key: Write(s.BuiltIn != nil).Key}
	t.Route = leaders.Route{Nodes: s.Nodes, Addresses: s.Addresses}
	defer t.disconnect()
	if err := t.connect(ctx, s.Dial); err != nil {
		return Outcome{}, err
	}
	steps := []func(context.Context) error{t.awaitRead, t.awaitWrite, t.readEverywhere, t.writeEverywhere}
	switch ranges := s.supports(history.Range); { // they would show the key
	case s.BuiltIn != nil:
		t.api = s.BuiltIn.API
		steps = []func(context.Context) error{
			t.awaitWrite, t.readAbsent, t.readEverywhere, t.writeEverywhere, t.swap, t.delete, t.checkVersions, t.rehearse,
		}
		if s.Running {
			steps = slices.Insert(steps, 0, t.awaitResponse, t.findShards, t.checkCleanup)
		} else {
			steps = append(steps, t.findShards)
		}
	case ranges && s.supports(history.Delete):
		steps = append(steps, t.delete)
	case ranges:
		steps = []func(context.Context) error{t.awaitRead, t.readEverywhere}
	}
	for i, step := range steps {
		if err := step(ctx); err != nil {
			return Outcome{}, cmp.Or(ctx.Err(), err)
		}
		if i == 0 && s.Serving != nil {
			s.Serving()
		}
	}
	if t.Route.Owner != nil { // each member serves some keys, so none of them leads
		t.Route.Reads, t.Route.Writes, t.Route.OneWriter = true, true, false
	}
	if t.refusal != "" {
		t.Warnings = append(t.Warnings, t.refusal)
	}
	return t.Outcome, nil
}

// connect replaces the trial's clients.
func (t *trial) connect(ctx context.Context, dial leaders.Dial) error {
	t.disconnect()
	for _, node := range t.Nodes {
		client, err := dial(ctx, node)
		if err != nil {
			return err
		}
		t.clients[node] = client
	}
	return nil
}

func (t *trial) disconnect() {
	for _, node := range t.Nodes {
		if client := t.clients[node]; client != nil {
			client.Close()
		}
	}
	t.clients = map[history.NodeID]cluster.Client{}
}

func (s Store) supports(kind history.Kind) bool { return slices.Contains(s.Supports, kind.Function()) }

type trial struct {
	Store
	Outcome
	api          *described.API // nil = a client program sends the requests
	key, written string
	blind        bool           // a read of an absent key looks like an error
	moved        bool           // a member has redirected a request in the way of a Redis Cluster
	refusal      string         // the warning about the last member that didn't serve
	writer       history.NodeID // the member that acknowledged the first write
	clients      map[history.NodeID]cluster.Client
	told         time.Time // when Waiting was last called
}

// awaitRead keeps writes from being sent too early. One that took effect after the trial would shift the revisions.
func (t *trial) awaitRead(ctx context.Context) error {
	last, ok := t.repeat(ctx, t.Nodes, get(t.key), formPatience, answered)
	if t.Route.Leader = last.node; !ok {
		return t.failure("no member responded to a read", last, t.formation())
	}
	return nil
}

func (t *trial) awaitWrite(ctx context.Context) error {
	write, ok := t.repeat(ctx, t.leaderFirst(), put(t.key, value), formPatience, answered)
	if !ok {
		hint := t.change(described.Write, "")
		if !write.Misfit {
			hint += "; or " + t.formation()
		}
		return t.failure("no member acknowledged a write", write, hint)
	}
	t.Route.Leader, t.written, t.writer = write.node, value, write.answerer()
	read, ok := t.repeat(ctx, t.leaderFirst(), get(t.key), spreadPatience, has(value))
	if !ok {
		failure := t.failure(fmt.Sprintf("the write of %q was acknowledged, but no read returned it", value), read,
			t.change(described.Read, "read.value must be the path of the value in the response")+"; if it is, the store isn't saving writes")
		if t.api != nil {
			failure.Tail = append(write.lines(), failure.Tail...)
			failure.Hint += t.orRefusal("the first response")
		}
		return failure
	}
	t.learn(write, read)
	return nil
}

func (t *trial) readAbsent(ctx context.Context) error {
	const enough = 3 // errors that the target file lists, while the same member serves other reads
	never, errorsSeen := get(t.key+"absent"), 0
	last, ok := t.repeat(ctx, t.leaderFirst(), never, misfitPatience, func(a attempt) bool {
		if !answered(a) && a.Described && has(value)(t.send(ctx, a.node, get(t.key))) {
			errorsSeen++
		}
		return has("")(a) || errorsSeen == enough
	})
	if !ok {
		return t.failure("a key that was never written doesn't read as absent", last,
			t.change(described.Read, "read.absent must match the store's response in that case")+"; if errors get the same response, add it to the doubtful field")
	}
	if t.blind = !answered(last); t.blind {
		const warning = "a read of an absent key gets %q, which the target file lists as an error, so a lost key only appears as a failed read"
		t.Warnings = append(t.Warnings, fmt.Sprintf(warning, last.Answer))
	}
	t.learn(last)
	return nil
}

// readEverywhere finds the members that serve no reads, and those that are in another cluster.
func (t *trial) readEverywhere(ctx context.Context) error {
	for _, node := range t.Nodes {
		last := t.survey(ctx, node, get(t.key))
		if answered(last) && !has(t.written)(last) {
			last, _ = t.repeat(ctx, []history.NodeID{node}, get(t.key), spreadPatience, has(t.written))
		}
		if !answered(last) {
			t.Route.Reads, t.Route.Writes = true, true
		} else if !has(t.written)(last) {
			return t.failure(fmt.Sprintf("%s acknowledged a write that %s never got", t.Route.Leader, node), last, t.formation()+t.orRefusal("the response"))
		}
		t.learn(last)
	}
	return nil
}

// writeEverywhere finds the members that serve no writes, and refusals that a description takes for success.
func (t *trial) writeEverywhere(ctx context.Context) error {
	t.Route.OneWriter = len(t.Nodes) > 1
	for _, node := range t.leaderFirst()[1:] {
		key := t.key
		if t.api != nil {
			key += string(node)
		}
		write := t.survey(ctx, node, put(key, value))
		if answered(write) && write.answerer() != t.writer {
			t.Route.OneWriter = false
		}
		if !answered(write) {
			t.Route.Writes = true
		} else if _, ok := t.repeat(ctx, t.leaderFirst(), get(key), spreadPatience, has(value)); !ok {
			return t.failure(string(node)+" acknowledged a write that no read returned", write, "the store may lose writes"+t.orRefusal("the response"))
		}
		t.learn(write)
	}
	return nil
}

// survey asks a member until it serves, or until it is clear that it leaves that to the leader.
func (t *trial) survey(ctx context.Context, node history.NodeID, r history.Request) attempt {
	redirected := func(a attempt) bool { return leaders.Named(a.Error, t.Addresses, node) != "" }
	last, _ := t.repeat(ctx, []history.NodeID{node}, r, refusalPatience, func(a attempt) bool {
		return answered(a) || redirected(a) || t.Route.Writes
	})
	t.Route.Doubtful = t.Route.Doubtful || last.Outcome == history.Unknown
	switch {
	case answered(last), last.Described:
	case last.Outcome == history.Unknown && t.api != nil:
		t.refusal = fmt.Sprintf("%s responded with %q before the load, so clients look for the leader; "+
			"if such a request never takes effect, add that response to not-leader in the target file, and otherwise to doubtful", node, last.Error)
	case !redirected(last) && (t.api == nil || history.NoConnection(last.Error)):
		t.refusal = fmt.Sprintf("%s responded with %q before the load, so clients look for the leader", node, last.Error)
	}
	return last
}

// swap tries a compare-and-swap that must lose, and one that must win.
func (t *trial) swap(ctx context.Context) error {
	if !t.supports(history.CAS) {
		return nil
	}
	const other = "trial.2"
	hint := t.change(described.CAS, "cas.conflict must match the store's response when the key has a different value")
	r := history.Request{Kind: history.CAS, Key: t.key, Expect: "trial.0", Value: other}
	lost, ok := t.repeat(ctx, t.leaderFirst(), r, spreadPatience, answered)
	if !ok || lost.Succeeded {
		return t.failure("a compare-and-swap that expected a wrong value didn't fail", lost, hint)
	}
	r.Expect = value
	doubtful := false // an attempt may have won unseen
	last, ok := t.repeat(ctx, t.leaderFirst(), r, spreadPatience, func(a attempt) bool {
		doubtful = doubtful || a.Outcome == history.Unknown
		return answered(a) && (!a.Aborted || doubtful) // its read may have been stale
	})
	if ok = ok && (last.Succeeded || doubtful); ok {
		_, ok = t.repeat(ctx, t.leaderFirst(), get(t.key), spreadPatience, has(other))
	}
	if history.NotSent(last.Error) { // its read lacks the version, as the error says
		hint = t.change(described.CAS, "")
	}
	if !ok {
		return t.failure("a compare-and-swap that expected the right value didn't succeed", last, hint)
	}
	t.learn(lost, last)
	return nil
}

func (t *trial) delete(ctx context.Context) error {
	if !t.supports(history.Delete) {
		return nil
	}
	last, ok := t.repeat(ctx, t.leaderFirst(), history.Request{Kind: history.Delete, Key: t.key}, spreadPatience, answered)
	var read attempt
	if ok {
		read, ok = t.repeat(ctx, t.leaderFirst(), get(t.key), spreadPatience, t.shows(""))
	}
	if !ok {
		return t.failure("a delete didn't remove its key", last, t.change(described.Delete, ""))
	}
	t.learn(last, read)
	return nil
}
