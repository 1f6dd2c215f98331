package faults

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// fussy is a client whose member refuses every request, for the next of its reasons.
type fussy struct {
	cluster.Client
	reasons []string
}

func (r *fussy) Do(context.Context, history.Request) history.Result {
	reason := r.reasons[0]
	r.reasons = r.reasons[1:]
	return history.Result{Outcome: history.Fail, Error: reason}
}

func TestLastWriteShrinksOnceItWasTooLarge(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		run := live.New(&cluster.Cluster{}, plans.Plan{Timeout: time.Second}, history.NewRecorder(history.Meta{}), nil)
		client := &fussy{reasons: []string{"no leader", "value too long", "no leader"}}
		p := &probes{run: run, senders: map[history.NodeID][]*live.Sender{"n1": {run.Sender("n1", client)}}}
		var large []bool
		for range 3 {
			p.writeLast(t.Context(), nemesis.Hit{Nodes: []history.NodeID{"n1"}})
			large = append(large, len(p.senders["n1"][0].Last.Request.Value) > 100)
		}
		if !slices.Equal(large, []bool{true, true, false}) {
			t.Errorf("large writes: %v", large)
		}
	})
}

// mute is a client whose member never answers.
type mute struct{ cluster.Client }

func (mute) Do(ctx context.Context, _ history.Request) history.Result {
	<-ctx.Done()
	return history.Result{Outcome: history.Fail}
}

// The reads that one fault has sent to a member may still wait when the next fault of that member ends.
func TestProbesOfFaultsInQuickSuccession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		run := live.New(&cluster.Cluster{}, plans.Plan{Timeout: time.Second}, history.NewRecorder(history.Meta{}), nil)
		p := &probes{run: run, senders: map[history.NodeID][]*live.Sender{"n1": {run.Sender("n1", mute{}), run.Sender("n1", mute{})}}}
		hit := nemesis.Hit{Nodes: []history.NodeID{"n1"}}
		for range 2 {
			p.read(t.Context(), hit)
			p.read(t.Context(), hit)
			p.pending.Wait()
		}
		if ops := run.Rec.History().Ops; len(ops) != 2 {
			t.Errorf("%d reads, want one in each round", len(ops))
		}
	})
}

// delays is a network that only notes its delays.
type delays struct {
	cluster.Network
	of map[string]string
}

func (d delays) MendAll() error { clear(d.of); return nil }

func (d delays) Delay(from, to history.NodeID, delay, jitter time.Duration) error {
	d.of[fmt.Sprint(from, ">", to)] = fmt.Sprint(delay, "±", jitter)
	return nil
}

func TestFaultsAddToTheLatenciesOfSites(t *testing.T) {
	inner := delays{of: map[string]string{}}
	sites := plans.Geography{
		{Name: "east", Members: []string{"n1", "n2"}, Clients: true},
		{Name: "west", Members: []string{"n3", "n4"}, RTT: map[string]units.Span{"east": {Min: 35 * time.Millisecond, Max: 55 * time.Millisecond}}},
	}
	n := distantNetwork{inner, sites, []history.NodeID{"n1", "n2", "n3", "n4"}}
	_ = n.MendAll()
	_ = n.Delay("n1", "n3", 100*time.Millisecond, time.Millisecond)
	_ = n.Delay("n1", "n4", 0, 0)
	for link, want := range map[string]string{"n1>n2": "0s±0s", "n3>n1": "22.5ms±5ms", "n1>n3": "122.5ms±6ms", "n1>n4": "22.5ms±5ms"} {
		if inner.of[link] != want {
			t.Errorf("%s: %s, want %s", link, inner.of[link], want)
		}
	}
}
