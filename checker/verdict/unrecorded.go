package verdict

import (
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// Unrecorded is what is known of compactions that no operation of the history asked for. A store may compact by itself, as
// etcd does with --auto-compaction-retention, and so may an operator or a client whose operations were not recorded. Where
// the members' files say how far they are compacted, that decides; where nothing says so, such a compaction is possible.
type Unrecorded struct {
	fault      bool  // a fault compacts as far as it likes
	undeclared bool  // a fault doesn't declare its effects, so it may have compacted
	known      bool  // a member's files say how far it is compacted
	upTo       int64 // the furthest that the members' files show
}

// UnrecordedCompactions reads the members' files, and the faults. compactions are the operations that asked for one.
func UnrecordedCompactions(ctx context.Context, s *history.Stream, compactions []*history.Op) (o Unrecorded, err error) {
	h, asked, furthest := s.Outline, map[int64]int{}, int64(0)
	for _, op := range compactions {
		if history.NotSent(op.Result.Error) { // it can't account for an entry of a log
			continue
		}
		asked[op.Request.Revision]++
		if op.Result.Outcome != history.Fail {
			furthest = max(furthest, op.Request.Revision)
		}
	}
	for i := range h.Evidence {
		e := &h.Evidence[i]
		if e.Hash != nil {
			o.known = true
			if e.Hash.Compact > furthest {
				o.upTo = max(o.upTo, e.Hash.Compact)
			}
		}
		logged := map[int64]int{}
		for entries, err := range s.Entries(ctx, e.WAL) {
			if err != nil {
				return o, err
			}
			o.upTo = max(o.upTo, unasked(entries, asked, logged))
		}
	}
	o.fault = slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.Does(history.Compacts) })
	o.undeclared = slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.MayDo(history.Compacts) })
	return o, nil
}

// unasked is the furthest compaction that is in a log more often than it was asked for. logged counts those of the log so far.
func unasked(entries []history.Entry, asked, logged map[int64]int) (furthest int64) {
	for _, e := range entries {
		if e.Request == nil || e.Request.Kind != history.Compact {
			continue
		}
		rev := e.Request.Revision
		if logged[rev]++; logged[rev] > asked[rev] {
			furthest = max(furthest, rev)
		}
	}
	return furthest
}

// Reaches reports whether a fault or the members' files show that such a compaction may have gone as far as the revision.
func (o Unrecorded) Reaches(rev int64) bool { return o.fault || o.upTo >= rev }

// Unseen reports whether no member's files say how far the store is compacted, or a fault may have compacted it unnoticed.
func (o Unrecorded) Unseen() bool { return !o.known || o.undeclared }
