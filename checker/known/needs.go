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

func compaction(h *history.History) bool {
	return fault(h, history.Compacts) || request(h, func(r *history.Request) bool { return r.Kind == history.Compact })
}

func users(h *history.History) bool {
	return request(h, func(r *history.Request) bool { return r.User != "" })
}

// transactionThatMayDivide reports whether a writing transaction had a read that a member can refuse: of a past revision, or by a user.
func transactionThatMayDivide(h *history.History) bool {
	return request(h, func(r *history.Request) bool {
		if r.Kind != history.Txn || r.ReadOnly() {
			return false
		}
		for sub := range model.Requests(r) {
			if sub.ReadOnly() && (sub.Revision != 0 || r.User != "") {
				return true
			}
		}
		return false
	})
}

// transactionThatReplaces reports whether a transaction deleted all keys from some key on, and put one of them.
func transactionThatReplaces(h *history.History) bool {
	return request(h, func(r *history.Request) (replaces bool) {
		verdict.EachDelete(r, func(from, end string) {
			if end == "\x00" {
				verdict.EachPut(r, func(p verdict.Pair) { replaces = replaces || p.Key >= from })
			}
		})
		return replaces
	})
}

// crashedWith needs a text in what a member logged when it crashed.
func crashedWith(text string) need {
	return func(h *history.History) bool {
		return slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool {
			return slices.ContainsFunc(e.Crashes, func(c history.LogLine) bool { return strings.Contains(c.Line, text) })
		})
	}
}
