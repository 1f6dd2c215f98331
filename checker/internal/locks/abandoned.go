package locks

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

const (
	// A client that gives up after leastWait was waiting for its turn, and no longer for its key to be created.
	leastWait = 500 * time.Millisecond
	// timeToWithdraw is how long a member may take to delete that key, and timeToSettle how long it may be slow after a fault.
	timeToWithdraw, timeToSettle = time.Second, 10 * time.Second
)

// abandoned has the requests for a lock or a leadership that their clients have given up, by the contenders' keys. Such a key must not stay,
// or it would block everyone else for as long as its lease lives. Only simulations without added delays are judged, in which members aren't slow.
// It is nil for other runs.
type abandoned map[string]*history.Op

func newAbandoned(w *check.Window) abandoned {
	if m := &w.History.Meta; !m.Simulated || !w.Limits.BriefPauses || m.Front != "" || len(m.Sites) > 0 {
		return nil
	}
	return abandoned{}
}

func (a abandoned) step(f *check.Findings, w *check.Window, kind history.Kind) {
	h := f.History
	if a == nil {
		return
	}
	for _, op := range w.Due {
		switch r := &op.Request; {
		case r.Kind == kind:
			key := check.ContenderKey(r)
			if delete(a, key); op.Result.Error == history.DeadlineExceeded && op.Return-op.Call >= leastWait {
				a[key] = op
			}
		case r.Kind == history.Range && !r.Serializable && r.Revision == 0:
			for _, kv := range op.Result.KVs {
				if asked := a[kv.Key]; asked != nil && stillWaits(h, asked, op, kv) {
					why := fmt.Sprintf("op %d gave up waiting for %s, but op %d still saw its key %s behind an older one", asked.ID, asked.Request.Key, op.ID, kv.Key)
					f.Fail(verdict.OfOps(broken.LeftBehind, op.ID, asked.ID).About(kv.Key), why, []history.Op{*asked, *op})
					delete(a, kv.Key)
				}
			}
		}
	}
	maps.DeleteFunc(a, func(_ string, asked *history.Op) bool { return asked.Return+timeToSettle < w.Until })
}

// stillWaits reports whether a read shows a key that should be gone. The oldest key may have won just as its client gave up.
func stillWaits(h *history.History, asked, read *history.Op, key history.KV) bool {
	older := func(other history.KV) bool {
		return other.Create < key.Create && history.InRange(other.Key, asked.Request.Key+"/", asked.Request.Key+"0")
	}
	disturbing := func(f history.Fault) bool {
		return f.Start <= read.Return && (f.MayRemain() || f.End+timeToSettle > asked.Call)
	}
	return read.Call >= asked.Return+timeToWithdraw && slices.ContainsFunc(read.Result.KVs, older) && !slices.ContainsFunc(h.Faults, disturbing)
}
