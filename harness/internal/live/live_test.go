package live

import (
	"fmt"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Keys are kept for the final reads only while those would read them one by one.
func TestWrittenKeys(t *testing.T) {
	var some, all WrittenKeys
	for i := range 2 * mostKeys {
		r := history.Request{Kind: history.Txn, Else: []history.Request{{Kind: history.Put, Key: fmt.Sprint(i)}, {Key: "read"}}}
		some.Add(&r, false)
		all.Add(&r, true)
	}
	if len(some.All()) != 0 || len(some.keys) > mostKeys+1 || len(all.All()) != 2*mostKeys {
		t.Errorf("%d and %d keys", len(some.keys), len(all.keys))
	}
}

func TestOnlyASimulatedSetupOutlastsTheTimeout(t *testing.T) {
	for _, simulated := range []bool{false, true} {
		var r Run
		r.Plan.Timeout, r.Choices.Simulated = 100*time.Millisecond, simulated
		if setup, load := r.Patience(history.Warmup), r.Patience(history.Load); (setup > r.Plan.Timeout) != simulated || load != r.Plan.Timeout {
			t.Errorf("simulated: %t; the setup waits for %v, and the load for %v", simulated, setup, load)
		}
	}
}

func TestALateAnswerOfAFormerLeaderBeginsNoReign(t *testing.T) {
	var r Reigns
	_, changed := r.Current()
	for _, write := range []history.Op{{Node: "n1", Call: 1, Return: 2}, {Node: "n2", Call: 5, Return: 6}, {Node: "n1", Call: 3, Return: 7}, {Node: "n2", Call: 8, Return: 9}} {
		r.seeWrite(&write)
	}
	var m history.Meta
	r.Describe(&m)
	if leader, _ := r.Current(); leader != "n2" || len(m.Reigns) != 2 || m.Reigns[1].At != 6 {
		t.Errorf("%s leads after %d reigns", leader, len(m.Reigns))
	}
	select {
	case <-changed:
	default:
		t.Error("the first leader wasn't announced")
	}
}
