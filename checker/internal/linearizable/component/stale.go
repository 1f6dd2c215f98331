package component

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// Suspicion is an answer that may be wrong: an operation saw a value of a key. One look at every operation of the history decides
// whether it is certainly wrong. That is so in two cases:
//
//   - Nothing that was called before the operation returned can have left that value.
//   - A write of something else was over when the operation was called, and everything that can have left the value was over when
//     that write was called. In every order, the write comes after all of these, and the operation after the write. So none of them
//     made the last change of the key before the operation.
//
// Nothing else in the history matters to this argument, so there can't be a false alarm. An absent key counts as a value, which the
// empty store had at first. A write under a lease can leave it too, because its end deletes what the write put there, but not what a
// later write did.
type Suspicion struct {
	Key       string
	op        *history.Op
	saw       Text
	source    *history.Op // of the writes that can have left what op saw, the one that returned last
	newer     *history.Op // of the writes of something else that were over when op was called, the one that was called last
	left      Text        // by newer
	late      *history.Op // a write of what op saw that was called after op had returned
	notSource *history.Op // an operation that asked for what op saw, and can't have left it
	elsewhere *history.Op // a write of what op saw to another key
}

// Suspect is for an operation that answered. See must then be called with every operation of the history, in any order.
func Suspect(op *history.Op, key string, rules certificate.Rules) *Suspicion {
	s := &Suspicion{Key: key, op: op}
	if op.Result.Outcome != history.OK || !judged(&rules, op) || rules.Exempt(key) {
		return s
	}
	alone := &Part{Keys: []string{key}, store: &store{all: []string{key}, showsPrev: rules.ShowsPrev}}
	if alone.add(fresh(op, 0)); len(alone.Ops) != 1 {
		return s
	}
	r := &reader{names: number(alone), showsPrev: alone.showsPrev}
	for _, c := range r.of(&alone.Ops[0]).needs {
		if c.value != anything {
			s.saw = Text{Known: true, Absent: c.value == absent, Value: r.names.texts[c.value]}
			break
		}
	}
	return s
}

// See takes an operation of the history.
func (s *Suspicion) See(op *history.Op) {
	if !s.saw.Known || op.ID == s.op.ID {
		return
	}
	writes, certain := s.writes(nil, &op.Request, &op.Result, op.Result.Outcome == history.OK)
	if len(writes) == 0 {
		if op.Request.Kind.SetsValue() && !s.saw.Absent && op.Request.Value == s.saw.Value && op.Request.Key != s.Key && s.elsewhere == nil {
			s.elsewhere = op
		}
		return
	}
	last, asked := writes[len(writes)-1], slices.ContainsFunc(writes, s.leaves)
	source := op.Result.Outcome != history.Fail && (s.leaves(last) || asked && !certain)
	if asked && !source {
		s.notSource = op
	}
	switch {
	case source && op.Call > s.op.Return:
		if s.late == nil || op.Call < s.late.Call {
			s.late = op
		}
	case source:
		if s.source == nil || verdict.Over(op) > verdict.Over(s.source) {
			s.source = op
		}
	case certain && op.Return < s.op.Call && (s.newer == nil || op.Call > s.newer.Call):
		s.newer, s.left = op, Text{Known: true, Absent: last.Kind == history.Delete, Value: last.Value}
		if last.Kind == history.Append {
			s.left.Value = "…" + last.Value
		}
	}
}

// writes adds the writes of the key that a request may have carried out, in their order, and reports whether it certainly carried out
// all of them.
func (s *Suspicion) writes(list []*history.Request, req *history.Request, res *history.Result, answered bool) (writes []*history.Request, certain bool) {
	switch {
	case req.Kind == history.Txn:
		certain = true
		for n, side := range [][]history.Request{req.Then, req.Else} {
			if answered && res.Succeeded != (n == 0) {
				continue
			}
			for i := range side {
				known, answer := answered, &history.Result{}
				if i < len(res.Responses) {
					answer = &res.Responses[i]
				} else if side[i].Kind == history.Txn || side[i].Kind == history.CAS {
					known = false
				}
				var sure bool
				list, sure = s.writes(list, &side[i], answer, known)
				certain = certain && sure
			}
		}
		return list, certain
	case req.ReadOnly() || !certificate.OnKeys(req.Kind) || !req.Covers(s.Key), req.Kind == history.CAS && answered && !res.Succeeded:
		return list, true
	}
	return append(list, req), answered
}

// leaves reports whether a write can leave what the operation saw.
func (s *Suspicion) leaves(w *history.Request) bool {
	switch {
	case s.saw.Absent:
		return w.Kind == history.Delete || w.MayLease()
	case w.Kind == history.Append:
		return strings.HasSuffix(s.saw.Value, w.Value)
	}
	return w.Kind != history.Delete && w.Value == s.saw.Value
}

// Proof is the few operations that show the answer to be wrong, what they say of the key, as a part without an order, and the reason in
// one sentence. It is nil if the answer may be right.
func (s *Suspicion) Proof() (few []history.Op, p *Part, why string) {
	p = &Part{Keys: []string{s.Key}, store: &store{showsPrev: func(*history.Request, bool) bool { return false }}}
	add := func(op *history.Op, req history.Request, res *history.Result) {
		o := Op{ID: op.ID, Call: op.Call, Return: verdict.Over(op), Request: &req, Result: res, Maybe: op.Result.Outcome == history.Unknown}
		few, p.Ops = append(few, *op), append(p.Ops, o)
	}
	possible := s.source != nil || s.saw.Absent // the value may have been there at all
	switch {
	case !s.saw.Known, possible && (s.newer == nil || s.source != nil && verdict.Over(s.source) >= s.newer.Call):
		return nil, nil, ""
	case possible:
		add(s.newer, s.left.written(s.Key), nil)
		if !s.saw.Absent {
			add(s.source, s.saw.written(s.Key), nil)
		}
	case s.late != nil:
		add(s.late, s.saw.written(s.Key), nil)
	case s.notSource != nil:
		few = append(few, *s.notSource)
	}
	answer := &history.Result{Outcome: history.OK}
	if !s.saw.Absent {
		answer.KVs = []history.KV{{Key: s.Key, Value: s.saw.Value}}
	}
	add(s.op, history.Request{Kind: history.Get, Key: s.Key}, answer)
	slices.SortFunc(few, func(a, b history.Op) int { return cmp.Or(cmp.Compare(a.Call, b.Call), cmp.Compare(a.ID, b.ID)) })
	for i := range p.Ops {
		p.Ops[i].ID = slices.IndexFunc(few, func(op history.Op) bool { return op.ID == p.Ops[i].ID })
	}
	slices.SortFunc(p.Ops, func(a, b Op) int { return cmp.Compare(a.ID, b.ID) })
	return few, p, s.why(possible)
}

// Kind is the kind of finding, for an answer that has a proof.
func (s *Suspicion) Kind() string {
	possible := s.source != nil || s.saw.Absent
	switch {
	case possible && s.op.Stage == history.Final: // all members had caught up by then
		return broken.Lost
	case possible && certificate.Wrote(&s.op.Request, &s.op.Result):
		return broken.LostUpdate
	case possible:
		return broken.Stale
	case s.late != nil:
		return broken.Future
	case s.notSource == nil:
		return broken.NeverWritten
	case s.notSource.Result.Outcome == history.Fail:
		return broken.FailedWrite
	}
	return broken.Intermediate
}

// Finding is the value of an answer that has a proof.
func (s *Suspicion) Finding() verdict.Finding {
	found := verdict.OfOps(s.Kind(), s.op.ID).About(s.Key)
	if found.Kind == broken.Future {
		found.Complete([]history.Op{*s.op}) // the read was wrong before the write was even called
	}
	if proof := cmp.Or(s.late, s.notSource); s.source != nil || s.saw.Absent {
		found.Ops = append(found.Ops, s.newer.ID)
	} else if proof != nil {
		found.Ops = append(found.Ops, proof.ID)
	}
	return found
}

// why says why an answer is wrong. possible means that the value may have been there at some time.
func (s *Suspicion) why(possible bool) string {
	saw := s.op.Name() + " saw "
	if s.op.Request.Kind == history.Append {
		saw = s.op.Name() + " appended to "
	}
	switch saw += s.saw.String(); {
	case possible:
		wrote, behind := "which wrote "+s.left.String(), ""
		if appended, ok := strings.CutPrefix(s.left.Value, "…"); ok {
			wrote = fmt.Sprintf("which appended %q", strings.TrimSpace(appended))
		} else if s.left.Absent {
			wrote = "which deleted it"
		}
		if a, b := s.newer.Result.Header.Revision, s.op.Result.Header.Revision; 0 < b && b < a {
			behind = fmt.Sprintf(" (revision %d vs. %d)", a, b)
		}
		return fmt.Sprintf("%s, but %s, %s, had returned %s%s before it was called", saw, s.newer.Name(), wrote, certificate.Ago(s.op.Call-s.newer.Return), behind)
	case s.late != nil:
		return fmt.Sprintf("%s, but returned %s before %s, which wrote it, was called", saw, certificate.Ago(s.late.Call-s.op.Return), s.late.Name())
	case s.notSource == nil && s.elsewhere != nil:
		return fmt.Sprintf("%s, which was never written to this key; op %d wrote it to another key, %q", saw, s.elsewhere.ID, s.elsewhere.Request.Key)
	case s.notSource == nil:
		return saw + ", which was never written"
	case s.notSource.Result.Outcome == history.Fail:
		return fmt.Sprintf("%s, whose write, op %d, was reported as failed (%s)", saw, s.notSource.ID, cmp.Or(s.notSource.Result.Error, "no reason given"))
	}
	return fmt.Sprintf("%s, which %s wrote and replaced before it committed", saw, s.notSource.Name())
}

func (t Text) String() string {
	if t.Absent {
		return "no value"
	}
	return fmt.Sprintf("%q", verdict.ClipText(strings.TrimSpace(t.Value), verdict.ValueShown))
}

// written is a request that leaves the text at a key.
func (t Text) written(key string) history.Request {
	if t.Absent {
		return history.Request{Kind: history.Delete, Key: key}
	}
	return history.Request{Kind: history.Put, Key: key, Value: t.Value}
}
