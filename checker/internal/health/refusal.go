package health

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// refusalOf returns the error with which most of some members refused their last read after the load, without the parts that vary. It is ""
// if they gave no reason of their own.
func refusalOf(h *history.History, members []history.NodeID) (commonest string) {
	times, seen := map[string]int{}, map[history.NodeID]bool{}
	for _, s := range slices.Backward(h.Statuses) {
		if s.Unserved == "" || seen[s.Node] || !slices.Contains(members, s.Node) {
			continue
		}
		seen[s.Node] = true
		if s.Refused() {
			reason := lastwords.Words{Message: s.ReadError()}.Signature()
			times[reason]++
			if times[reason] > times[commonest] {
				commonest = reason
			}
		}
	}
	return commonest
}
