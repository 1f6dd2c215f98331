package summary

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Polling is fine enough to decide limits of half and of twice the true time.
func TestFailoverAndCatchUpGatesDecide(t *testing.T) {
	for seed := range uint64(200) {
		rng := rand.New(rand.NewPCG(seed, 1))
		draw := func() time.Duration { return 500*time.Millisecond + time.Duration(rng.Int64N(int64(4*time.Second))) }
		failover, catchUp := draw(), draw()
		var options Options
		for name, truth := range map[string]time.Duration{"failover.max": failover, "catchup.max": catchUp} {
			for _, limit := range []time.Duration{2 * truth, truth / 2} {
				claim, err := claims.Parse(fmt.Sprint(name, " < ", limit))
				if err != nil {
					t.Fatal(err)
				}
				options.Claims = append(options.Claims, claim)
			}
		}
		for i, claim := range Summarise(killedLeader(rng, failover, catchUp), nil, options).Claims {
			if want := []claims.Verdict{claims.Met, claims.Missed}[i%2]; claim.Verdict != want {
				t.Errorf("seed %d: %s is %s: %s", seed, claim.Expr, claim.Verdict, claim.Why)
			}
		}
	}
}

// Time in which another fault has removed the quorum isn't held against the store, and doesn't hide a failover either.
func TestTimeWithoutQuorumOnlyWidensTheRange(t *testing.T) {
	with := func(from, to time.Duration, nodes ...history.NodeID) Fault {
		h := killedLeader(rand.New(rand.NewPCG(1, 2)), 4*time.Second, 4*time.Second)
		h.Faults = append(h.Faults, history.Fault{ID: 1, Name: "kill", Nodes: nodes, TookEffect: true, Start: from, Active: from, Heal: to, End: to})
		return Summarise(h, nil, Options{}).Faults[0]
	}
	if f := with(modelStrike, modelHeal, "n3"); f.Failover != 0 {
		t.Errorf("without a quorum, the failover took %v", f.Failover)
	}
	if f := with(modelStrike+time.Second, modelHeal, "n3"); f.Failover != Never || f.FailoverAtLeast != time.Second {
		t.Errorf("with a quorum for a second, the failover took %v to %v", f.FailoverAtLeast, f.Failover)
	}
	for _, lost := range []Span{{modelStrike, modelStrike + 2*time.Second}, {modelStrike + time.Second, modelStrike + 2*time.Second}} {
		f := with(lost.From, lost.To, "n3")
		if f.Failover < 4*time.Second || f.FailoverAtLeast > 2*time.Second || f.FailoverAtLeast < 2*time.Second-2*modelPoll {
			t.Errorf("without a quorum in %v, the failover took %v to %v", lost, f.FailoverAtLeast, f.Failover)
		}
	}
	if c := with(modelHeal+time.Second, modelHeal+3*time.Second, "n2", "n3").CatchUp[0]; c.Took != Never || c.AtLeast > time.Second {
		t.Errorf("with peers for a second: %v", c)
	}
}

func TestAStormsRecoverySaysThatItCountsFromTheEnd(t *testing.T) {
	h := &history.History{Meta: history.Meta{Nodes: []history.NodeID{"n1", "n2", "n3"}, LoadEnd: 15 * time.Second}}
	h.Faults = []history.Fault{{
		Name: "storm", Effects: []history.Effect{history.Storms}, TookEffect: true,
		Start: modelStrike, Active: modelStrike, Heal: modelHeal, End: modelHeal,
	}}
	addWrites(h, Span{modelStrike, modelHeal})
	claim, err := claims.Parse("recovery.max < 100ms")
	if err != nil {
		t.Fatal(err)
	}
	const want = "the storm (counted from its end; write_gap.max covers the storm itself)"
	if j := Summarise(h, nil, Options{Claims: []claims.Claim{claim}}).Claims[0]; j.Verdict != claims.Met || j.Why != want {
		t.Errorf("it is %s: %s", j.Verdict, j.Why)
	}
}
