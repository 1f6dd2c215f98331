package summary

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// The line about a storm says how often the members were changed.
func TestStormCountsRemovals(t *testing.T) {
	removes := []history.Effect{history.Removes}
	s := Summary{Storm: []history.Fault{
		{Name: "remove", Effects: removes, End: time.Second},
		{Name: "pause", End: time.Second},
		{Name: "remove", Effects: removes, End: time.Second, Error: "heal: no leader", Failures: []string{history.FailedToHeal}},
	}}
	if got, want := s.SayStorm(), []string{"2 removals of members, 1 healed"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
