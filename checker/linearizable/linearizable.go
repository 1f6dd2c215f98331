// Package linearizable judges whether all operations can have happened one after another, each between its call and its return.
//
// The store's revisions give an order without a search (package certificate). If it explains every answer, it proves the whole
// history, and is checked again by other code. If an answer differs, or too little is known of the revisions, the values decide: a
// search (package component) finds an order, or a few operations that have none.
package linearizable

import (
	"context"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Check judges a whole history. Evidence that doesn't hold when it is checked
// again is a bug of Whitewater, and no verdict.
func Check(ctx context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	l := &linear{h: h, rules: lim.Rules(h)}
	for i := range h.Ops {
		if l.rules.Judged(&h.Ops[i]) {
			l.ops++
		}
	}
	if l.ops == 0 {
		return verdict.Result{Verdict: verdict.Skipped, Why: "no operation read or wrote a key"}
	}
	if l.certify(ctx, lim); l.whole.Certificate == nil {
		l.findings(ctx)
		if len(l.refuted) == 0 {
			l.search(ctx)
		}
	}
	l.compactions()
	if len(l.refuted) > 0 {
		if _, note := staleReads(h, l.rules); note != "" {
			l.notes = append(l.notes, note)
		}
	}
	return l.result()
}

// linear is one judgement under way.
type linear struct {
	h         *history.History
	rules     certificate.Rules
	whole     certificate.Outcome
	ops       int      // that are judged
	inOrder   int      // how many groups of keys a search found in order
	undecided []string // why others are not decided
	skipped   int      // how many have no counterexample, because there were enough others
	bugs      []string
	notes     []string
	refuted   []verdict.Counterexample // violations that are certain, in the order in which they were found
}

// certify orders the whole store by its revisions, and has the order checked by other code.
func (l *linear) certify(ctx context.Context, lim verdict.Limits) {
	l.whole = lim.Order(ctx, l.h)
	cert := l.whole.Certificate
	if cert == nil {
		return
	}
	if err := certificate.Verify(l.h, l.rules, cert); err != nil {
		l.bugs = append(l.bugs, "the certificate does not hold: "+err.Error())
		l.whole.Certificate = nil
		return
	}
	note := fmt.Sprintf("certificate: revision 1 to %d", l.whole.Revision)
	if n := l.whole.Unknown; n > 0 {
		note += fmt.Sprintf("; of %s of unknown outcome, %d happened", verdict.Count(n, "write"), l.whole.Attributed)
	}
	if len(cert.Foreign) > 0 {
		note += fmt.Sprintf("; %s made by the store itself (ends of leases, lock keys) or by other clients", verdict.Count(len(cert.Foreign), "revision"))
	}
	l.notes = append(l.notes, note)
}

// result is the verdict: any violation; else anything undecided; else a pass.
func (l *linear) result() verdict.Result {
	res := verdict.Result{Verdict: verdict.Pass, Ops: l.ops, Keys: l.rules.Keys(), Details: l.notes}
	res.Counterexample = l.refuted[:min(len(l.refuted), verdict.Examples)]
	for _, c := range l.refuted[len(res.Counterexample):] {
		res.Details = append(res.Details, c.Why)
	}
	if l.skipped > 0 {
		res.Details = append(res.Details, verdict.Count(l.skipped, "group")+" of keys may be wrong as well")
	}
	res.Details = append(res.Details, l.undecided...)
	if l.inOrder > 0 {
		res.Details = append(res.Details, fmt.Sprintf("%s of keys found in order by search", verdict.Count(l.inOrder, "group")))
	}
	what := fmt.Sprintf("%s on %s", verdict.Count(l.ops, "operation"), verdict.Count(l.rules.Keys(), "key"))
	switch {
	case len(l.bugs) > 0:
		res.Verdict, res.Bug, res.Why = verdict.Unknown, l.bugs[0], "evidence did not hold when it was checked again"
	case len(l.refuted) > 0:
		res.Verdict, res.Why = verdict.Fail, verdict.FirstOf(l.refuted[0].Why, len(l.refuted))
	case l.whole.Certificate != nil:
		res.Why = what + ": the revisions give one order, which explains every answer and was checked again"
	case len(l.undecided) > 0:
		res.Verdict, res.Why = verdict.Unknown, fmt.Sprintf("undecided: by revisions, because %s; by values, %s", l.uncertified(), verdict.FirstOf(l.undecided[0], len(l.undecided)))
	default:
		res.Why = what + ": one order explains every value"
	}
	return res
}

// uncertified is why there is no certificate.
func (l *linear) uncertified() string {
	if n := l.whole.Total; n > 0 {
		return "the revisions contradict " + verdict.Count(n, "answer")
	}
	return l.whole.Undecided
}

// ShareOfTime is a context for one of n tasks that are left: it may take its part of the time twice.
func ShareOfTime(ctx context.Context, n int) (context.Context, context.CancelFunc) {
	deadline, ok := ctx.Deadline()
	if !ok {
		return context.WithCancel(ctx)
	}
	part := 2 * time.Until(deadline) / time.Duration(n+1)
	return context.WithTimeoutCause(ctx, part, fmt.Errorf("its share of %s, %v, was over", verdict.TimeLimit, part.Round(time.Millisecond)))
}
