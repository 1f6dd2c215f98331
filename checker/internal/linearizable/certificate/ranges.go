package certificate

import (
	"math"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Ranges finds the range reads that say no more than a single read of each key that they cover, so that those keys can be checked apart.
//
// A range also says that its values were there at the same moment. That adds nothing if no key can change while it is open. But a write of
// unknown outcome stays open forever, and so does the expiry of a lease. A linearization can postpone those until the range has returned,
// unless another operation may have seen them meanwhile. So a range is separable if no acknowledged write overlaps it, and either
// nothing has stayed open, or all reads that overlap it agree with it: single reads of its keys, or the same range again.
type Ranges struct {
	lastCall   time.Duration
	unordered  bool          // an operation came too late, so overlaps may have been missed
	lastWrite  time.Duration // when the last acknowledged write returned
	lastAnswer time.Duration // the same for all acknowledged operations that are in neither list below
	staysOpen  bool          // there was a write of unknown outcome, or a lease

	reads  []*history.Op        // of single keys; some have returned before the last call
	open   []openRange          // separable so far, but later operations may overlap them
	joined map[*history.Op]bool // those that were, until one did
}

// MostSeparable limits the ranges that a streaming check reads as single reads, because each one takes a pass over all keys. Further ones
// join their keys. Final reads don't count, and aren't decided here: the load has ended by then, so their keys can't change.
const MostSeparable = 64

type openRange struct {
	op     *history.Op
	shared bool // it overlaps an operation that may have seen another state
}

// NewRanges is for the first operation of a history.
func NewRanges() *Ranges {
	return &Ranges{lastCall: math.MinInt64, lastWrite: math.MinInt64, lastAnswer: math.MinInt64, joined: map[*history.Op]bool{}}
}

// Add takes the next operation, in the order of calls. It reports whether that is a range read which is separable so far.
func (r *Ranges) Add(op *history.Op) bool {
	r.unordered, r.lastCall = r.unordered || op.Call < r.lastCall, op.Call
	answered, writes := op.Result.Outcome == history.OK, op.Result.Outcome != history.Fail && !op.Request.ReadOnly()
	if !answered && !writes {
		return false
	}
	r.staysOpen = r.staysOpen || !answered || writes && usesLease(&op.Request)
	if answered && writes {
		r.lastWrite = max(r.lastWrite, op.Return)
	}
	next := openRange{op, op.Call <= r.lastAnswer}
	stillOpen := r.open[:0]
	for _, earlier := range r.open {
		if earlier.op.Return < op.Call {
			continue
		}
		if answered && !agrees(earlier.op, op) {
			earlier.shared, next.shared = true, true
		}
		if r.separable(earlier) {
			stillOpen = append(stillOpen, earlier)
		} else {
			r.joined[earlier.op], r.lastAnswer = true, max(r.lastAnswer, earlier.op.Return)
		}
	}
	r.open = stillOpen
	if isSingleRead(op) {
		r.addRead(op)
		return false
	}
	if isWholeRange(op) {
		next.shared = next.shared || slices.ContainsFunc(r.reads, func(read *history.Op) bool { return read.Return >= op.Call && !agrees(op, read) })
		if r.separable(next) {
			r.open = append(r.open, next)
			return true
		}
	}
	if answered {
		r.lastAnswer = max(r.lastAnswer, op.Return)
	}
	return false
}

// addRead forgets the reads that have returned whenever the list is full, and leaves at least half of it free.
func (r *Ranges) addRead(op *history.Op) {
	if len(r.reads) == cap(r.reads) {
		r.reads = slices.DeleteFunc(r.reads, func(read *history.Op) bool { return read.Return < op.Call })
		r.reads = slices.Grow(r.reads, len(r.reads))
	}
	r.reads = append(r.reads, op)
}

func (r *Ranges) separable(o openRange) bool {
	return o.op.Call > r.lastWrite && !(o.shared && r.staysOpen)
}

// Retracted reports whether a range for which Add returned true has turned out not to be separable.
func (r *Ranges) Retracted(op *history.Op) bool { return r.unordered || r.joined[op] }

// AnyRetracted reports whether that may be so for any range.
func (r *Ranges) AnyRetracted() bool { return r.unordered || len(r.joined) > 0 }

func usesLease(req *history.Request) bool {
	for sub := range model.Requests(req) {
		if sub.Lease != 0 {
			return true
		}
	}
	return false
}

// agrees reports whether an operation only shows what a whole range does, too.
func agrees(whole, op *history.Op) bool {
	req, shown := &op.Request, whole.Result.KVs
	samePair := func(a, b history.KV) bool { return a.Key == b.Key && a.Value == b.Value }
	if !isSingleRead(op) {
		sameKeys := whole.Request.Key == req.Key && whole.Request.End == req.End
		return sameKeys && isWholeRange(op) && slices.EqualFunc(shown, op.Result.KVs, samePair)
	}
	at, found := slices.BinarySearchFunc(shown, req.Key, func(kv history.KV, key string) int { return strings.Compare(kv.Key, key) })
	if !found {
		return whole.Request.Covers(req.Key) && len(op.Result.KVs) == 0
	}
	return slices.EqualFunc(shown[at:at+1], op.Result.KVs, samePair)
}

func isSingleRead(op *history.Op) bool {
	return op.Request.Kind == history.Get && op.Request.End == "" && showsPresentValues(op)
}

// isWholeRange reports whether an operation has read all keys in a range, and says nothing else.
func isWholeRange(op *history.Op) bool {
	return op.Request.Kind == history.Range && op.Request.End != "" && showsPresentValues(op) && IsWellFormedRange(op)
}

func showsPresentValues(op *history.Op) bool {
	req := &op.Request
	partial := req.Limit != 0 || req.KeysOnly || req.CountOnly || req.Options != nil
	return op.Result.Outcome == history.OK && req.Revision == 0 && req.Lease == 0 && !partial
}

// IsWellFormedRange reports whether the response to a range read agrees with itself and with its request.
func IsWellFormedRange(op *history.Op) bool {
	req, res := &op.Request, &op.Result
	for i, kv := range res.KVs {
		if !req.Covers(kv.Key) || i > 0 && res.KVs[i-1].Key >= kv.Key {
			return false
		}
	}
	shown := int64(len(res.KVs))
	if res.More {
		return shown == req.Limit && shown > 0 && (res.Count == 0 || res.Count > shown)
	}
	return (res.Count == 0 || res.Count == shown) && (req.Limit == 0 || shown <= req.Limit)
}
