package summary

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// If the load ends while a fault is being injected, writes count as having gone on only if they were acknowledged until shortly before.
func TestLoadEndsDuringInjection(t *testing.T) {
	const ms = time.Millisecond
	for _, c := range []struct {
		name           string
		lastWrite, end time.Duration
		want           bool
	}{
		{"writes until the end", 1400 * ms, 1500 * ms, true},
		{"no write since the injection began", 900 * ms, 1100 * ms, false},
		{"a long silence before the end", 1100 * ms, 1900 * ms, false},
		{"the shortest silence that counts", 1100 * ms, 1100*ms + leastSilence, false},
		{"the injection ends with the load", 1900 * ms, 2000 * ms, false},
		{"the injection ends before the load", 1900 * ms, 2100 * ms, false},
	} {
		h := &history.History{Faults: []history.Fault{{Name: "kill", Start: 1000 * ms, Active: 2000 * ms}}}
		tally := newFaultTally(h)
		call := c.lastWrite + ms
		tally.add(&history.Op{Request: history.Request{Kind: history.Put}, Result: history.Result{Outcome: history.OK}, Call: call, Return: call + ms})
		if _, got := tally.firstOK(&h.Faults[0], c.end); got != c.want {
			t.Errorf("%s: writes went on = %t, want %t", c.name, got, c.want)
		}
	}
}
