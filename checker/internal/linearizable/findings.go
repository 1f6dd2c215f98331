package linearizable

import (
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/component"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// suspect is a finding with what it suspects of the keys that no earlier finding is about.
type suspect struct {
	*certificate.Finding
	suspicions []*component.Suspicion
}

// findings looks at the answers that are not as the revisions say. If the values show a violation too, it is proved by them. An
// answer about several keys is a claim about one state of the store, and is wrong by itself. Other wrong revisions beside right
// values are a matter for the check "revisions".
func (l *linear) findings(ctx context.Context) {
	if l.whole.Total == 0 {
		return
	}
	all := suspicions{}
	list := l.suspects(all)
	if len(all) == 0 || l.read(ctx, l.stream.EachOp(ctx, func(op *history.Op) { l.see(all, op) })) {
		for _, s := range list {
			if len(l.refuted) < verdict.Examples && ctx.Err() == nil {
				l.refute(l.confirm(ctx, s))
			}
		}
	}
	l.notes = append(l.notes, fmt.Sprintf("the revisions contradict %s, the first: %s", verdict.Count(l.whole.Total, "response"), l.whole.Findings[0]))
}

// triedKeys is how many keys of a finding are judged by their values.
const triedKeys = 8

// suspects returns the findings that may lead to a counterexample. What only the clock contradicts comes last.
func (l *linear) suspects(all suspicions) (list []suspect) {
	for _, early := range []bool{false, true} {
		for i := range l.whole.Findings {
			s := suspect{Finding: &l.whole.Findings[i]}
			if (s.Kind == certificate.Early) != early || s.Op == nil {
				continue
			}
			keys := append(slices.Clone(s.Keys), shownKeys(s.Op)...)
			for _, key := range keys[:min(len(keys), triedKeys)] {
				if all[key] == nil && !l.rules.Exempt(key) {
					s.suspicions = append(s.suspicions, all.add(s.Op, key, l.rules))
				}
			}
			if len(s.suspicions) > 0 || len(keys) == 0 && !early { // a wrong count may show no key
				list = append(list, s)
			}
		}
	}
	return list
}

// excerptOps is the most operations of a long history in which stale reads are counted.
const excerptOps = 1 << 15

// see takes the next operation of the history.
func (l *linear) see(all suspicions, op *history.Op) {
	if all.see(op); !l.stream.InMemory() && all[op.Request.Key] != nil && len(l.excerpt) < excerptOps {
		l.excerpt = append(l.excerpt, *op)
	}
}

// confirm makes a counterexample of a finding, unless nothing confirms it.
func (l *linear) confirm(ctx context.Context, s suspect) *verdict.Counterexample {
	if c := l.firstProven(ctx, s.suspicions); c != nil {
		return c
	}
	if s.Kind != certificate.Answer && s.Kind != certificate.Early || !wide(&s.Op.Request) {
		return nil
	}
	if !l.verifier.Confirms(s.Finding) {
		l.bugs = append(l.bugs, "a finding failed verification: "+s.String())
		return nil
	}
	c := &verdict.Counterexample{Name: "store", Kind: string(s.Kind), Finding: FindingOf(string(s.Kind), *s.Finding), Why: s.String(), Ops: verdict.InOrder(s.Ops()), Of: l.ops}
	if keys := append(slices.Clone(s.Keys), shownKeys(s.Op)...); len(keys) > 0 {
		c.Name = keys[0]
	}
	if len(s.Keys) > 0 {
		c.Why = keysWord(s.Keys) + ": " + c.Why
	}
	c.Notes, c.Context = []string{"confirmed by replaying the operations in order"}, verdict.Around(l.h, c.Ops)
	return c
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

// FindingOf returns what the order by revisions has found as one of a check's kinds of findings.
func FindingOf(kind string, f certificate.Finding) verdict.Finding {
	found := verdict.Of(kind).About(f.Keys...)
	for _, op := range slices.Backward(f.Ops()) {
		found.Ops = append(found.Ops, op.ID)
	}
	return found
}
