package hunt

import (
	"fmt"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Faults that hit nobody, or came after the symptom, haven't caused it.
func TestNeeds(t *testing.T) {
	n1 := []history.NodeID{"n1"}
	o := observation{
		Symptom: Symptom{at: 5 * time.Second},
		result:  campaign.Result{Job: campaign.Job{Scenario: scenarios.Default()}},
		history: &history.History{Faults: []history.Fault{
			{Name: "kill-defrag", Nodes: n1, Start: time.Second},
			{Name: "partition", Start: 2 * time.Second},
			{Name: "pause", Nodes: n1, Start: 3 * time.Second},
			{Name: "kill", Nodes: n1, Start: 6 * time.Second},
		}},
	}
	load := &o.result.Scenario.Load
	load.Workloads, load.Mix = []string{"api"}, map[string]int{"put": 1, "delete": 1, "txn-past": 1}
	if got := fmt.Sprintf("%q", o.needs()); got != `["crash in a defragmentation" "pause" "txn-past"]` {
		t.Error(got)
	}
	if o.history.Evidence = []history.Evidence{{Received: 1}}; o.needs()[2] != "snapshot" {
		t.Error("a member got a snapshot:", o.needs())
	}
	if o.later = true; o.needs()[0] != "crash" {
		t.Error("a watch can go wrong after the change that it is about:", o.needs())
	}
	o.later, o.at, o.history.Evidence, load.Mix = false, 0, nil, nil
	if got := o.needs(); len(got) != 3 {
		t.Error("nothing came before the symptom:", got)
	}
}

func TestAHuntGoesPastItsFindings(t *testing.T) {
	whole := wholeSpace()
	rest := whole.past([]*Finding{
		{Shrunk: true, Needs: []string{"txn-past"}}, {Needs: []string{"divide"}}, {Shrunk: true, Needs: []string{"crash", "outlast"}},
	})
	sent := func(sp *Space) map[string]bool {
		all := map[string]bool{}
		for n := range 200 {
			for operation := range sp.Scenario(1, n).Load.Mix {
				all[operation] = true
			}
		}
		return all
	}
	if left := sent(rest); left["txn-past"] || !left["divide"] || !left["outlast"] || !sent(whole)["txn-past"] {
		t.Error(left)
	}
}

func TestSameFindings(t *testing.T) {
	finding := func(title, check string, shown int, needs ...string) *Finding {
		return &Finding{Symptom: Symptom{Title: title, Check: check}, Needs: needs, Seeds: otherSeeds, Shown: shown}
	}
	const defrag = "crash in a defragmentation"
	for _, c := range []struct {
		story string
		a, b  *Finding
		same  bool
	}{
		{"wrong data after the same rare fault", finding("A", "hashes", 3, defrag), finding("B", "revisions", 3, defrag), true},
		{"after the same unusual operation", finding("A", "hashes", 3, "txn-past"), finding("B", "durable", 3, "txn-past"), true},
		{"after any crash", finding("A", "hashes", 3, "crash"), finding("B", "durable", 3, "crash"), false},
		{"a watch isn't data", finding("A", "hashes", 3, defrag), finding("B", "watch", 3, defrag), false},
		{"a watch with different needs", finding("A", "watch", 3, "pause"), finding("A", "watch", 3, "crash"), false},
		{"too rare to know its needs", finding("A", "watch", 0, "pause"), finding("A", "watch", 3, "crash"), true},
	} {
		if c.a.same(c.b) != c.same || c.b.same(c.a) != c.same {
			t.Errorf("%s: want %v", c.story, c.same)
		}
	}
}
