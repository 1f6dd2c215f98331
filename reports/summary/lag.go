package summary

import (
	"context"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// recentRevisions is the least number of writes that are remembered for their events.
const recentRevisions = 1 << 16

// lagTally measures from a write's sending to its event at each watcher, matched by revision.
type lagTally struct {
	lag           *latency.Histogram
	keep          int
	recent, older map[int64]time.Duration   // when the write of each revision was sent
	forgotten     int64                     // the highest revision that these no longer have
	late          map[int64][]time.Duration // when events of such revisions were delivered
}

func aboutWatchLag(c claims.Claim) bool { return strings.HasPrefix(c.Metric.Name, "watch.lag.") }

func newLagTally(keep int) *lagTally {
	return &lagTally{lag: latency.NewHistogram(), keep: keep, recent: map[int64]time.Duration{}, late: map[int64][]time.Duration{}}
}

func (t *lagTally) add(p *history.Piece) {
	if len(t.recent) >= t.keep {
		for revision := range t.older {
			t.forgotten = max(t.forgotten, revision)
		}
		t.older, t.recent = t.recent, map[int64]time.Duration{}
	}
	for _, op := range p.Ops {
		if revision := written(op); revision > 0 {
			if _, ok := t.sent(revision); !ok {
				t.recent[revision] = op.Call
			}
		}
	}
	for _, d := range p.Responses {
		if d.Watch.Purpose == "glimpse" {
			continue // it is about the past, like a replay
		}
		for i := range d.Events {
			revision := d.Events[i].KV.Mod
			if call, ok := t.sent(revision); revision <= t.forgotten {
				t.late[revision] = append(t.late[revision], d.At)
			} else if ok {
				t.record(call, d.At)
			}
		}
	}
}

// written is the revision at which a write of the load was acknowledged; 0 = it is something else.
func written(op *history.Op) int64 {
	if op.Stage != history.Load || op.Result.Outcome != history.OK || !op.IsWrite() || op.IsStep() {
		return 0
	}
	return op.Result.Header.Revision
}

func (t *lagTally) sent(revision int64) (call time.Duration, ok bool) {
	if call, ok = t.recent[revision]; !ok {
		call, ok = t.older[revision]
	}
	return call, ok
}

func (t *lagTally) record(call, delivered time.Duration) {
	if delivered >= call {
		t.lag.Record(delivered - call)
	}
}

// finish looks up the writes of late events.
func (t *lagTally) finish(ctx context.Context, s *history.Stream) error {
	if delete(t.late, 0); len(t.late) == 0 {
		return nil
	}
	return s.EachOp(ctx, func(op *history.Op) {
		revision := written(op)
		for _, at := range t.late[revision] {
			t.record(op.Call, at)
		}
		delete(t.late, revision)
	})
}
