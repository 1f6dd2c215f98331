package summary

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

func TestTimesWithoutMajority(t *testing.T) {
	for _, c := range []struct {
		members int
		killed  []int // how many are down at each moment
		want    []Span
	}{
		{0, []int{0, 0}, nil},
		{1, []int{0, 1, 0}, []Span{{1, 2}}},
		{3, []int{0, 1, 2, 3, 1, 0, 2}, []Span{{2, 4}, {6, history.Forever}}},
		{4, []int{1, 2, 1}, []Span{{1, 2}}},
		{5, []int{2, 3, 3, 2}, []Span{{1, 3}}},
	} {
		var s Summary
		nodes := []history.NodeID{"n1", "n2", "n3", "n4", "n5"}[:c.members]
		for at, killed := range c.killed {
			latest := map[history.NodeID]history.Status{}
			for _, node := range nodes[:killed] {
				latest[node] = history.Status{State: "killed"}
			}
			s.noteMajority(nodes, latest, nil, time.Duration(at))
		}
		var got []Span
		for _, o := range s.outages {
			got = append(got, o.Span)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%v of %d members down: got %v, want %v", c.killed, c.members, got, c.want)
		}
	}
}
