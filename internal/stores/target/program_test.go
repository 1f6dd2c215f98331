//go:build unix

package target

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

// scripted is a client program that answers with a function, and keeps a log of all requests but statuses.
type scripted struct {
	mu     sync.Mutex
	log    []string
	answer func(history.NodeID, cluster.Question) (cluster.Reply, error)
}

func (s *scripted) program(supports ...string) *cluster.Program {
	return &cluster.Program{Supports: supports, Open: func(_ context.Context, node history.NodeID, way cluster.Way) (cluster.Asker, error) {
		return func(ctx context.Context, q cluster.Question) (cluster.Reply, error) {
			if _, err := ask(ctx, way.Ports["client"], "/"); err != nil {
				return cluster.Reply{}, err
			}
			s.mu.Lock()
			defer s.mu.Unlock()
			if q.F != cluster.AskStatus {
				s.log = append(s.log, q.F+" at "+string(node))
			}
			return s.answer(node, q)
		}, nil
	}}
}

func withoutProbes() *Store {
	s := store()
	s.Leader = Probe{}
	return s
}

// The client program says when members are ready, prepares the cluster until that works, and reports statuses.
func TestProgramStartsCluster(t *testing.T) {
	setups := 0
	p := &scripted{answer: func(node history.NodeID, q cluster.Question) (cluster.Reply, error) {
		if q.F == cluster.AskSetup {
			setups++
		}
		if q.F != cluster.AskReady && setups < 2 {
			return cluster.Reply{}, errors.New("no table yet")
		}
		return cluster.Reply{SaysLeader: true, Leader: "n3", Term: 4, Applied: 9, Hash: "h" + string(node), Revision: 7}, nil
	}}
	c, _ := launch(t, withoutProbes(), cluster.Spec{Nodes: 3, Program: p.program(cluster.AskReady, cluster.AskSetup, cluster.AskStatus)})
	first := slices.Index(p.log, "setup at n1")
	if setups != 2 || !slices.Contains(p.log[:first], "ready at n3") {
		t.Errorf("%d setups after these requests: %q", setups, p.log)
	}
	s := c.Status(t.Context(), "n1")
	if got := fmt.Sprint(s.Up, " ", s.Leader, " ", s.Term, s.Applied, " ", s.Hash, " ", s.Revision); got != "true n3 4 9 hn1 7" || c.Leaderless {
		t.Errorf("status: %s; leaderless: %v", got, c.Leaderless)
	}
	if c.Admin != nil || c.Upkeep != nil {
		t.Error("the cluster has levers that the program has no requests for")
	}
}

// Members may only know whether they lead, or not even that. A leader that isn't a member is explained.
func TestPartialStatuses(t *testing.T) {
	tier.Slow(t, "it starts several clusters")
	with := func(reply func(history.NodeID) cluster.Reply) cluster.Spec {
		p := &scripted{answer: func(node history.NodeID, _ cluster.Question) (cluster.Reply, error) { return reply(node), nil }}
		return cluster.Spec{Nodes: 3, Program: p.program(cluster.AskStatus)}
	}
	c, _ := launch(t, withoutProbes(), with(func(node history.NodeID) cluster.Reply {
		return cluster.Reply{SaysLeader: true, Leader: map[history.NodeID]history.NodeID{"n2": "n2"}[node]}
	}))
	if s := c.Status(t.Context(), "n3"); s.Leader != "n2" {
		t.Errorf("n3 follows %q, want n2", s.Leader)
	}
	if c, _ = launch(t, withoutProbes(), with(func(history.NodeID) cluster.Reply { return cluster.Reply{Applied: 1} })); !c.Leaderless {
		t.Error("statuses without a leader must make the cluster leaderless")
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	spec := with(func(history.NodeID) cluster.Reply { return cluster.Reply{SaysLeader: true, Leader: "10.0.0.2:7000"} })
	spec.Dir, spec.Waiting = t.TempDir(), func(what string) {
		if strings.Contains(what, "leader") {
			cancel()
		}
	}
	if _, err := withoutProbes().Driver("").Launch(ctx, spec); err == nil || !strings.Contains(err.Error(), `leader as "10.0.0.2:7000"; expected one of n1 to n3`) {
		t.Errorf("got %v", err)
	}
}

// A member comes back without its data and with the arguments for joining, but only when all others know of its removal.
func TestRemoveAndAdd(t *testing.T) {
	applied := map[history.NodeID]uint64{"n1": 1, "n2": 1, "n3": 1}
	p := &scripted{answer: func(node history.NodeID, q cluster.Question) (cluster.Reply, error) {
		if q.F == cluster.AskRemove {
			applied["n1"]++
		}
		return cluster.Reply{SaysLeader: true, Leader: "n1", Applied: applied[node]}, nil
	}}
	s := withoutProbes()
	s.JoinArgs = []string{"member", "new-{id}", "{address}", "{peers}"}
	c, dir := launch(t, s, cluster.Spec{Nodes: 3, Program: p.program(cluster.AskStatus, cluster.AskRemove, cluster.AskAdd)})
	file := filepath.Join(dir, "nodes", "n3", "data", "log")
	if err := errors.Join(os.WriteFile(file, nil, 0o644), c.Upkeep.Remove(t.Context(), "n3")); err != nil {
		t.Fatal(err)
	}
	if evidence, ok := c.Receipts.Removed("n3"); !ok || evidence != "n1 acknowledged the removal of n3" || c.Status(t.Context(), "n3").Up {
		t.Errorf("after the removal: %s, %v", evidence, ok)
	}
	brief, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	err := c.Upkeep.Add(brief, "n3", false)
	if _, kept := os.Stat(file); err == nil || !strings.Contains(err.Error(), "add n3: n2 ") || kept != nil {
		t.Errorf("while n2 is behind: %v, %v", err, kept)
	}

	if err := c.Upkeep.Remove(t.Context(), "n3"); err != nil {
		t.Fatal(err)
	}
	applied["n2"] = applied["n1"]
	if err := c.Upkeep.Add(t.Context(), "n3", false); err != nil {
		t.Fatal(err)
	}
	for !c.Status(t.Context(), "n3").Up {
		time.Sleep(time.Millisecond)
	}
	answer, _ := ask(t.Context(), c.Endpoints["n3"], "/")
	if _, err := os.Stat(file); err == nil || !strings.HasPrefix(answer, "new-n3 ") || p.log[len(p.log)-1] != "add-member at n1" {
		t.Errorf("n3 answers %q, its file: %v, requests: %q", answer, err, p.log)
	}
}

func TestMaintenanceTakesTurns(t *testing.T) {
	p := &scripted{answer: func(_ history.NodeID, q cluster.Question) (cluster.Reply, error) {
		return cluster.Reply{Did: map[string]string{"maintain:snapshot": "saved entry 7"}[q.F]}, nil
	}}
	c, _ := launch(t, withoutProbes(), cluster.Spec{Nodes: 1, Program: p.program("maintain:snapshot", "maintain:vacuum")})
	for _, want := range []string{"n1 answered snapshot: saved entry 7", "n1 answered vacuum: done"} {
		if err := c.Admin.Defragment(t.Context(), "n1"); err != nil || c.Receipts.Maintained("n1") != want {
			t.Errorf("got %q, %v; want %q", c.Receipts.Maintained("n1"), err, want)
		}
	}
}

// Without a seed, a setting has its first value. Seeds reach every value, and the cluster says which one its members have.
func TestSettings(t *testing.T) {
	s := store()
	s.Leader, s.Env["MOOD"], s.Settings = Probe{}, "{setting.mood}", []Setting{{"mood", []string{"calm", "wild", "odd"}}}
	seeds := map[string]uint64{}
	for seed := range uint64(20) {
		seeds[s.draw(seed + 1)["mood"]] = seed + 1
	}
	if len(seeds) != 3 || s.draw(0)["mood"] != "calm" {
		t.Fatalf("drawn: %v; default: %v", seeds, s.draw(0))
	}
	c, _ := launch(t, s, cluster.Spec{Nodes: 1, Vary: seeds["odd"]})
	if answer, err := ask(t.Context(), c.Endpoints["n1"], "/"); !strings.HasPrefix(answer, "n1 odd ") || !slices.Equal(c.Settings, []string{"mood=odd"}) {
		t.Errorf("n1 answers %q, %v; the settings are %q", answer, err, c.Settings)
	}
}
