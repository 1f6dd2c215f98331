package powercuts

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Promise is what a key may hold after a power cut: the value of an acknowledged write, or what any operation left that may have come later.
type Promise struct {
	Key    string
	Write  *history.Op // of the acknowledged writes of the key, the one that was called last
	values []string
	absent bool
}

// Kept reports whether an answer keeps the promise.
func (p *Promise) Kept(found bool, value string) bool {
	return found && slices.Contains(p.values, value) || !found && p.absent
}

// Promises returns those for a power cut at a moment, for the keys that were written last. It leaves out keys that may change in other ways than
// by a put or a deletion, such as those of leases.
func Promises(h *history.History, at time.Duration, most int) (all []*Promise) {
	byKey := map[string]*Promise{}
	for _, w := range slices.Backward(acknowledged(h)) {
		if w.Return > at {
			continue
		}
		switch key := lastingPut(w).Key; {
		case byKey[key] != nil && w.Call > byKey[key].Write.Call:
			byKey[key].Write = w
		case byKey[key] == nil && len(all) < most:
			byKey[key] = &Promise{Key: key, Write: w}
			all = append(all, byKey[key])
		}
	}
	for i := range h.Ops {
		op := &h.Ops[i]
		// An operation that was under way may end differently than it did in the run.
		over := op.Result.Outcome != history.Unknown && op.Return <= at
		if op.Call > at || over && op.Result.Outcome != history.OK {
			continue
		}
		later := func(p *Promise) bool { return p != nil && (!over || op.Return >= p.Write.Call) }
		allow := func(put verdict.Pair) {
			if p := byKey[put.Key]; later(p) {
				p.values = append(p.values, put.Value)
			}
		}
		if over {
			verdict.EachDone(&op.Request, &op.Result, allow)
		} else {
			verdict.EachPut(&op.Request, allow)
		}
		for r := range model.Requests(&op.Request) {
			if r.Kind == history.Append || r.Lease != 0 || r.Options != nil && r.Kind == history.Put {
				delete(byKey, r.Key)
			}
		}
		verdict.EachDelete(&op.Request, func(key, end string) {
			for _, p := range all {
				p.absent = p.absent || later(p) && history.InRange(p.Key, key, end)
			}
		})
	}
	return slices.DeleteFunc(all, func(p *Promise) bool { return byKey[p.Key] == nil })
}
