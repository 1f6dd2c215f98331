package story

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
)

// All that is left of a shrunk run is needed, so its story leaves none of it out, and adds no warning that may be a coincidence.
func TestTheStoryOfAShrunkRunIsComplete(t *testing.T) {
	h := &history.History{Meta: history.Meta{Nodes: []history.NodeID{"n1"}, Epoch: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC), FinalEnd: time.Minute}}
	from := Sources{Logs: map[history.NodeID][]byte{"n1": []byte("2000-01-01T00:00:19.900Z WARN something else\n")}}
	for i := range 12 {
		at := time.Duration(i+1) * time.Second
		h.Faults = append(h.Faults, history.Fault{Name: "delay", Nodes: h.Meta.Nodes, Start: at, Active: at, TookEffect: true})
		from.Requests = append(from.Requests, Op{Op: history.Op{ID: i, Node: "n1", Call: at, Return: at}})
	}
	y := Symptom{Finding: verdict.OfMember("stale", "n1", 20*time.Second)}
	if steps := NewRun(h, from).Tell(y).Steps; len(steps) > MostSteps {
		t.Errorf("a run that wasn't shrunk has %d steps", len(steps))
	}
	y.Cause = &cause.Cause{}
	kinds := map[Kind]int{}
	for _, s := range NewRun(h, from).Tell(y).Steps {
		kinds[s.Kind]++
	}
	if kinds[Fault] != 12 || kinds[Operation] != 12 || kinds[Logged] > 0 || kinds[Shown] != 1 {
		t.Errorf("the steps are %v", kinds)
	}
}

// A cut in both directions isn't told as a cut in one.
func TestTheDirectionOfACutLink(t *testing.T) {
	ends := []history.NodeID{"n2", "n1"}
	for shape, want := range map[string]string{
		"link":         "The fault partition (link) cuts the link between n2 and n1.",
		"one-way-link": "The fault partition (one-way-link) cuts the link from n2 to n1.",
	} {
		if got := strike(&history.Fault{Name: "partition", Shape: shape, Nodes: ends, Link: ends}); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
