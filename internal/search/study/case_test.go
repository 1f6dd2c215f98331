package study

import "testing"

func TestSizeCountsRounds(t *testing.T) {
	c := Case{Ops: 12, Faults: []string{"kill n1"}, Rounds: 5}
	if got, want := c.Size(), "12 operations and 1 fault, repeated 5 times"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
