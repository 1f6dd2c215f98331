package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// harmWarnings describes the errors and the unavailable members that the run didn't cause on purpose. They may break no guarantee and no
// claim, but they are news in any run. An imported history may not show its faults.
func (s *Summary) harmWarnings(h *history.History) []string {
	if s.Latency.Untimed || h.Meta.HasTrait(traits.Imported) {
		return nil
	}
	return append(s.errorWarnings(), s.downtimeWarnings(h)...)
}

// Errors are worth a warning from this share of the operations, and from this number.
const (
	notableErrorShare = .01
	notableErrors     = 5
)

// errorWarnings says so if a notable share of the operations failed, apart from those during faults and the recoveries from them.
func (s *Summary) errorWarnings() []string {
	all := s.Latency.Count(latency.Filter{Phase: latency.Quiet, Outcomes: latency.Every})
	failed := s.Latency.Count(latency.Filter{Phase: latency.Quiet, Outcomes: []history.Outcome{history.Fail, history.Unknown}})
	byClass := map[string]int64{}
	for _, o := range s.Outcomes {
		switch {
		case o.Outcome == history.OK:
		case s.explained(o):
			failed -= o.Count // their phases aren't known, so what remains is a lower bound
		default:
			byClass[cmp.Or(o.Class, OutcomeWord(o.Outcome))] += o.Count
		}
	}
	share := float64(failed) / float64(max(1, all))
	if failed < notableErrors || share < notableErrorShare {
		return nil
	}
	if r, ok := s.mainRefusal(); ok && r.count >= failed { // it has its own warning
		return nil
	}
	warning := fmt.Sprintf("%s of %s operations (%s) failed or got no response", claims.Thousands(failed), claims.Thousands(all), units.ShowShare(share))
	if len(s.Faults) > 0 {
		return []string{warning + " outside of faults and recoveries"}
	}
	class := mostCommon(byClass)
	return []string{fmt.Sprintf("%s; most common: %s (%s)", warning, verdict.ClipLine(class, 60), claims.Thousands(byClass[class]))}
}

// mostCommon returns the key with the highest count, and of several, the first in the alphabet.
func mostCommon(counts map[string]int64) (most string) {
	for key, count := range counts {
		if count > counts[most] || count == counts[most] && key < most {
			most = key
		}
	}
	return most
}

// provokedErrors are the responses of a working store to requests that workloads send on purpose.
var provokedErrors = []string{
	history.LeaseNotFound, history.LeaseExists, history.KeyNotFound, history.NotElected, history.RevisionCompacted, history.FutureRevision,
}

// explained reports whether the load itself has caused an error, or another line reports that it may not be one.
func (s *Summary) explained(o Outcome) bool {
	switch {
	case slices.Contains(provokedErrors, o.Class), o.Class == history.Cancelled:
		return true
	case strings.HasSuffix(o.Class, history.ConnectionLimit), history.Unfamiliar(o.Class):
		return true
	}
	rejected := o.Outcome == history.Fail && !history.NotSent(o.Class) && !slices.Contains(limits, o.Class)
	testsRejections := s.Meta.Listed() || s.Meta.HasTrait(traits.ProvokesRejections)
	return rejected && testsRejections
}

// notableDowntime is how long a member must fail its status requests. A single one may just be slow.
const notableDowntime = 2 * time.Second

// downtimeWarnings names the members that were unavailable during the load for another reason than a fault, each with its longest downtime.
func (s *Summary) downtimeWarnings(h *history.History) (warnings []string) {
	const most = 3
	statuses := h.StatusesBetween(s.Latency.Start, s.loadEnd())
	faults := verdict.IndexFaults(h)
	for i, node := range h.Meta.Nodes {
		spans := slices.DeleteFunc(downtimes(statuses, node, s.loadEnd()), func(span Span) bool { return followsFault(h, faults, node, span) })
		if len(spans) == 0 {
			continue
		}
		name := string(node)
		if len(h.Meta.Endpoints) == len(h.Meta.Nodes) {
			name += " (" + verdict.ClipLine(h.Meta.Endpoints[i], 60) + ")"
		}
		longest := slices.MaxFunc(spans, func(a, b Span) int { return cmp.Compare(a.Length(), b.Length()) })
		warnings = append(warnings, fmt.Sprintf("%s was down or unresponsive %s", name, s.fromUntil(longest)))
	}
	return spelling.FirstFew(warnings, most, "%d more members were down or unresponsive")
}

// downtimes returns the notable times in which a member answered no status request. A process that has exited has its own line.
func downtimes(statuses []history.Status, node history.NodeID, end time.Duration) (spans []Span) {
	var since time.Duration
	failures := 0
	finish := func(at time.Duration) {
		if failures > 1 && at-since >= notableDowntime {
			spans = append(spans, Span{since, at})
		}
		failures = 0
	}
	for i := range statuses {
		switch status := &statuses[i]; {
		case status.Node != node:
		case status.Up, status.State == "exited", len(status.Unreadable) > 0:
			finish(status.At)
		case failures == 0:
			since, failures = status.At, 1
		default:
			failures++
		}
	}
	finish(end)
	return spans
}

// followsFault reports whether a fault may have caused a member's downtime. A fault on other members counts, too, because some stores
// answer nothing without a quorum. A fault's own targets may be down until they have recovered.
func followsFault(h *history.History, faults *moments.Index[history.Fault], node history.NodeID, down Span) bool {
	for f := range faults.Between(down.From-max(notableDowntime, h.Meta.RecoveryTime()), down.From+notableDowntime) {
		aftermath := notableDowntime
		if slices.Contains(f.Nodes, node) {
			aftermath = h.Meta.RecoveryTime()
		}
		if f.MayRemain() || down.From-aftermath <= verdict.FaultEnd(*f) {
			return true
		}
	}
	return false
}
