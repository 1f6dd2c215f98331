package health

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
)

// availability checks that the store serves whenever it can, and measures how long no operation succeeded around each fault.
type availability struct {
	stalls      *stalls         // nil = they can't be judged
	returns     moments.Sorter  // of operations that succeeded
	recent      []time.Duration // those of the last step, after the last one before it
	end         time.Duration
	wrote       time.Duration // when the last write that succeeded was sent
	all, writes *moments.Firsts
	longest     []time.Duration // by fault: between two successes
}

const availabilityCheck = "availability"

// Availability starts the check "availability".
func Availability(w *check.Window) check.Follower {
	var marks []time.Duration
	for _, fault := range w.History.Faults {
		marks = append(marks, verdict.FaultBegin(fault), fault.Heal)
	}
	return &availability{stalls: newStalls(w.History), all: moments.NewFirsts(marks), writes: moments.NewFirsts(marks), longest: make([]time.Duration, len(w.History.Faults))}
}

func (a *availability) Step(_ context.Context, w *check.Window) {
	if a.stalls != nil {
		a.stalls.step(w)
	}
	if len(w.History.Faults) == 0 {
		return
	}
	for _, op := range w.Due {
		if op.Result.Outcome == history.OK && isWrite(op) {
			a.wrote = op.Call
		}
		if op.Stage == history.Final || op.Stage == history.Probe {
			continue
		}
		a.end = max(a.end, op.Return)
		if op.Result.Outcome != history.OK || op.Request.Local() || op.Result.Aborted { // a member may answer these alone
			continue
		}
		a.returns.Add(op.Return)
		a.all.Add(op.Call, op.Return)
		if isWrite(op) {
			a.writes.Add(op.Call, op.Return)
		}
	}
	a.measure(w.History.Faults, a.returns.Before(w.Until))
}

func isWrite(op *history.Op) bool {
	return !op.Request.ReadOnly() && op.Request.Kind != history.KeepAlive && !op.Result.Aborted
}

// measure takes the next returns, in order.
func (a *availability) measure(faults []history.Fault, returns []time.Duration) {
	if len(returns) == 0 {
		return
	}
	a.recent = append(slices.Delete(a.recent, 0, max(0, len(a.recent)-1)), returns...)
	for i := 0; i < len(faults) && faults[i].Start < a.recent[len(a.recent)-1]; i++ {
		if end := verdict.FaultEnd(faults[i]); end > a.recent[0] {
			a.longest[i] = max(a.longest[i], longestGap(a.recent, faults[i].Start, end))
		}
	}
}

func (a *availability) Result(_ context.Context, w *check.Window) verdict.Result {
	f, h := w.Findings(availabilityCheck), w.History
	if a.stalls != nil {
		a.stalls.judge(f, w.Limits)
	}
	judgeChanges(f)
	judgeElections(f, w.Limits)
	judgeTrials(f, w.Limits)
	if len(a.recent) == 0 {
		return f.Done(0, "", "no fault, or no operation that succeeded")
	}
	a.measure(h.Faults, []time.Duration{a.end})
	for i := range h.Faults {
		fault := &h.Faults[i]
		if fault.Storm {
			continue
		}
		active := verdict.FaultBegin(*fault)
		line := fmt.Sprintf("%s %v at %s: longest time without success %s, first success %s after it started",
			fault.Name, fault.Nodes, h.When(active), certificate.Ago(a.longest[i]), firstAfter(a.all, active))
		if fault.Heal > 0 {
			line += fmt.Sprintf(", %s after healing started", firstAfter(a.all, fault.Heal))
		}
		if write := firstAfter(a.writes, active); write != "never" {
			line += fmt.Sprintf("; first write %s after it started", write)
		}
		f.Note("%s", line)
	}
	if a.stalls == nil {
		return f.Done(0, "", "the history doesn't show when faults were active")
	}
	if why, suspicious := a.unjudged(h, len(f.Filed.Excused) > 0); why != "" {
		res := f.Done(0, "", why)
		if res.Verdict == verdict.Skipped {
			check.Untested(&res, "records", why)
			res.Incidental = !suspicious
		}
		return res
	}
	worst := certificate.Ago(slices.Max(a.longest))
	faults := len(slices.DeleteFunc(slices.Clone(h.Faults), func(f history.Fault) bool { return f.Storm }))
	return f.Done(faults, fmt.Sprintf("%s; the longest time without a successful operation around a fault was %s", verdict.Count(faults, "fault"), worst), "")
}

// suspiciousTempos is how long a fault must last for it to be remarkable that the other members served nothing; see history.Tempo.
const suspiciousTempos = 3

// unjudged says why the absence of a stall proves nothing, or returns "". excused says that a stall was found, and has an excuse.
// suspicious says that there was an outage, and not just too little time for one.
func (a *availability) unjudged(h *history.History, excused bool) (why string, suspicious bool) {
	m, disturbed, shortest := &h.Meta, disturbancesIn(h), a.stalls.cluster.shortest
	calmFor := func(within period, least time.Duration) bool {
		return slices.ContainsFunc(disturbed.calm(within, m.Nodes, len(m.Nodes)/2+1), func(p calmPeriod) bool { return p.to-p.from >= least })
	}
	checkedProgress := slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return requiresProgress(&f) })
	for i, fault := range h.Faults {
		during := period{verdict.FaultBegin(fault), min(fault.Heal, m.LoadEnd)}
		length := during.to - during.from
		silent := a.longest[i] >= min(length*9/10, shortest) // some answers were on their way when it began
		switch {
		case fault.Storm && checkedProgress: // a check waits long enough to prove a stall, and records a gap if it can't
		case !silent || excused || !calmFor(during, suspiciousTempos*history.Tempo(m.ElectionTimeout)):
		case calmFor(during, shortest):
			return fmt.Sprintf("nothing succeeded for %s around %s at %s, but there were too few failed requests to prove a stall",
				certificate.Ago(a.longest[i]), fault.Name, h.When(during.from)), true
		default:
			return fmt.Sprintf("the quorum served no requests during %s at %s, but a stall must last at least %s",
				fault.Name, h.When(during.from), certificate.Ago(shortest)), true
		}
	}
	if storm := h.Storm(); storm != nil && a.wrote > storm.Heal {
		return "", false // the load went on until the majority had made progress, and would have lasted long enough for a stall
	}
	if checkedProgress {
		return "", false // the same goes for a progress check
	}
	if !calmFor(period{m.LoadStart, m.LoadEnd}, shortest) {
		return fmt.Sprintf("the check needs a healthy quorum for at least %s", certificate.Ago(shortest)), false
	}
	return "", false
}

// firstAfter returns how long after a moment the first operation succeeded, of those called at that moment or later.
func firstAfter(of *moments.Firsts, at time.Duration) string {
	if first, ok := of.After(at); ok {
		return certificate.Ago(first - at)
	}
	return "never"
}

// longestGap is the longest time between two moments in a row, of those that overlap a span.
func longestGap(all []time.Duration, from, to time.Duration) (longest time.Duration) {
	at := sort.Search(len(all), func(i int) bool { return all[i] > from })
	for i := max(at, 1); i < len(all) && all[i-1] < to; i++ {
		longest = max(longest, all[i]-all[i-1])
	}
	return longest
}
