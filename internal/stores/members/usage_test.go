package members

import (
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// writer is a process that has written some bytes, or has ended if there are none.
type writer struct {
	machine.Process
	written int64
}

func (w *writer) Totals() levers.Totals { return levers.Totals{Written: w.written} }

func TestUsageIsIncompleteIfAProcessEnded(t *testing.T) {
	var m meter
	first, second, third := &writer{}, &writer{}, &writer{}
	for _, look := range []struct {
		name        string
		proc        *writer
		total, want int64
		incomplete  bool
	}{
		{"launched", first, 100, 100, false},
		{"running", first, 250, 150, false},
		{"killed", first, 0, 0, true},
		{"still down", first, 0, 0, false},
		{"restarted", second, 30, 30, false},
		{"killed and restarted", third, 10, 10, true},
		{"running again", third, 50, 40, false},
		{"killed, restarted, and killed again", &writer{}, 0, 0, true},
	} {
		look.proc.written = look.total
		if used := m.read(look.proc); used.Written != look.want || used.Incomplete != look.incomplete {
			t.Errorf("%s: %+v", look.name, used)
		}
	}
}
