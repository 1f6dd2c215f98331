package known

import (
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Requests keeps the first operation of each kind that a bug needs, of a history that is read in pieces. The zero value has none.
type Requests struct {
	first [len(neededRequests)]*history.Op
}

// neededRequests has everything that needs pass to request.
var neededRequests = [...]func(*history.Request) bool{compacts, byUser, mayDivide, replaces}

// Add takes the next operation.
func (r *Requests) Add(op *history.Op) {
	for i, needed := range neededRequests {
		if r.first[i] == nil && needed(&op.Request) {
			r.first[i] = op
		}
	}
}

// In returns a history's outline with these operations, which is enough for Recognize.
func (r *Requests) In(outline *history.History) *history.History {
	h := *outline
	h.Ops = nil
	for _, op := range r.first {
		if op != nil {
			h.Ops = append(h.Ops, *op)
		}
	}
	return &h
}

// request reports whether a history has one of neededRequests.
func request(h *history.History, is func(*history.Request) bool) bool {
	for i := range h.Ops {
		if is(&h.Ops[i].Request) {
			return true
		}
	}
	return false
}

func compacts(r *history.Request) bool { return r.Kind == history.Compact }
func byUser(r *history.Request) bool   { return r.User != "" }

// mayDivide reports whether a writing transaction has a read that a member can refuse: of a past revision, or by a user.
func mayDivide(r *history.Request) bool {
	if r.Kind != history.Txn || r.ReadOnly() {
		return false
	}
	for sub := range model.Requests(r) {
		if sub.ReadOnly() && (sub.Revision != 0 || r.User != "") {
			return true
		}
	}
	return false
}

// replaces reports whether a transaction deletes all keys from some key on, and puts one of them.
func replaces(r *history.Request) (does bool) {
	if r.Kind == history.Get || r.Kind == history.Put {
		return false
	}
	verdict.EachDelete(r, func(from, end string) {
		if end == "\x00" {
			verdict.EachPut(r, func(p verdict.Pair) { does = does || p.Key >= from })
		}
	})
	return does
}
