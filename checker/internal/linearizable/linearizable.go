// Package linearizable judges whether all operations can have happened one after another, each between its call and its return.
//
// The store's revisions give an order without a search (package certificate). If it explains every answer, it proves the whole
// history, and is checked again by other code. If an answer differs, or too little is known of the revisions, the values decide. The
// single keys of a long history are checked as a stream (package registers). For the rest, a search (package component) finds an order, or
// a few operations that have none.
package linearizable

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/internal/registers"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// Check judges a whole history.
func Check(ctx context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	p, rules := h.Piece(), certificate.NewRules(h.Meta.Judge == "linearizable")
	f := Follow(h.Stream(), rules)
	f.Take(ctx, p, rules.Learn(p.Ops))
	res, _ := f.Result(ctx, lim.OrDefaults()) // memory can always be read
	return res
}

// Follower takes a history piece by piece. It orders the operations by their revisions, and has other code check that order.
type Follower struct {
	stream    *history.Stream
	rules     certificate.Rules
	order     *certificate.Order
	verifier  *certificate.Verifier
	compacted compacting
	ops       int // that are judged
	started   bool
	registers *registers.Checker // has seen all operations so far; nil = that needs a pass of its own
}

// Follow begins to judge a stream. The caller lets the rules learn from each piece.
func Follow(s *history.Stream, rules certificate.Rules) *Follower {
	return &Follower{stream: s, rules: rules, order: certificate.NewOrder(rules, len(s.Outline.Watches) > 0), verifier: certificate.NewVerifier(rules)}
}

// Take takes the next piece, with the requests that were new to the rules. It returns the oldest revision that an operation has read
// although it was forgotten; 0 if none has. Such reads aren't compared.
func (f *Follower) Take(ctx context.Context, p *history.Piece, news []history.Request) (missed int64) {
	for _, op := range p.Ops {
		if f.compacted.see(op); f.rules.Judged(op) {
			f.ops++
		}
	}
	steps := f.order.Take(ctx, p, news)
	if out := f.order.Outcome(); out.Undecided == "" || out.Revision > 1 || out.Total > 0 {
		f.verifier.Take(p.Ops, steps, p.Until == history.Forever || out.Undecided != "")
	}
	f.checkRegisters(p)
	return f.order.Missed()
}

// checkRegisters saves byValues a pass over a long history, if its first piece shows that the revisions won't decide.
func (f *Follower) checkRegisters(p *history.Piece) {
	if !f.started && !f.stream.InMemory() && f.Outcome().Undecided != "" {
		f.registers = registers.New(f.rules)
	}
	f.started = f.started || len(p.Ops) > 0
	if f.registers != nil {
		feed(f.registers, p)
	}
}

// Forget lets go of the revisions before one.
func (f *Follower) Forget(before int64) {
	f.order.Forget(before)
	f.verifier.Forget(before)
}

// Ops is how many of the operations so far are judged.
func (f *Follower) Ops() int { return f.ops }

// Outcome is what the revisions have shown so far.
func (f *Follower) Outcome() certificate.Outcome { return f.order.Outcome() }

// Result concludes after the last piece. Evidence that doesn't hold when it is checked again is a bug of Whitewater, and no verdict. An
// error is one of reading the stream again, which the time limit doesn't bound.
func (f *Follower) Result(ctx context.Context, lim verdict.Limits) (verdict.Result, error) {
	if f.ops == 0 {
		return verdict.Result{Verdict: verdict.Skipped, Why: "no operation read or wrote a key"}, nil
	}
	l := &linear{stream: f.stream, h: f.stream.Outline, lim: lim, rules: f.rules, whole: f.Outcome(), verifier: f.verifier, ops: f.ops}
	if l.certify(); !l.certified {
		l.findings(ctx)
		if len(l.refuted) == 0 {
			l.byValues(ctx, f.registers)
			f.registers = nil
		}
	}
	l.compactions(ctx, &f.compacted)
	if len(l.refuted) > 0 {
		l.countStale()
	}
	return l.result(), l.err
}

// linear is one judgement under way.
type linear struct {
	stream    *history.Stream  // or the part of it that is being searched
	h         *history.History // its outline
	lim       verdict.Limits
	rules     certificate.Rules
	whole     certificate.Outcome
	verifier  *certificate.Verifier
	certified bool
	excerpt   []history.Op // of a long history: the operations on the keys of findings

	ops       int      // that are judged
	inOrder   int      // how many groups of keys a search found in order
	streamed  int      // how many keys needed no search
	undecided []string // why others are not decided
	skipped   int      // how many have no counterexample, because there were enough others
	bugs      []string
	notes     []string
	excused   verdict.Result           // the excuses that were used, and the Doubt and Why of one that doesn't pass
	refuted   []verdict.Counterexample // violations that are certain, in the order in which they were found
	err       error                    // of reading the stream
}

// certify accepts the order by revisions if it explains everything, and other code agrees.
func (l *linear) certify() {
	if !l.whole.Certified() {
		return
	}
	if err := l.verifier.Err(); err != nil {
		l.bugs = append(l.bugs, "the certificate failed verification: "+err.Error())
		return
	}
	note := fmt.Sprintf("certificate: revision 1 to %d", l.whole.Revision)
	if n := l.whole.Unknown; n > 0 {
		note += fmt.Sprintf("; of %s of unknown outcome, %d took effect", verdict.Count(n, "write"), l.whole.Attributed)
	}
	if n := l.whole.Foreign; n > 0 {
		note += fmt.Sprintf("; %s made by the store itself (expired leases, lock keys) or by other clients", verdict.Count(n, "revision"))
	}
	l.certified, l.notes = true, append(l.notes, note)
}

// read records an error of reading the stream again, and reports whether there was none. If a limit ended it, the verdict is undecided.
func (l *linear) read(ctx context.Context, err error) bool {
	switch {
	case err == nil:
	case ctx.Err() != nil || errors.Is(err, verdict.ErrMemory):
		l.undecided = append(l.undecided, err.Error())
	default:
		l.err = err
	}
	return err == nil
}

// result is the verdict: any violation; else anything undecided; else a pass.
func (l *linear) result() verdict.Result {
	res := verdict.Result{Verdict: verdict.Pass, Ops: l.ops, Keys: l.rules.Keys(), Details: l.notes, Excused: l.excused.Excused}
	for i := range l.refuted {
		c := &l.refuted[i]
		c.Finding.Check = "linearizable"
		c.Finding.Complete(c.Ops)
	}
	res.Counterexample = l.refuted[:min(len(l.refuted), verdict.Examples)]
	for _, c := range l.refuted[len(res.Counterexample):] {
		res.Details = append(res.Details, c.Why)
	}
	if l.skipped > 0 {
		res.Details = append(res.Details, verdict.Count(l.skipped, "group")+" of keys may be wrong as well")
	}
	res.Details = append(res.Details, l.undecided...)
	if l.streamed > 0 {
		res.Details = append(res.Details, fmt.Sprintf("%s found linearizable as registers, without a search", verdict.Count(l.streamed, "key")))
	}
	if l.inOrder > 0 {
		res.Details = append(res.Details, fmt.Sprintf("%s of keys found linearizable by search", verdict.Count(l.inOrder, "group")))
	}
	what := fmt.Sprintf("%s on %s", verdict.Count(l.ops, "operation"), verdict.Count(l.rules.Keys(), "key"))
	switch {
	case len(l.bugs) > 0:
		res.Verdict, res.Bug, res.Why = verdict.Unknown, l.bugs[0], "the checker's own result failed verification"
	case len(l.refuted) > 0:
		res.Verdict, res.Why = verdict.Fail, verdict.FirstOf(l.refuted[0].Why, len(l.refuted))
		res.Undecided = l.excused.Why
		if len(l.undecided) > 0 && !l.certified {
			res.Undecided = "undecided: " + verdict.FirstOf(l.undecided[0], len(l.undecided))
		}
	case l.excused.Doubt != "":
		res.Verdict, res.Doubt, res.Why = verdict.Unknown, l.excused.Doubt, l.excused.Why
	case l.certified:
		res.Why = what + ": the revisions define a linearization, which was verified against every response"
	case len(l.undecided) > 0:
		res.Verdict, res.Why = verdict.Unknown, fmt.Sprintf("undecided: revisions are inconclusive because %s; in the search by value, %s",
			l.uncertified(), verdict.FirstOf(l.undecided[0], len(l.undecided)))
		// A server that speaks etcd's API may have other users, and the history shows only the keys of the run.
		if res.OtherWriters = l.whole.Gap && l.whole.Total == 0 && l.h.Meta.Features > 0; res.OtherWriters {
			res.Why = "other clients probably write to this store; " + res.Why
		}
	default:
		res.Why = what + ": a linearization explains every value"
	}
	return res
}

// uncertified is why there is no certificate.
func (l *linear) uncertified() string {
	if n := l.whole.Total; n > 0 {
		return "the revisions contradict " + verdict.Count(n, "response")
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
	return context.WithTimeoutCause(ctx, part, fmt.Errorf("its share of %s, %v, ran out", verdict.TimeLimit, part.Round(time.Millisecond)))
}
