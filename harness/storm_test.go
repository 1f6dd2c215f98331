package harness

import (
	"context"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// witnessKey begins the keys of witnesses.
const witnessKey = "once-"

func stormy(seed uint64) *scenarios.Scenario {
	s := small("register", seed)
	s.Load.Rate, s.Load.Duration, s.Faults.Random = 30, 20*time.Second, nil
	s.Faults.Storm = scenarios.Storm{Of: []string{"partition", "pause", "kill", "delay"}, T: time.Second}
	return s
}

func TestAStormKeepsItsEvidenceAndEndsWithProgress(t *testing.T) {
	for seed := range uint64(3) {
		h := rehearse(t, stormy(seed+1), "")
		for name, r := range judgeAll(h) {
			if r.Verdict == checker.Fail || r.Verdict == checker.Unknown || name == "availability" && r.Verdict != checker.Pass {
				t.Errorf("seed %d: %s: %s: %s", seed+1, name, r.Verdict, r.Why)
			}
		}
		storm, minority := h.Storm(), -1 // the one that stays until the end
		for i, f := range h.Faults {
			if strings.HasSuffix(f.Step, "stays") {
				minority = i
			}
		}
		if storm == nil || minority < 0 {
			t.Fatalf("seed %d: the run has no storm, or no step that stays", seed+1)
		}
		written, read, progress := map[string]int{}, map[string]bool{}, false
		for _, op := range h.Ops {
			key, writes := op.Request.Key, !op.Request.ReadOnly()
			if writes && op.Return > h.Faults[minority].Heal {
				t.Fatalf("seed %d: %v was under way after the minority had been healed", seed+1, op)
			}
			if op.Request.Kind == history.Put && strings.HasPrefix(key, witnessKey) {
				written[key]++
			}
			progress = progress || writes && op.Call >= storm.End && op.Result.Outcome == history.OK
			read[key] = read[key] || op.Stage == history.Final
		}
		for key, times := range written {
			if times > 1 {
				t.Errorf("seed %d: %s was written %d times", seed+1, key, times)
			}
		}
		if len(written) < 10 || !progress || !read[witnessKey+"1"] {
			t.Errorf("seed %d: witnesses wrote %d keys; a write after the storm: %v; final read of the first: %v", seed+1, len(written), progress, read[witnessKey+"1"])
		}
	}
}

// leaderOnly is a client of a store in which followers refuse reads. If its member is forgetful, it has lost the first key of the witnesses.
type leaderOnly struct {
	cluster.Client
	leads     func() bool
	forgetful bool
	asked     func()
}

func (c leaderOnly) Do(ctx context.Context, req history.Request) history.Result {
	if !c.leads() {
		return history.Result{Outcome: history.Fail, Error: "not the leader"}
	}
	c.asked()
	result := c.Client.Do(ctx, req)
	if c.forgetful && req.Key == witnessKey+"1" {
		result.KVs = nil
	}
	return result
}

func TestEachMemberLeadsSoThatItsOwnCopyIsRead(t *testing.T) {
	for forgetful, fault := range map[history.NodeID]string{"": "kill", "n1": "partition", "n2": "partition", "n3": "pause"} {
		synctest.Test(t, func(t *testing.T) {
			s := stormy(1)
			s.Load.Duration, s.Faults.Storm.Of = 4*time.Second, []string{fault}
			plan, err := Resolve(s, "")
			if err != nil {
				t.Fatal(err)
			}
			rec := history.NewRecorder(plan.Meta)
			c, err := memkv.New(memkv.Options{Nodes: 3, Seed: 1, Since: rec.Now})
			if err != nil {
				t.Fatal(err)
			}
			defer c.Close()
			rec.UpdateMeta(func(m *history.Meta) {
				m.Target, m.Nodes, m.ElectionTimeout = memkv.Driver.Name, c.Nodes, c.ElectionTimeout
			})
			var led sync.Map
			run := live.New(c, plan, rec, slog.New(slog.DiscardHandler))
			run.Client = &clients.Program{Supports: []string{"read", "write"}}
			run.DialMember = func(ctx context.Context, node history.NodeID) (cluster.Client, error) {
				client, err := c.Dial(ctx, node)
				leads := func() bool { return c.Status(ctx, node).Leader == node }
				return leaderOnly{client, leads, node == forgetful, func() { led.Store(node, true) }}, err
			}
			if err := Drive(t.Context(), run); err != nil {
				t.Fatal(err)
			}
			h := rec.History()
			for _, node := range c.Nodes {
				_, asked := led.Load(node)
				unread := slices.Contains(h.Meta.Unread, node) // with bad luck, others win all elections
				if !asked && !unread || len(h.Meta.Unread) > 1 && fault == "partition" {
					t.Errorf("%s has led: %v; not read: %v", node, asked, h.Meta.Unread)
				}
			}
			if r := judgeAll(h)["linearizable"]; (r.Verdict == checker.Fail) != (forgetful != "") && !slices.Contains(h.Meta.Unread, forgetful) {
				t.Errorf("with the loss at %q: %s: %s", forgetful, r.Verdict, r.Why)
			}
		})
	}
}
