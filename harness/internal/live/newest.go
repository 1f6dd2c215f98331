package live

import (
	"hash/maphash"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// NewestWrites has those writes of each key that no acknowledged write has certainly replaced. It only decides how long final reads wait:
// the check "durable" judges their answers. The zero value has none.
type NewestWrites struct {
	mu   sync.Mutex
	keys map[string][]newestWrite
}

// newestWrite is what a write leaves. Values may be large, so it only has a hash.
type newestWrite struct {
	kind     history.Kind
	length   int
	hash     uint64
	revision int64         // 0 = not known
	over     time.Duration // history.Forever if its outcome is unknown
}

var valueSeed = maphash.MakeSeed()

// add takes an operation that has returned.
func (n *NewestWrites) add(op *history.Op) {
	switch {
	case op.Request.ReadOnly():
	case op.Result.Outcome == history.Unknown:
		for req := range model.Requests(&op.Request) {
			n.note(op, req)
		}
	case op.Result.Outcome == history.OK:
		for req, res := range model.Done(&op.Request, &op.Result) {
			if req.Kind != history.CAS || res.Succeeded {
				n.note(op, req)
			}
		}
	}
}

// note takes a request that an operation has carried out, or may have.
func (n *NewestWrites) note(op *history.Op, req *history.Request) {
	if req.End != "" || !req.Kind.SetsValue() && req.Kind != history.Delete {
		return
	}
	write := newestWrite{kind: req.Kind, length: len(req.Value), hash: maphash.String(valueSeed, req.Value), over: history.Forever}
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.keys == nil {
		n.keys = map[string][]newestWrite{}
	}
	all, known := n.keys[req.Key]
	if !known { // it was absent at first
		all = []newestWrite{{kind: history.Delete, over: -1}}
	}
	if op.Result.Outcome == history.OK {
		write.revision, write.over = op.Result.Header.Revision, op.Return
		if write.revision > 0 && slices.ContainsFunc(all, func(w newestWrite) bool { return w.revision > write.revision }) {
			return
		}
		all = slices.DeleteFunc(all, func(w newestWrite) bool { return w.over <= op.Call || w.revision > 0 && w.revision < write.revision })
	}
	n.keys[req.Key] = append(all, write)
}

// Allow reports whether one of a key's newest writes may have left what a read has shown.
func (n *NewestWrites) Allow(key string, shown []history.KV) bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	all, written := n.keys[key]
	var acknowledged int64
	for _, w := range all {
		acknowledged = max(acknowledged, w.revision)
	}
	if !written || len(shown) > 0 && shown[0].Mod > 0 && shown[0].Mod < acknowledged {
		return !written
	}
	return slices.ContainsFunc(all, func(w newestWrite) bool {
		if w.kind == history.Delete || len(shown) == 0 {
			return w.kind == history.Delete && len(shown) == 0
		}
		value := shown[0].Value
		if w.kind == history.Append {
			value = value[max(0, len(value)-w.length):]
		}
		return maphash.String(valueSeed, value) == w.hash
	})
}
