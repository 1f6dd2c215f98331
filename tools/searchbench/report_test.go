package main

import (
	"strings"
	"testing"
	"time"
)

// A miss counts as slower than any find, however soon its hunt has ended.
func TestMissesRaiseTheMedian(t *testing.T) {
	found := func(mistake string, seconds float64) result {
		return result{Mistake: mistake, Found: true, Seconds: seconds}
	}
	shrunk := found("easy", 1)
	shrunk.Reproducer = &reproducer{Faults: 2, Operations: 30, ShrinkSeconds: 9, Seeds: 20, Failures: 5}
	got := report([][]result{
		{shrunk, found("easy", 2), found("easy", 3)},
		{found("rare", 10), found("rare", 40), {Mistake: "rare", Seconds: 1}},
		{found("missed", 1), {Mistake: "missed"}, {Mistake: "missed"}},
	}, time.Minute)
	for _, want := range []string{
		"| `easy` | 1.0 · 2.0 · 3.0 | 2 | 30 | 5 of 20 | 9 |", "| `rare` | 10.0 · 40.0 · – |", "6 of 9 hunts", "2 of 3 mistakes",
		"median times is 40.0 CPU seconds", "reproducers is 25 %",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
}
