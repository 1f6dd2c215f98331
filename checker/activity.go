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

// What a run has to show before its other verdicts mean something.
const (
	enoughOps     = 50           // operations that succeeded during the load
	enoughOfKind  = 10           // of each kind that was asked so often, or a tenth of what was asked
	enoughInPhase = 10           // in each kind of phase that lasted
	lasting       = time.Second  // long enough for a phase to be held to it
	recovering    = 2 * lasting  // the same for recovery, which is by definition the time until enough succeeds
	electing      = 10 * lasting // how long no client may be served after a majority was lost
)

// checkActivity checks that enough happened for the other verdicts to mean something: a run with few operations, or with faults that did
// nothing, passes every other check. It never says Fail.
func checkActivity(_ context.Context, h *history.History, _ Limits) Result {
	f := newFindings(h)
	if h.Meta.LoadEnd == 0 && len(h.Faults) == 0 && h.Meta.Planned == 0 {
		return f.done(0, "", "not a planned run")
	}
	ok, all := map[history.Kind]int{}, map[history.Kind]int{}
	total := 0
	for i := range h.Ops {
		op := &h.Ops[i]
		if !underLoad(h, op) || op.Request.User != "" && op.Result.Outcome == history.Fail {
			continue // many requests of users are meant to be refused; see checkAuth
		}
		all[op.Request.Kind]++
		switch {
		case op.Result.Outcome == history.OK:
			ok[op.Request.Kind]++
			total++
		case expectedRefusal(op):
			ok[op.Request.Kind]++
		}
	}
	if total < enoughOps {
		f.doubt("only %d operations succeeded, and %d %s", total, enoughOps, TooFewOperations)
	}
	for kind := range history.Pause {
		if n := all[kind]; n >= enoughOfKind && ok[kind] < min(enoughOfKind, n/10) {
			f.doubt("only %d of %d %s operations succeeded", ok[kind], n, kind)
		}
	}
	lost := f.progress()
	f.faults()
	summary := fmt.Sprintf("%d operations succeeded while the load ran, late ones of the warm-up included, and %d faults took effect", total, h.FaultCount())
	if lost > 0 {
		summary += fmt.Sprintf("; %s without a majority are not counted", certificate.Ago(lost))
	}
	return f.done(len(h.Ops), summary, "")
}

// expectedRefusal reports whether a refusal is the store's proper answer to a request that cleans up or has come too late. A workload
// can't avoid these, and they show as much as a success does. Other refusals don't count: if no read or write of a kind succeeds,
// nothing is known about that kind.
func expectedRefusal(op *history.Op) bool {
	if op.Result.Outcome != history.Fail {
		return false
	}
	switch op.Request.Kind {
	case history.Revoke, history.KeepAlive:
		return op.Result.Error == "lease not found"
	case history.Proclaim:
		return op.Result.Error == "not elected"
	case history.Compact:
		return op.Result.Error == "compacted"
	}
	return false
}

// underLoad reports whether an operation was under way during the load: a store that can't keep up spends the load on operations that were
// due in the warm-up, and is active all the same.
func underLoad(h *history.History, op *history.Op) bool {
	return op.Stage == history.Load || op.Stage == history.Warmup && op.Return > h.Meta.LoadStart
}

// progress asks for successful operations whenever a majority of the members can work, whatever else is broken: some in each kind of phase,
// because a run without them shows nothing about it, and one every few seconds. It returns for how long faults left no majority.
func (f *findings) progress() (lost time.Duration) {
	returns := []time.Duration{f.h.Meta.LoadStart}
	for i := range f.h.Ops {
		if op := &f.h.Ops[i]; op.Result.Outcome == history.OK && op.Return > f.h.Meta.LoadStart && op.Return < f.h.Meta.LoadEnd {
			returns = append(returns, op.Return)
		}
	}
	returns = append(returns, f.h.Meta.LoadEnd)
	slices.Sort(returns)
	phases := history.Phases(f.h)
	excused := withoutMajority(f.h)
	for i := range excused {
		excused[i].to = elected(excused[i].to, phases, returns)
	}
	lasted, ok, counted := map[string]time.Duration{}, map[string]int{}, map[string]*history.Op{}
	for _, p := range phases {
		without := overlap(excused, p.From, p.To)
		lasted[p.Name] += p.To - p.From - without
		if p.Name == "faulty" {
			lost += without
		}
	}
	for i := range f.h.Ops {
		op := &f.h.Ops[i]
		if !underLoad(f.h, op) || op.Result.Outcome != history.OK {
			continue
		}
		// It counts wherever it was under way: a store that can't keep up spends one phase on the operations of another.
		at := sort.Search(len(phases), func(i int) bool { return phases[i].To > op.Due })
		for ; at < len(phases) && phases[at].From <= op.Return; at++ {
			p := phases[at]
			from, to := max(p.From, op.Due), min(p.To, op.Return+1)
			if overlap(excused, from, to) < to-from && counted[p.Name] != op {
				ok[p.Name]++
				counted[p.Name] = op
			}
		}
	}
	for _, phase := range []struct {
		name  string
		limit time.Duration
	}{{"quiet", lasting}, {"faulty", lasting}, {"recovery", recovering}} {
		if n, lasted := ok[phase.name], lasted[phase.name]; lasted >= phase.limit && n < enoughInPhase {
			f.doubt("only %d operations succeeded in the %s phase of %s", n, phase.name, certificate.Ago(lasted))
		}
	}
	if longest, since := longestGap(returns, f.h.Meta.LoadStart, f.h.Meta.LoadEnd, excused); longest > electing {
		f.doubt("no operation succeeded for %s from %s on, although a majority of the members could work", certificate.Ago(longest), f.h.When(since))
	}
	return lost
}

// elected is when members that have a majority again first served a client: they must elect a leader first. If none was served before the next
// fault, or within the limit, that is not excused.
func elected(healed time.Duration, phases []history.Phase, returns []time.Duration) time.Duration {
	until := healed + electing
	for _, p := range phases {
		if p.Name == "faulty" && p.To > healed {
			until = min(until, p.From)
		}
	}
	if at, _ := slices.BinarySearch(returns, healed); at < len(returns) && returns[at] < until {
		return returns[at]
	}
	return healed
}

// faults: every planned fault was carried out, saw its own effect, and met operations.
func (f *findings) faults() {
	if n := f.h.Meta.Planned - f.h.FaultCount(); n > 0 && !f.h.Meta.Interrupted {
		f.doubt("%d of %d planned faults never ran", n, f.h.Meta.Planned)
	}
	for i := range f.h.Faults {
		fault := &f.h.Faults[i]
		from, to := max(fault.Active, fault.Start), fault.Heal
		if to == 0 {
			to = verdict.FaultEnd(*fault)
		}
		switch {
		case fault.Beside: // it may fail
		case fault.Error != "":
			f.doubt("fault %s on %v: %s", fault.Name, fault.Nodes, fault.Error)
		case !fault.TookEffect:
			f.doubt("fault %s on %v at %s took no effect", fault.Name, fault.Nodes, f.h.When(verdict.FaultBegin(*fault)))
		case !slices.ContainsFunc(f.h.Ops, func(op history.Op) bool { return op.Call <= to && op.Return >= from }):
			f.doubt("no operation was under way during fault %s on %v at %s", fault.Name, fault.Nodes, f.h.When(verdict.FaultBegin(*fault)))
		}
	}
}

// TooFewOperations ends the reason of a run that was too short.
const TooFewOperations = "are needed for the verdicts to mean something"
