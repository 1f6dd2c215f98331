package checker

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// arranged returns a history in the form that the checks need: operations in the order of their calls, each with its own ID, and faults in
// the order of their starts. It never changes h, and only copies it if it isn't in that form.
func arranged(h *history.History) *history.History {
	if len(history.Wellformed(h)) == 0 {
		return h
	}
	sorted := *h
	sorted.Ops, sorted.Faults = slices.Clone(h.Ops), slices.Clone(h.Faults)
	if !hasUniqueIDs(h.Ops) {
		for i := range sorted.Ops {
			sorted.Ops[i].ID = i
		}
	}
	slices.SortFunc(sorted.Ops, compareCalls)
	slices.SortStableFunc(sorted.Faults, func(a, b history.Fault) int { return cmp.Compare(a.Start, b.Start) })
	return &sorted
}

func hasUniqueIDs(ops []history.Op) bool {
	seen := make(map[int]bool, len(ops))
	for i := range ops {
		if seen[ops[i].ID] {
			return false
		}
		seen[ops[i].ID] = true
	}
	return true
}

// compareCalls orders operations by their calls. A coarse clock may give several operations of one process the same call time. All but the
// last of those have also returned at that time, and only the last can have an unknown outcome.
func compareCalls(a, b history.Op) int {
	if order := cmp.Or(cmp.Compare(a.Call, b.Call), cmp.Compare(a.Return, b.Return)); order != 0 {
		return order
	}
	switch aUnknown, bUnknown := a.Result.Outcome == history.Unknown, b.Result.Outcome == history.Unknown; {
	case aUnknown && !bUnknown:
		return 1
	case bUnknown && !aUnknown:
		return -1
	}
	return cmp.Compare(a.ID, b.ID)
}
