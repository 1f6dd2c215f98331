package moments_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/records/moments"
)

func TestSorter(t *testing.T) {
	var s moments.Sorter
	for _, at := range []time.Duration{9, 2, 5, 1} {
		s.Add(at)
	}
	got := fmt.Sprint(s.Before(5))
	s.Add(7)
	if got += fmt.Sprint(s.Before(5)) + fmt.Sprint(s.Before(10)) + fmt.Sprint(s.Before(20)); got != "[1ns 2ns][][5ns 7ns 9ns][]" {
		t.Error(got)
	}
}

// A later call that returns earlier counts for earlier moments, too.
func TestFirsts(t *testing.T) {
	f := moments.NewFirsts([]time.Duration{20, 10, 30, 10})
	f.Add(9, 10)
	f.Add(10, 50)
	f.Add(20, 25)
	for moment, want := range map[time.Duration]time.Duration{10: 25, 20: 25, 30: 0} {
		if got, ok := f.After(moment); ok != (want > 0) || ok && got != want {
			t.Errorf("after %v: %v %v, want %v", moment, got, ok, want)
		}
	}
}
