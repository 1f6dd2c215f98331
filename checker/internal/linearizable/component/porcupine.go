package component

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"github.com/anishathalye/porcupine"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
	"github.com/whitewater-kv/whitewater/internal/records/optext"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
)

// Limits of one search of Porcupine. With each step, it remembers a state and one bit for each operation.
const (
	porcupineSteps = 1 << 20
	porcupineBits  = 1 << 31
)

// Porcupine searches with Anish Athalye's Porcupine. It shares nothing with Search but the model of the store.
func Porcupine(ctx context.Context, p *Part) Verdict { return PorcupineWithin(ctx, p, porcupineSteps) }

// PorcupineWithin is Porcupine with a limit on the steps of the search, for each operation.
func PorcupineWithin(ctx context.Context, p *Part, effort int) Verdict {
	if ctx.Err() != nil {
		return Unknown
	}
	m := &modelling{part: p, ctx: ctx, effort: effort}
	got := porcupine.CheckOperationsTimeout(m.model(nil), p.operations(verdict.Forever), 0)
	switch {
	case m.stopped:
	case got == porcupine.Illegal:
		return Illegal
	case got == porcupine.Ok:
		return Legal
	}
	return Unknown
}

// modelling is one search of Porcupine.
type modelling struct {
	part    *Part
	ctx     context.Context
	steps   int
	effort  int  // the most steps for each operation
	stopped bool // at a limit: what was concluded means nothing
}

// state is a store after some operations. States are equal if their texts are.
type state struct {
	*replay
	text      string
	remaining int // completed operations that haven't been carried out
}

// step carries out an operation. One of unknown outcome that would change nothing has to wait until the end, where it stands for one that
// never happened. Otherwise, Porcupine would try every subset of them.
func (s state) step(o *Op) (ok bool, after state) {
	mayWait := o.Maybe && o.Return == verdict.Forever && o.Lease == 0
	if mayWait && s.remaining > 0 {
		if _, changes := model.Eval(s.Store, s.Revision, o.Request); len(changes) == 0 {
			return false, s
		}
	}
	next := s.clone()
	if differs := next.do(o); differs != "" {
		return false, s
	}
	if !o.Maybe {
		s.remaining--
	}
	return true, state{next, next.contents(true), s.remaining}
}

func (m *modelling) model(name func(*Op) string) porcupine.Model {
	return porcupine.Model{
		Init: func() any { return state{newReplay(m.part), "", len(m.part.Ops) - m.part.open()} },
		Step: func(at, in, _ any) (bool, any) {
			m.steps++
			if ops := len(m.part.Ops); m.steps > min(porcupineSteps, porcupineBits/ops) || m.steps/ops > m.effort || m.ctx.Err() != nil {
				m.stopped = true
				return false, at
			}
			return at.(state).step(in.(*Op))
		},
		Equal: func(a, b any) bool { return a.(state).text == b.(state).text },
		DescribeOperation: func(in, _ any) string {
			if o := in.(*Op); o.ID != None {
				return name(o)
			}
			return fmt.Sprintf("lease %x ends", in.(*Op).Lease)
		},
		DescribeState: func(at any) string { return escape.HTML(at.(state).contents(false)) }, // the page's tooltips take it as HTML
	}
}

func (p *Part) operations(forever time.Duration) (out []porcupine.Operation) {
	for i := range p.Ops {
		o := &p.Ops[i]
		out = append(out, porcupine.Operation{ClientId: i, Input: o, Call: int64(o.Call), Return: int64(min(o.Return, forever))})
	}
	return out
}

// Picture is Porcupine's own page for the few operations of a counterexample, or nil if the time was too short.
func Picture(ctx context.Context, h *history.History, p *Part) []byte {
	end := time.Duration(0)
	for i := range p.Ops {
		if end = max(end, p.Ops[i].Call); p.Ops[i].Return != verdict.Forever {
			end = max(end, p.Ops[i].Return)
		}
	}
	m := &modelling{part: p, ctx: ctx, effort: porcupineSteps}
	model := m.model(func(o *Op) string { return label(h.Ops[o.ID], o) })
	_, info := porcupine.CheckOperationsVerbose(model, p.operations(end+1), 0)
	if m.stopped {
		return nil
	}
	m.ctx, m.steps = context.Background(), 0 // drawing it carries out again what was found
	var page bytes.Buffer
	if err := porcupine.Visualize(model, info, &page); err != nil {
		return nil
	}
	return page.Bytes()
}

// label describes a recorded operation in a few words: "op 98: get r9 → 3". It leaves out the revisions and versions of values.
func label(op history.Op, checked *Op) string {
	const maxLength = 40       // in characters, for the request and for the response
	if checked.Result == nil { // the value that it replaced plays no part
		op.Result.Prev = nil
	}
	op.Result.Said, op.Result.KVs, op.Result.Prev = nil, onlyValues(op.Result.KVs), onlyValues(op.Result.Prev)
	asked, told := optext.Say(op)
	return fmt.Sprintf("op %d: %s → %s", op.ID, verdict.ClipText(asked, maxLength), verdict.ClipText(told, maxLength))
}

func onlyValues(all []history.KV) (plain []history.KV) {
	for _, kv := range all {
		plain = append(plain, history.KV{Key: kv.Key, Value: kv.Value})
	}
	return plain
}
