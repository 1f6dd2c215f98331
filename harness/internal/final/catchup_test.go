package final

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// quorumStore is a model whose leader is its first member that isn't paused. It acknowledges a write if a majority can accept it.
type quorumStore struct {
	cluster.Process
	nodes, stuck []history.NodeID
	paused       map[history.NodeID]bool
	pauses       int
	forwards     bool // so nothing shows the leader
}

func (s *quorumStore) Pause(_ context.Context, n history.NodeID) error {
	s.paused[n] = true
	s.pauses++
	return nil
}

func (s *quorumStore) Resume(_ context.Context, n history.NodeID) error {
	delete(s.paused, n)
	return nil
}

func (s *quorumStore) dial(_ context.Context, node history.NodeID) (cluster.Client, error) {
	return answering(func(history.Request) history.Result {
		able := slices.DeleteFunc(slices.Clone(s.nodes), func(n history.NodeID) bool { return s.paused[n] || slices.Contains(s.stuck, n) })
		if 2*len(able) > len(s.nodes) && (s.forwards || able[0] == node) {
			return history.Result{Outcome: history.OK}
		}
		return history.Result{Outcome: history.Fail, Error: "no quorum"}
	}), nil
}

func (s *quorumStore) reading(size int) *reading {
	for i := range size {
		s.nodes = append(s.nodes, history.NodeID(fmt.Sprint("n", i+1)))
	}
	s.paused = map[history.NodeID]bool{}
	meta := history.Meta{Nodes: s.nodes, Simulated: true, Healed: 1, Converged: 1, FinalStart: 1, ElectionTimeout: time.Second}
	run := &live.Run{Rec: history.NewRecorder(meta), Cluster: &cluster.Cluster{Nodes: s.nodes, Process: s, Leaderless: true}}
	if !s.forwards {
		run.Cluster.Serving = func() history.NodeID { return "" }
	}
	run.DialMember, run.Client, run.Plan.Schedule = s.dial, &clients.Program{}, nemesis.Schedule{{Fault: "pause"}}
	return &reading{Run: run, caughtUp: map[history.NodeID]bool{}}
}

// The catch-up test names exactly the stuck members, records every pause, and only accuses a member if it knows the leader.
func TestStuckFollowersAreFound(t *testing.T) {
	for _, c := range []struct {
		size     int
		stuck    []history.NodeID
		forwards bool
		want     checker.Verdict
	}{
		{3, nil, false, checker.Pass},
		{4, nil, false, checker.Pass},
		{5, nil, true, checker.Pass},
		{3, []history.NodeID{"n2"}, false, checker.Fail},
		{3, []history.NodeID{"n3"}, false, checker.Fail},
		{5, []history.NodeID{"n2"}, false, checker.Fail},
		{5, []history.NodeID{"n5"}, false, checker.Fail},
		{5, []history.NodeID{"n2", "n3"}, false, checker.Fail},
		{3, []history.NodeID{"n1"}, true, checker.Unknown},
	} {
		synctest.Test(t, func(t *testing.T) {
			store := &quorumStore{stuck: c.stuck, forwards: c.forwards}
			f := store.reading(c.size)
			<-time.After(time.Second) // the time 0 stands for "never"
			f.showCatchUp(t.Context())
			for at := time.Duration(0); at <= f.Rec.Now(); at += time.Second {
				for _, node := range store.nodes {
					f.Rec.AddStatus(history.Status{At: at, Node: node, Up: true, State: "running"})
				}
			}
			h := f.Rec.History()
			result := checker.Judge(t.Context(), h, []string{"recovery"}, checker.Limits{})[0]
			var behind []history.NodeID
			for _, entry := range result.Coverage {
				if entry.Blocks() {
					behind = append(behind, entry.Node)
				}
			}
			if result.Verdict != c.want || !slices.Equal(behind, c.stuck) {
				t.Errorf("%+v: got %v with %v behind: %s", c, result.Verdict, behind, result.Why)
			}
			recorded := 0
			for _, fault := range h.Faults {
				recorded += len(fault.Nodes)
			}
			if recorded != store.pauses || len(store.paused) > 0 || h.FaultCount() != 0 {
				t.Errorf("%+v: %d of %d pauses are recorded, and %v are still paused", c, recorded, store.pauses, store.paused)
			}
		})
	}
}

func TestCatchUpOnlyUsesTheRunsOwnFaults(t *testing.T) {
	store := &quorumStore{}
	f := store.reading(3)
	f.Plan.Schedule = nemesis.Schedule{{Fault: "delay"}}
	f.showCatchUp(t.Context())
	if got := f.Rec.History().Meta.Coverage; store.pauses > 0 || len(got) != 1 || !got[0].Short() || got[0].Blocks() {
		t.Errorf("%d pauses, and the coverage %+v; want only an optional gap", store.pauses, got)
	}
}

func TestFinalFaultsAreNoHarsherThanTheSchedule(t *testing.T) {
	for fault, want := range map[string]*lever{"stop": &stop, "kill": &kill, "power-loss": &kill} {
		f := new(quorumStore).reading(3)
		f.Plan.Schedule = nemesis.Schedule{{Fault: fault}}
		if got := f.firstAllowed(&pause, &kill, &stop); got != want {
			t.Errorf("after %s: got %v, want %s", fault, got, want.fault)
		}
	}
}

func TestForcedElectionsAreRecorded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		store := &quorumStore{}
		f := store.reading(3)
		f.Stormy, f.LeaderReads, f.Plan.NoRanges, f.Cluster.Dial = true, true, true, (&quorumStore{nodes: store.nodes, forwards: true}).dial
		f.Written.Add(&history.Request{Kind: history.Put, Key: "k"}, true)
		f.readAsLeaders(t.Context())
		h := f.Rec.History()
		if len(h.Faults) != store.pauses || store.pauses == 0 {
			t.Fatalf("%d of %d pauses are recorded", len(h.Faults), store.pauses)
		}
		first := h.Faults[0]
		if got, want := fmt.Sprint(first.Purpose, first.Nodes, first.Evidence), "forced-election[n1] [n2 became the leader]"; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		if c := h.Meta.Coverage[0]; c.Needed != 3 || c.Got != 1 || !c.Optional { // n1 takes over again as soon as it is resumed
			t.Errorf("got %+v, want an optional gap of two replicas", c)
		}
	})
}
