package checker

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// checkAvailability measures how long no operation succeeded around each fault. It never fails.
func checkAvailability(_ context.Context, h *history.History, _ Limits) Result {
	f := newFindings(h)
	var all, writes []*history.Op // that succeeded, in the order of their calls
	var returns []time.Duration
	end := time.Duration(0)
	for i := range h.Ops {
		op := &h.Ops[i]
		if len(h.Faults) == 0 || op.Stage == history.Final || op.Stage == history.Probe {
			continue
		}
		end = max(end, op.Return)
		if op.Result.Outcome != history.OK || op.Request.Local() { // a member answers these alone
			continue
		}
		all, returns = append(all, op), append(returns, op.Return)
		if !op.Request.ReadOnly() && op.Request.Kind != history.KeepAlive {
			writes = append(writes, op)
		}
	}
	if len(all) == 0 {
		return f.done(0, "", "no fault, or no operation that succeeded")
	}
	returns = append(returns, end)
	slices.Sort(returns)
	worst := time.Duration(0)
	for i := range h.Faults {
		fault := &h.Faults[i]
		active := verdict.FaultBegin(*fault)
		gap, _ := longestGap(returns, fault.Start, verdict.FaultEnd(*fault), nil)
		worst = max(worst, gap)
		line := fmt.Sprintf("%s %v at %s: longest time without success %s, first success %s after it began",
			fault.Name, fault.Nodes, h.When(active), certificate.Ago(gap), firstAfter(all, active))
		if fault.Heal > 0 {
			line += fmt.Sprintf(", %s after healing began", firstAfter(all, fault.Heal))
		}
		if write := firstAfter(writes, active); write != "never" {
			line += fmt.Sprintf("; first write %s after it began", write)
		}
		f.note("%s", line)
	}
	return f.done(len(h.Faults), fmt.Sprintf("%s; the longest time around one without a successful operation was %s", verdict.Count(len(h.Faults), "fault"), certificate.Ago(worst)), "")
}

// firstAfter returns how long after a moment the first operation succeeded, of those called at that moment or later.
func firstAfter(ops []*history.Op, at time.Duration) string {
	first := verdict.Forever
	for i := sort.Search(len(ops), func(i int) bool { return ops[i].Call >= at }); i < len(ops) && ops[i].Call < first; i++ {
		first = min(first, ops[i].Return)
	}
	if first == verdict.Forever {
		return "never"
	}
	return certificate.Ago(first - at)
}

// longestGap is the longest time between two moments in a row, of those that overlap a span, and when it began. Excused periods don't count.
func longestGap(moments []time.Duration, from, to time.Duration, excused []period) (longest, since time.Duration) {
	at := sort.Search(len(moments), func(i int) bool { return moments[i] > from })
	for i := max(at, 1); i < len(moments) && moments[i-1] < to; i++ {
		if gap := moments[i] - moments[i-1] - overlap(excused, moments[i-1], moments[i]); gap > longest {
			longest, since = gap, moments[i-1]
		}
	}
	return longest, since
}
