package health

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/doubt"
)

// What a run has to show before its other verdicts mean something.
const (
	enoughOps     = 50 // operations that succeeded during the load
	enoughOfKind  = 10 // of each kind that was asked so often, or a tenth of what was asked
	enoughInPhase = 10 // in each kind of phase that lasted
)

// These times are multiples of history.Tempo.
const (
	lasting    = 1  // long enough for a phase to be held to enoughInPhase
	recovering = 2  // the same for recovery, which is by definition the time until enough succeeds
	electing   = 10 // how long no client may be served after a majority was lost
)

// Tally counts the operations of a load. The zero value is empty.
type Tally struct {
	ok, all [history.Kinds]int // by kind
	total   int                // that succeeded
	aborted int                // compare-and-swaps among those
}

// Add counts an operation that has returned.
func (t *Tally) Add(op *history.Op) {
	if op.Request.User != "" && op.Result.Outcome == history.Fail {
		return // many requests of users are meant to be refused; see auth.Check
	}
	if op.Result.Outcome == history.OK {
		t.total++
	}
	if op.Result.Aborted {
		t.aborted++
	}
	if kind := op.Request.Kind; kind < history.Kinds {
		if t.all[kind]++; op.Result.Outcome == history.OK || expectedRefusal(op) {
			t.ok[kind]++
		}
	}
}

// Enough reports whether as many operations have succeeded, in all and of each kind, as the check "activity" asks for. It allows for
// some more that are under way and will fail.
func (t *Tally) Enough() bool {
	const underWay = 10 // of each kind
	return t.total >= enoughOps && len(t.scarce(underWay)) == 0 && !t.onlyAborted()
}

// onlyAborted reports whether all compare-and-swaps were aborted, and there were too many for that to be chance.
func (t *Tally) onlyAborted() bool {
	return t.aborted >= enoughOps && t.aborted >= t.ok[history.CAS]
}

// scarce returns the kinds of operations of which too few have succeeded, if some more fail.
func (t *Tally) scarce(more int) (kinds []history.Kind) {
	for kind := range history.Kinds {
		if n := t.all[kind]; n >= enoughOfKind && t.ok[kind] < min(enoughOfKind, (n+more)/10) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// activity checks that enough happened for the other verdicts to mean something: a run with few operations, or with faults that did
// nothing, passes every other check. It never says Fail.
type activity struct {
	planned   bool
	tally     Tally
	readBack  bool // an answer has shown a value
	progress  *progress
	isolation *isolation

	unmet      []*history.Fault // during which operations may still be called, by the end of that time
	met        map[*history.Fault]bool
	lastReturn time.Duration
}

// Activity starts the check "activity".
func Activity(w *check.Window) check.Follower {
	h := w.History
	a := &activity{progress: newProgress(h), isolation: newIsolation(h), met: map[*history.Fault]bool{}, lastReturn: math.MinInt64}
	a.planned = h.Meta.LoadEnd != 0 || len(h.Faults) > 0 || h.Meta.Planned != 0
	for i := range h.Faults {
		a.unmet = append(a.unmet, &h.Faults[i])
	}
	slices.SortFunc(a.unmet, func(f, g *history.Fault) int { return cmp.Compare(heldUntil(f), heldUntil(g)) })
	return a
}

func (a *activity) Step(_ context.Context, w *check.Window) {
	if !a.planned {
		return
	}
	for _, op := range w.Due {
		for len(a.unmet) > 0 && heldUntil(a.unmet[0]) < op.Call {
			a.meet()
		}
		a.readBack = a.readBack || showsValue(op.Result)
		a.lastReturn = max(a.lastReturn, op.Return)
		a.isolation.add(op)
		if a.progress.add(op); underLoad(w.History, op) {
			a.tally.Add(op)
		}
	}
	a.progress.reach(w.Until)
}

func showsValue(r history.Result) bool {
	return len(r.KVs) > 0 || slices.ContainsFunc(r.Responses, showsValue)
}

// meet finds out whether an operation was under way during the next fault, after all that were called until its healing.
func (a *activity) meet() {
	a.met[a.unmet[0]] = a.lastReturn >= verdict.FaultBegin(*a.unmet[0])
	a.unmet = a.unmet[1:]
}

// heldUntil is when a fault's healing began. A command can end between two requests, and nothing undoes it, so it counts for longer.
func heldUntil(f *history.Fault) time.Duration {
	until := cmp.Or(f.Heal, verdict.FaultEnd(*f))
	if f.Does(history.Writes) {
		return max(until, verdict.FaultBegin(*f)+time.Second)
	}
	return until
}

func (a *activity) Result(_ context.Context, w *check.Window) verdict.Result {
	f, h, total := w.Findings("activity"), w.History, a.tally.total
	if !a.planned {
		return f.Done(0, "", "not a planned run")
	}
	if h.Meta.Lossy && total > 0 && !a.readBack { // no other check judges the answers of such a store
		f.Doubt(doubt.NothingReadBack, "no read returned a value, so nothing shows that the store keeps any write")
	}
	a.isolation.judge(f)
	if h.Meta.Listed() {
		return a.ofList(f, w)
	}
	f.Need(doubt.TooFewOperations, history.Coverage{Name: "successful-operations", Needed: enoughOps, Got: total,
		Gap: fmt.Sprintf("only %s succeeded, and %d %s", verdict.Count(total, "operation"), enoughOps, TooFewOperations)})
	for _, kind := range a.tally.scarce(0) {
		f.Doubt(doubt.TooFewOfAKind, "only %d of %d %s operations succeeded", a.tally.ok[kind], a.tally.all[kind], kind)
	}
	if a.tally.onlyAborted() {
		f.Doubt(doubt.TooFewOfAKind, "all %d compare-and-swaps that were served were aborted, so none of them could be checked", a.tally.aborted)
	}
	for len(a.unmet) > 0 {
		a.meet()
	}
	faults(f, a.met)
	lost := a.progress.judge(f) // its doubts come last, so a result that names one has no other kind
	summary := fmt.Sprintf("%s succeeded while the load ran, including late warm-up operations, and %s took effect",
		verdict.Count(total, "operation"), verdict.Count(h.FaultCount(), "fault"))
	if lost > 0 {
		summary += fmt.Sprintf("; %s without a majority are not counted", certificate.Ago(lost))
	}
	return f.Done(w.Stream.Ops, summary, "")
}

// ofList judges a load that is a list of requests. It is as small as its author wanted, and its faults needn't meet a request.
func (a *activity) ofList(f *check.Findings, w *check.Window) verdict.Result {
	if a.tally.total == 0 {
		f.Doubt(doubt.TooFewOperations, "none of the listed requests succeeded")
	}
	for i := range w.History.Faults {
		a.met[&w.History.Faults[i]] = true
	}
	faults(f, a.met)
	return f.Done(w.Stream.Ops, fmt.Sprintf("%d of the listed requests succeeded, and %s took effect", a.tally.total, verdict.Count(w.History.FaultCount(), "fault")), "")
}

// expectedRefusal reports whether a refusal is the store's proper answer to a request that cleans up or has come too late. A workload
// can't avoid these, and they show as much as a success does. Other refusals don't count: if no read or write of a kind succeeds,
// nothing is known about that kind.
func expectedRefusal(op *history.Op) bool {
	return op.Result.Outcome == history.Fail && op.Result.Error != "" && op.Result.Error == op.Request.Kind.TooLate()
}

// underLoad reports whether an operation was under way during the load: a store that can't keep up spends the load on operations that were
// due in the warm-up, and is active all the same.
func underLoad(h *history.History, op *history.Op) bool {
	return op.Stage == history.Load || op.Stage == history.Warmup && op.Return > h.Meta.LoadStart
}

// faults: every planned fault was carried out, saw its own effect, and met operations.
func faults(f *check.Findings, met map[*history.Fault]bool) {
	if n := f.History.Meta.Planned - f.History.FaultCount(); n > 0 && !f.History.Meta.Interrupted {
		f.Doubt("fault-never-ran", "%d of %d planned faults never ran", n, f.History.Meta.Planned)
	}
	judgeOutside(f)
	for i := range f.History.Faults {
		fault := &f.History.Faults[i]
		switch {
		case fault.Failed(history.MissedServer): // even in a storm, because the other faults have probably missed it, too
			f.Doubt(history.MissedServer, "fault %s on %s: %s", fault.Name, verdict.NodeList(fault.Nodes), fault.Error)
		case fault.Beside, fault.Storm && !fault.HealFailed(): // it may fail
		case fault.Repeated && !fault.MayRemain(): // the next attempt is judged
		case doubtOutside(f, fault):
		case fault.Error != "":
			f.Doubt(failureOf(fault), "fault %s on %s: %s", fault.Name, verdict.NodeList(fault.Nodes), fault.Error)
		case !fault.TookEffect:
			f.Doubt("fault-without-effect", "fault %s on %s at %s had no effect", fault.Name, verdict.NodeList(fault.Nodes), f.History.When(verdict.FaultBegin(*fault)))
		case fault.End > 0 && fault.End < f.History.Meta.LoadStart: // it has struck while the cluster formed
		case !met[fault]:
			f.Doubt("fault-without-load", "no operation was in flight during fault %s on %s at %s",
				fault.Name, verdict.NodeList(fault.Nodes), f.History.When(verdict.FaultBegin(*fault)))
		}
	}
}

// failureOf names the doubt about a fault that ended with an error.
func failureOf(fault *history.Fault) string {
	switch {
	case len(fault.Nodes) == 0: // there was no leader, or the event that it waited for didn't come
		return doubt.FaultNeverStruck
	case fault.HealFailed():
		return "fault-not-healed"
	}
	return "fault-failed"
}

// TooFewOperations ends the reason of a run that was too short.
const TooFewOperations = "are needed for the verdicts to mean something"
