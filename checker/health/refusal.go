package health

import (
	"regexp"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/history/lastwords"
)

// noAnswer matches the errors that only say that a member didn't answer.
var noAnswer = regexp.MustCompile(`(?i)deadline|time(d )?out|cancel|\bEOF\b|connection|broken pipe|not sent`)

// refusalOf returns the error with which most of some members refused their last read after the load, without the parts that vary. It is ""
// if they gave no reason of their own.
func refusalOf(h *history.History, members []history.NodeID) (commonest string) {
	times, seen := map[string]int{}, map[history.NodeID]bool{}
	for _, s := range slices.Backward(h.Statuses) {
		if s.Unserved == "" || seen[s.Node] || !slices.Contains(members, s.Node) {
			continue
		}
		seen[s.Node] = true
		if reason := s.ReadError(); reason != "" && !noAnswer.MatchString(reason) {
			reason = lastwords.Words{Message: reason}.Signature()
			if times[reason]++; times[reason] > times[commonest] {
				commonest = reason
			}
		}
	}
	return commonest
}
