package certificate

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Verifier checks a certificate against the history: every operation that was answered is in the order once, one of unknown
// outcome at most once; the order agrees with real time; and carrying it out on an empty store gives every answer. Changes
// that no client made are accepted only where a store makes such itself. Of the code that made the certificate, it uses
// only what recognises such changes, what finds keys and reads of the past in requests, and the way back to past revisions.
type Verifier struct {
	rules Rules
	store *model.Store
	eval  model.Evaluator
	shows model.ShowsPrev // by rules
	back  past

	expected  map[*history.Op]bool // answered, and not in the order yet
	unknown   map[int]bool         // operations of unknown outcome that are in it, by number
	tentative []*taken             // revisions that may still get another operation of unknown outcome
	past      []pastRead           // of revisions to come, in their order
	last      bool                 // no more steps are taken
	highest   int                  // the number of the last operation that was looked at

	err   error        // the first mistake
	wrong map[int]bool // by number
}

// enoughWrong is the number of wrong operations at which no more steps are taken. Findings are among the first.
const enoughWrong = 1 << 16

// NewVerifier returns a verifier that has seen nothing.
func NewVerifier(rules Rules) *Verifier {
	return &Verifier{rules: rules, shows: rules.ShowsPrev, store: model.NewStore(), expected: map[*history.Op]bool{}, unknown: map[int]bool{},
		wrong: map[int]bool{}}
}

// Take checks the next steps. ops are the operations that the order has been given since the last time, and last says that no steps follow.
func (v *Verifier) Take(ops []*history.Op, steps []Step, last bool) {
	if v.last {
		return
	}
	v.last = last || len(v.wrong) > enoughWrong
	for _, op := range ops {
		v.highest = max(v.highest, op.ID)
		if op.Result.Outcome == history.OK && v.rules.Judged(op) {
			v.expected[op] = true
			eachPast(op, func(p pastRead) { v.past = append(v.past, p) })
		}
	}
	slices.SortStableFunc(v.past, func(a, b pastRead) int { return cmp.Compare(a.req.Revision, b.req.Revision) })
	v.places(steps)
	v.realTime(steps)
	v.pastReads()
	for _, s := range steps {
		v.step(s)
		v.pastReads()
	}
	for op := range v.expected {
		if v.last || op.Result.Header.Revision < v.store.Revision {
			v.fail(op, "operation %d is missing from the order", op.ID)
			delete(v.expected, op)
		}
	}
	for ; v.last && len(v.past) > 0; v.past = v.past[1:] {
		p := &v.past[0]
		v.fail(p.op, "operation %d read revision %d, which never existed", p.op.ID, p.req.Revision)
	}
}

// Forget says that no later operation will read a revision before this one.
func (v *Verifier) Forget(before int64) { v.back.forget(before) }

// Err is the first mistake in the certificate; nil if it holds.
func (v *Verifier) Err() error { return v.err }

// Confirms checks a finding: its operation, or the one that proves it, has no place in the order, or was answered something else there.
func (v *Verifier) Confirms(f *Finding) bool {
	return v.wrong[f.Op.ID] || f.Op.ID > v.highest || f.With != nil && v.wrong[f.With.ID]
}

func (v *Verifier) fail(op *history.Op, format string, args ...any) {
	if op != nil {
		v.wrong[op.ID] = true
	}
	if v.err == nil {
		v.err = fmt.Errorf(format, args...)
	}
}

// Operation is the step's, as far as is known now; nil if no client made it.
func (s *Step) Operation() *history.Op {
	if s.by != nil {
		return s.by.maker().op
	}
	return s.Op
}

// places checks which operations are in the order.
func (v *Verifier) places(steps []Step) {
	for _, s := range steps {
		if s.by != nil {
			v.tentative = append(v.tentative, s.by)
		} else if s.Op != nil {
			v.place(s.Op)
		}
	}
	v.tentative = slices.DeleteFunc(v.tentative, func(t *taken) bool {
		certain := v.last || t.settled != nil
		if certain {
			v.place(t.maker().op)
		}
		return certain
	})
}

func (v *Verifier) place(op *history.Op) {
	first := false
	switch op.Result.Outcome {
	case history.Fail:
		v.fail(op, "operation %d failed, but is in the order", op.ID)
		return
	case history.Unknown:
		first, v.unknown[op.ID] = !v.unknown[op.ID], true
	default:
		first = v.expected[op]
		delete(v.expected, op)
	}
	if !first {
		v.fail(op, "operation %d is in the order twice", op.ID)
	}
}

// realTime checks that no operation comes before one that had returned when it was called. Those that are still expected come later.
func (v *Verifier) realTime(steps []Step) {
	latest := history.Forever
	for op := range v.expected {
		if !v.last && op.Result.Header.Revision >= v.store.Revision {
			latest = min(latest, op.Return)
		}
	}
	for _, s := range slices.Backward(steps) {
		op := s.Operation()
		if op == nil {
			continue
		}
		if op.Call > latest {
			v.fail(op, "operation %d comes before one that had returned when it was called", op.ID)
		}
		if op.Result.Outcome == history.OK {
			latest = min(latest, op.Return)
		}
	}
}

// pastReads compares the reads of the revisions that were reached.
func (v *Verifier) pastReads() {
	for ; len(v.past) > 0 && v.past[0].req.Revision <= v.store.Revision; v.past = v.past[1:] {
		p, want := v.past[0], history.Result{}
		v.past[0] = pastRead{}
		then, remembered := v.back.at(v.store, p.req)
		if !remembered {
			continue // the order has missed it, too, and says so
		}
		model.Read(then, p.req, &want)
		if d := model.ReadDiffers(p.req, p.res, &want); d != "" {
			v.fail(p.op, "operation %d read revision %d: %s", p.op.ID, p.req.Revision, d)
		}
	}
}

func (v *Verifier) step(s Step) {
	makes := s.Revision > v.store.Revision // a revision
	if s.Revision < v.store.Revision || s.Revision > v.store.Revision+1 {
		v.fail(nil, "revision %d follows revision %d", s.Revision, v.store.Revision)
	}
	op, before := s.Operation(), s.Revision
	if op == nil {
		if !own(v.store, s.Changes, v.rules) {
			v.fail(nil, "revision %d was made by no operation", s.Revision)
		}
		v.apply(s.Revision, s.Changes)
		return
	}
	if makes {
		before--
	}
	answer, changes := v.eval.Eval(v.store, before, &op.Request)
	switch {
	case makes != (len(changes) > 0):
		v.fail(op, "operation %d makes %d changes at revision %d", op.ID, len(changes), s.Revision)
	case op.Result.Outcome != history.OK:
	case op.Result.Header.Revision != s.Revision:
		v.fail(op, "operation %d was served at revision %d, but is in the order at %d", op.ID, op.Result.Header.Revision, s.Revision)
	default:
		if d := model.Differs(&op.Request, &op.Result, &answer, v.shows); d != "" {
			v.fail(op, "operation %d: %s", op.ID, d)
		}
	}
	if makes {
		v.apply(s.Revision, changes)
	}
}

func (v *Verifier) apply(rev int64, changes []model.Change) {
	if !v.last {
		v.back.remember(v.store, rev, changes)
	}
	v.store.Apply(rev, changes)
}
