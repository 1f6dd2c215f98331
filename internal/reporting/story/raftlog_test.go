package story

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

func TestTheStoryOfAStormTellsWhatHappenedAroundTheProof(t *testing.T) {
	nodes := []history.NodeID{"n1", "n2", "n3"}
	h := &history.History{Meta: history.Meta{Nodes: nodes, Epoch: time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC), LoadEnd: time.Minute, FinalEnd: time.Minute}}
	for i := range 50 {
		at := time.Duration(i+1) * time.Second
		h.Faults = append(h.Faults, history.Fault{
			ID: i, Name: "partition", Shape: "isolate", Nodes: nodes[i%3 : i%3+1], Effects: []history.Effect{history.CutsLinks, history.Isolates},
			Start: at, Active: at, Heal: at + time.Second/2, End: at + time.Second/2, TookEffect: true, Storm: true,
		})
	}
	h.Faults = append(h.Faults, history.Fault{ID: 50, Name: "storm", Nodes: nodes, Effects: []history.Effect{history.Storms}, End: time.Minute, TookEffect: true})
	logged := func(second float64, text string) string {
		return fmt.Sprintf("time=2000-01-01T00:00:%06.3fZ level=INFO %s\n", second, text)
	}
	from := Sources{Logs: map[history.NodeID][]byte{
		"n1": []byte(logged(5, `msg="truncated the log" from=3`) + logged(29.2, `msg="granted a vote" term=9 candidate=n2`) + logged(29.4, `msg="truncated the log" from=41`)),
		"n2": []byte(logged(29.3, `msg="became leader" term=9`)),
	}}
	y := Symptom{Finding: verdict.OfMember("stale", "n2", 30*time.Second), OfData: true}
	var told []string
	for _, s := range NewRun(h, from).Tell(y).Steps {
		told = append(told, strings.TrimSpace(s.Says+" "+s.Quote))
		if s.Kind != Logged && s.Kind != Election && s.Kind != Fault || s.At >= 26*time.Second {
			continue
		}
		t.Errorf("this was long before the proof: %+v", s)
	}
	for _, want := range []string{
		"cuts n2 off from the other members",
		"n1 logs this about a vote: granted a vote term=9 candidate=n2",
		"n2 logs that it has become the leader: became leader term=9",
		"n1 logs this about dropping entries: truncated the log from=41",
	} {
		if !slices.ContainsFunc(told, func(s string) bool { return strings.Contains(s, want) }) {
			t.Errorf("the story lacks %q:\n%s", want, strings.Join(told, "\n"))
		}
	}
}
