package linearizable

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// search looks for an order that explains all values, for each group of keys that requests join: first where that is easy, and, unless
// something is wrong there, in the others. A stale read proves a violation without a search. In a group that is too hard, each key is
// judged by itself: that can show a violation, but not that there is none.
func (l *linear) search(ctx context.Context) {
	var hard, open []*component.Part
	for _, p := range component.Split(l.h, l.rules) {
		if got, err := component.Search(ctx, p, component.Easy); got == component.Unknown && err == nil {
			hard = append(hard, p)
		} else {
			l.decide(ctx, p, got, err)
		}
	}
	if len(hard) > 0 && len(l.refuted) == 0 {
		if worst, _ := staleReads(l.h, l.rules); worst != nil {
			l.refute(l.stale(ctx, []string{worst.Request.Key}, worst))
		}
	}
	if len(l.refuted) > 0 {
		l.skipped += len(hard)
		return
	}
	for i, p := range hard {
		share, cancel := ShareOfTime(ctx, len(hard)-i+1)
		got, err := component.Search(share, p, component.Hard)
		if got == component.Illegal {
			share = ctx // a violation may use the time of the remaining groups
		}
		if !l.decide(share, p, got, err) && len(p.Keys) > 1 {
			open = append(open, p)
		}
		cancel()
	}
	for _, p := range open {
		for _, key := range p.Keys {
			if len(l.refuted) == verdict.Examples || ctx.Err() != nil {
				return
			}
			alone := p.Only(key)
			if got, err := component.Search(ctx, alone, component.Easy); got == component.Illegal {
				l.decide(ctx, alone, got, err)
			}
		}
	}
}

// refute records a violation, if there is one.
func (l *linear) refute(c *verdict.Counterexample) bool {
	if c != nil {
		l.refuted = append(l.refuted, *c)
	}
	return c != nil
}

// decide takes what a search concluded of a group of keys, and reports whether that leaves nothing open.
func (l *linear) decide(ctx context.Context, p *component.Part, got component.Verdict, err error) bool {
	why := p.Undecided()
	switch {
	case err != nil:
		l.bug(p.Keys, err)
		return true
	case got == component.Illegal && len(l.refuted) >= verdict.Examples:
		l.skipped++
		return true
	case got == component.Illegal:
		c, err := l.prove(ctx, p)
		if l.refute(c) {
			return true
		}
		why = err.Error()
	case got == component.Legal && p.Vague == 0:
		l.inOrder++
		return true
	case got == component.Legal:
		why = fmt.Sprintf("in order but for %s that no search without revisions can compare", verdict.Count(p.Vague, "observation"))
	case verdict.Stopped(ctx) != "":
		why += ": " + verdict.Stopped(ctx)
	}
	l.undecided = append(l.undecided, keysWord(p.Keys)+": "+why)
	return false
}

// bug records evidence that didn't hold when it was checked again.
func (l *linear) bug(keys []string, err error) {
	if err != nil {
		l.bugs = append(l.bugs, keysWord(keys)+": "+err.Error())
	}
}

func keysWord(keys []string) string {
	switch n := len(keys); {
	case n == 1:
		return "key " + keys[0]
	case n > 3:
		return fmt.Sprintf("keys %s and %d more", strings.Join(keys[:3], ", "), n-3)
	}
	return "keys " + strings.Join(keys, ", ")
}

// findings looks at the answers that are not as the revisions say. If the values show a violation too, it is proved by them. An
// answer about several keys is a claim about one state of the store, and is wrong by itself. Other wrong revisions beside right
// values are a matter for the check "revisions".
func (l *linear) findings(ctx context.Context) {
	judged := map[string]bool{}
	for _, early := range []bool{false, true} { // what only the clock contradicts comes last
		for i := range l.whole.Findings {
			if f := &l.whole.Findings[i]; (f.Kind == certificate.Early) == early && len(l.refuted) < verdict.Examples && ctx.Err() == nil {
				l.refute(l.confirm(ctx, f, judged))
			}
		}
	}
	if n := l.whole.Total; n > 0 {
		l.notes = append(l.notes, fmt.Sprintf("the revisions contradict %s, the first: %s", verdict.Count(n, "answer"), l.whole.Findings[0]))
	}
}

// triedKeys is how many keys of a finding are judged by their values.
const triedKeys = 8

// confirm makes a counterexample of a finding, unless its keys have been judged before, or nothing confirms it.
func (l *linear) confirm(ctx context.Context, f *certificate.Finding, judged map[string]bool) *verdict.Counterexample {
	if f.Op == nil {
		return nil
	}
	keys := append(slices.Clone(f.Keys), shownKeys(f.Op)...)
	var fresh []string
	for _, key := range keys[:min(len(keys), triedKeys)] {
		if !judged[key] && !l.rules.Exempt(key) {
			judged[key], fresh = true, append(fresh, key)
		}
	}
	if len(fresh) == 0 && (len(keys) > 0 || f.Kind == certificate.Early) { // a wrong count may show no key
		return nil
	}
	if c := l.stale(ctx, fresh, f.Op); c != nil {
		return c
	}
	if f.Kind != certificate.Answer && f.Kind != certificate.Early || !wide(&f.Op.Request) {
		return nil
	}
	if !certificate.Confirm(l.h, l.rules, &l.whole, f) {
		l.bugs = append(l.bugs, "a finding does not hold: "+f.String())
		return nil
	}
	c := counterexample(f, l.ops)
	if len(f.Keys) > 0 {
		c.Why = keysWord(f.Keys) + ": " + c.Why
	}
	c.Notes, c.Context = []string{"confirmed by carrying the order out again"}, verdict.Around(l.h, c.Ops)
	return &c
}

// shownKeys are the single keys that an operation asked for, or was shown.
func shownKeys(op *history.Op) (keys []string) {
	certificate.Named(&op.Request, func(key string) { keys = append(keys, key) })
	verdict.EachRead(&op.Result, func(kv *history.KV) { keys = append(keys, kv.Key) })
	return keys
}

// wide reports whether a request is about more than the present value of one key.
func wide(r *history.Request) bool {
	return r.Kind == history.Range || r.Kind == history.Txn || r.Revision != 0 || r.End != ""
}
