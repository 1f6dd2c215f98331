package final

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
)

// modelStore has three healthy members, led by n1, which hold the keys a and b. Tests replace its functions to break it.
type modelStore struct {
	cluster.Process
	*reading
	editStatus func(*history.Status)
	respond    responder
	exited     []history.NodeID
	starts     int
}

type responder func(history.NodeID, history.Request) history.Result

func (r responder) dial(_ context.Context, node history.NodeID) (cluster.Client, error) {
	return answering(func(req history.Request) history.Result { return r(node, req) }), nil
}

var notLeader = history.Result{Outcome: history.Fail, Error: "not the leader"}

func readResult(key, value string) history.Result {
	return history.Result{Outcome: history.OK, KVs: []history.KV{{Key: key, Value: value}}}
}

func healthy(_ history.NodeID, r history.Request) history.Result { return readResult(r.Key, "new") }

// withModel runs a subtest in virtual time.
func withModel(t *testing.T, name string, test func(*testing.T, *modelStore)) {
	t.Run(name, func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) { test(t, newModelStore()) })
	})
}

func newModelStore() *modelStore {
	m := &modelStore{editStatus: func(*history.Status) {}, respond: healthy}
	c := &cluster.Cluster{Nodes: []history.NodeID{"n1", "n2", "n3"}, Process: m}
	c.Dial = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
		return m.respond.dial(ctx, node)
	}
	c.Status = func(_ context.Context, node history.NodeID) history.Status {
		if slices.Contains(m.exited, node) {
			return history.Status{}
		}
		s := history.Status{At: m.Rec.Now(), Node: node, Up: true, Leader: "n1", Term: 2, Applied: 9}
		m.editStatus(&s)
		return s
	}
	run := &live.Run{Cluster: c, Rec: history.NewRecorder(history.Meta{Nodes: c.Nodes}), Log: slog.New(slog.DiscardHandler)}
	run.Client, run.Plan.Settle, run.Plan.NoRanges, run.Plan.Observe = &clients.Program{}, 20*time.Second, true, true
	run.ReadsWork.Store(true)
	for _, key := range []string{"a", "b"} {
		run.NoteWrites(&history.Request{Kind: history.Put, Key: key})
	}
	m.reading = &reading{Run: run, caughtUp: map[history.NodeID]bool{}}
	return m
}

func (m *modelStore) State(node history.NodeID) string {
	if slices.Contains(m.exited, node) {
		return "exited"
	}
	return "running"
}

func (m *modelStore) Start(context.Context, history.NodeID) error {
	m.starts++
	return nil
}

// failing returns a responder with which one member refuses all requests until a given time.
func (m *modelStore) failing(member history.NodeID, until time.Duration) responder {
	return func(node history.NodeID, r history.Request) history.Result {
		if node == member && m.Rec.Now() < until {
			return notLeader
		}
		return healthy(node, r)
	}
}

// polling calls a function after statuses have been polled for a second, and polls until it returns.
func (m *modelStore) polling(ctx context.Context, do func()) {
	ctx, cancel := context.WithCancel(ctx)
	var polls sync.WaitGroup
	polls.Go(func() { m.PollStatuses(ctx) })
	<-time.After(time.Second + time.Millisecond)
	do()
	cancel()
	polls.Wait()
}

// reads lists the successful final reads, sorted.
func (m *modelStore) reads() string {
	var all []string
	for _, op := range m.Rec.History().Ops {
		if op.Stage == history.Final && op.Result.Outcome == history.OK {
			all = append(all, fmt.Sprintf("%s:%s=%s", op.Node, op.Request.Key, op.Result.KVs[0].Value))
		}
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

const (
	majorityReads = "n1:a=new n1:b=new n2:a=new n2:b=new"
	allReads      = majorityReads + " n3:a=new n3:b=new"
)

// gaps lists the gaps in the coverage record.
func (m *modelStore) gaps() string {
	var all []string
	for _, c := range m.Rec.History().Meta.Coverage {
		if c.Blocks() {
			all = append(all, c.Gap)
		} else if c.Short() {
			all = append(all, "optional: "+c.Gap)
		}
	}
	return strings.Join(all, "; ")
}

func (m *modelStore) seconds() int { return int(m.Rec.Now() / time.Second) }

func expect[T comparable](t *testing.T, what string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %#v, want %#v", what, got, want)
	}
}
