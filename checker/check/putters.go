package check

import (
	"fmt"
	"hash/maphash"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// putters say which operations ask for a put, by their places in the history. The keys are hashes, which take a third of the memory
// and time; that two of a history's puts share one of 64 bits is less likely than a fault of the machine.
type putters map[uint64]putter

type putter struct {
	first int32
	more  bool // other operations ask for the same
}

var putSeed = maphash.MakeSeed()

// PairHash identifies a put by its key and value, within this process.
func PairHash(p verdict.Pair) uint64 { return maphash.Comparable(putSeed, p) }

// PuttersOf finds who asks for each put of the history.
func PuttersOf(lim verdict.Limits, h *history.History) putters {
	return verdict.Share(lim, "putters", func() (putters, bool) {
		by := putters{}
		for i := range h.Ops {
			verdict.EachPut(&h.Ops[i].Request, func(p verdict.Pair) {
				at := PairHash(p)
				if w, known := by[at]; !known {
					by[at] = putter{first: int32(i)}
				} else if !w.more && int(w.first) != i {
					by[at] = putter{w.first, true}
				}
			})
		}
		return by, true
	})
}

// Of returns who asks for a put.
func (by putters) Of(p verdict.Pair) (w putter, ok bool) {
	w, ok = by[PairHash(p)]
	return w, ok
}

// Only returns the operation that asks for a put, if no other does. Empty values are too common to tell operations apart.
func (by putters) Only(p verdict.Pair) (op int, ok bool) {
	w, ok := by.Of(p)
	return int(w.first), ok && !w.more && p.Value != ""
}

// WritersOf are the operations whose own values the entry writes.
func (by putters) WritersOf(e history.Entry) (ops []int) {
	if e.Request == nil {
		return nil
	}
	verdict.EachPut(e.Request, func(p verdict.Pair) {
		if i, ok := by.Only(p); ok && !slices.Contains(ops, i) {
			ops = append(ops, i)
		}
	})
	return ops
}

// ContenderKey is the key with which a request for a lock or an election waits in line.
func ContenderKey(req *history.Request) string {
	return fmt.Sprintf("%s/%x", req.Key, uint64(req.Lease))
}
