package check

import (
	"math"
	"sync"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// lookback decides which revisions a window forgets. It keeps those of the last few pieces. A member that is far behind, or a client that
// looks far back, makes a check miss older ones. A second pass knows when that happens, and keeps them until then.
type lookback struct {
	floor   int64 // revisions up to this one are forgotten
	Forgets int64 // and so will be those up to this one, after this step

	keep    int // about how many bytes of changes
	written int // so far
	marks   []writtenMark
	piece   int     // the number of the one that has entered last
	holds   []int64 // by piece: the oldest revision that is needed from there on

	mu     sync.Mutex
	wanted []int64      // by piece: the oldest revision that was missed; 0 = none
	missed map[any]bool // by a check, or by the order
}

// writtenMark is how much had been written when a revision was reached.
type writtenMark struct {
	rev     int64
	written int
}

// changeBytes is what a change takes beside its value, with its operation and its events.
const changeBytes = 1 << 10

func newLookback(pieceSize int, wanted []int64) lookback {
	holds, oldest := make([]int64, len(wanted)), int64(math.MaxInt64)
	for i := len(wanted) - 1; i >= 0; i-- {
		if wanted[i] > 0 {
			oldest = min(oldest, wanted[i])
		}
		holds[i] = oldest
	}
	return lookback{keep: 2 * pieceSize * changeBytes, holds: holds, missed: map[any]bool{}}
}

// passed takes a piece that is due. What it weighs doesn't depend on the checks, so that a second pass never forgets more than the first.
func (l *lookback) passed(e *entered) {
	before := l.written
	for _, op := range e.Ops {
		if op.Request.Kind == history.Get || op.Request.ReadOnly() {
			continue
		}
		l.written += changeBytes
		verdict.EachPut(&op.Request, func(p verdict.Pair) { l.written += len(p.Value) })
	}
	for _, d := range e.Responses {
		if d.Watch.Purpose != "observer" && !d.Watch.Replays() {
			l.written += len(d.Events) * changeBytes / 8
		}
	}
	if l.written > before {
		l.marks = append(l.marks, writtenMark{e.reached, l.written})
	}
}

// plan decides what is forgotten after this step, if anything may be.
func (l *lookback) plan(may bool) {
	for may && len(l.marks) > 0 && l.written-l.marks[0].written >= l.keep {
		upTo := l.marks[0].rev - 1
		if next := l.piece + 1; next < len(l.holds) {
			upTo = min(upTo, l.holds[next]-1)
		}
		l.Forgets, l.marks = max(l.Forgets, upTo), l.marks[1:]
	}
}

// Forgetting reports whether revisions are forgotten after this step.
func (l *lookback) Forgetting() bool { return l.Forgets > l.floor }

func (l *lookback) next() { l.floor, l.piece = l.Forgets, l.piece+1 }

// Has reports whether all is still known about a revision. If not, the check that asks is repeated.
func (l *lookback) Has(check Follower, rev int64) bool {
	if rev <= l.floor && rev > 0 {
		l.miss(check, rev)
		return false
	}
	return true
}

func (l *lookback) miss(by any, rev int64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.missed[by] = true
	for len(l.wanted) <= l.piece {
		l.wanted = append(l.wanted, 0)
	}
	if had := &l.wanted[l.piece]; *had == 0 || rev < *had {
		*had = rev
	}
}
