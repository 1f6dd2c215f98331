package latency_test

import (
	"cmp"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// A meter that learns of operations when they return, and of faults when they begin and end, measures what is measured afterwards. That
// includes the longer steps of a long load.
func TestRunningMeter(t *testing.T) {
	for _, o := range []example.Options{{Seed: 1, Rate: 60, Faults: true, Length: 90 * time.Second}, {Seed: 2, Rate: 1, Length: 70 * time.Minute}} {
		h := example.Run(o)
		ops := slices.SortedStableFunc(slices.Values(h.Ops), func(a, b history.Op) int { return cmp.Compare(a.Return, b.Return) })
		m := latency.NewRunningMeter(h.Meta)
		for now := time.Second; len(ops) > 0; now += time.Second {
			var faults []history.Fault
			for _, f := range h.Faults {
				if f.End > now {
					f.Heal, f.End = 0, 0
				}
				if f.Start <= now {
					faults = append(faults, f)
				}
			}
			m.SetFaults(faults)
			piece := &history.Piece{Until: now - 2*time.Second}
			for ; len(ops) > 0 && ops[0].Return <= now; ops = ops[1:] {
				piece.Ops = append(piece.Ops, &ops[0])
			}
			m.Add(piece)
		}
		m.Add(&history.Piece{Until: o.Length + time.Minute}) // only now is it known that no outage began in the last seconds
		got, want := m.SoFar(int(o.Length/time.Second)), latency.Measure(h)
		if got.Step != want.Step || !reflect.DeepEqual(got.Slices, want.Slices) || !slices.Equal(got.Ended, want.Ended) {
			t.Errorf("%v: steps of %d s and %d slices, want %d s and %d", o.Length, got.Step, len(got.Slices), want.Step, len(want.Slices))
		}
	}
}
