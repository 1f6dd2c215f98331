package known

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/model"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// need reports whether something happened in a run that a bug depends on.
type need = func(*history.History) bool

func all(needs ...need) need {
	return func(h *history.History) bool {
		return !slices.ContainsFunc(needs, func(n need) bool { return !n(h) })
	}
}

func oneMember(h *history.History) bool      { return len(h.Meta.Nodes) == 1 }
func severalMembers(h *history.History) bool { return len(h.Meta.Nodes) > 1 }

func fault(h *history.History, effects ...history.Effect) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.MayDo(effects...) })
}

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

// In returns a history's outline with these operations, which is enough for Suspects.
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

func crash(h *history.History) bool {
	return fault(h, history.Kills, history.BreaksDisk, history.Starves)
}

func slowMember(h *history.History) bool {
	return fault(h, history.Freezes, history.Slows, history.StallsDisk)
}

// leftBehind reports whether a member may have fallen so far behind that it got a snapshot while it was running.
func leftBehind(h *history.History) bool {
	return severalMembers(h) && (slowMember(h) || fault(h, history.CutsLinks, history.Kills, history.Removes))
}

func defragmentation(h *history.History) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return strings.Contains(f.Name, "defrag") })
}

func compaction(h *history.History) bool { return fault(h, history.Compacts) || request(h, compacts) }
func users(h *history.History) bool      { return request(h, byUser) }

func transactionThatMayDivide(h *history.History) bool { return request(h, mayDivide) }
func transactionThatReplaces(h *history.History) bool  { return request(h, replaces) }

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
	verdict.EachDelete(r, func(from, end string) {
		if end == "\x00" {
			verdict.EachPut(r, func(p verdict.Pair) { does = does || p.Key >= from })
		}
	})
	return does
}

// crashedWith needs a text in what a member logged when it crashed.
func crashedWith(text string) need {
	return func(h *history.History) bool {
		return slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool {
			return slices.ContainsFunc(e.Crashes, func(c history.LogLine) bool { return strings.Contains(c.Line, text) })
		})
	}
}
