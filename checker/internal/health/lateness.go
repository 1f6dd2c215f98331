package health

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// lateness follows when Whitewater itself was short of CPU time: it sent operations late although their clients were free.
type lateness struct {
	free map[history.Process]*time.Duration // since when
	late []period                           // in order
}

// muchTooLate is the least delay that counts.
const muchTooLate = time.Second

// add takes the next operation in the order of calls.
func (l *lateness) add(m *history.Meta, op *history.Op) {
	if m.Simulated || op.Stage != history.Load {
		return
	}
	free, known := l.free[op.Process]
	if !known {
		free = new(time.Duration)
		l.free[op.Process] = free
	}
	neverWaited := m.MostClients > 0 && m.Waited == 0
	if from := max(op.Due, *free); (known || neverWaited) && op.Call-from >= muchTooLate {
		for n := len(l.late); n > 0 && l.late[n-1].to >= from; n-- {
			from, l.late = min(from, l.late[n-1].from), l.late[:n-1]
		}
		l.late = append(l.late, period{from, op.Call})
	}
	*free = op.Return
	if op.Result.Outcome == history.Unknown {
		delete(l.free, op.Process) // that process sends nothing more
	}
}

// during reports whether Whitewater was late in a period.
func (l *lateness) during(p period) bool { return overlap(l.late, p.from, p.to) > 0 }
