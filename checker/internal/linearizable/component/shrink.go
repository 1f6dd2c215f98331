package component

import (
	"context"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// shrink returns few operations of the part that are still illegal. Every step keeps a legal history legal, so that the
// result's being illegal proves that the part is:
//
//   - a prefix in time, where what had not returned becomes unknown;
//   - the time from a write of the only key on, which replaces whatever happened before;
//   - without a key: transactions that compared it do what they did, ranges do not show it;
//   - without an operation that changed nothing;
//   - without what a write was answered, and what it compared: it does what it did, whatever it finds;
//   - an acknowledged write becomes one of unknown outcome, if nothing needs it then, so that it is left out.
//
// illegal decides; where it cannot, it says false. If the part itself is not illegal, it is returned as it is. When ctx ends,
// Shrink returns the smallest part so far.
func shrink(ctx context.Context, p *Part, illegal func(*Part) bool) *Part {
	s := &shrinking{part: p, illegal: illegal}
	if len(p.Ops) > fewOps {
		s.shortestPrefix(ctx)
	}
	for before := -1; before != s.weight() && ctx.Err() == nil; {
		before = s.weight()
		s.dropKeys(ctx)
		if len(s.part.Ops) > readable {
			s.shortSuffix(ctx)
		}
		s.each(ctx, func(o *Op) bool { return o.Result != nil && quiet(o.Request, o.Result) }, func(Op) []Op { return nil })
		s.each(ctx, func(o *Op) bool { return o.Result != nil && !quiet(o.Request, o.Result) }, func(o Op) []Op { return []Op{mute(o)} })
		s.each(ctx, func(o *Op) bool { return !o.Maybe }, func(o Op) []Op { return []Op{unknown(o)} })
	}
	return s.part
}

const (
	fewOps   = 64 // so few keep their end: cutting it makes writes unknown, and an acknowledged one explains more
	readable = 16 // so few keep their beginning, too
)

type shrinking struct {
	part    *Part
	illegal func(*Part) bool
	cut     bool // it is being cut in time
}

// weight is what shrinking lessens.
func (s *shrinking) weight() int {
	n := len(s.part.Keys)
	for i := range s.part.Ops {
		n += 100
		if s.part.Ops[i].Result != nil {
			n++
		}
	}
	return n
}

// unknown forgets that an operation was answered.
func unknown(o Op) Op {
	o = mute(o)
	o.Maybe, o.Return, o.Revision = true, verdict.Forever, 0
	return o
}

// mute forgets what an operation saw: it does what it did.
func mute(o Op) Op {
	if o.Result != nil {
		o.Request, o.Result = did(o.Request, o.Result), nil
	}
	return o
}

// did returns a request that always makes the changes that another one made, without its conditions.
func did(req *history.Request, res *history.Result) *history.Request {
	switch {
	case req.Kind == history.CAS && res.Succeeded:
		return &history.Request{Kind: history.Put, Key: req.Key, Value: req.Value, Lease: req.Lease}
	case req.Kind != history.Txn:
		return req
	}
	out := &history.Request{Kind: history.Txn}
	for i, sub := range model.Side(req, res.Succeeded) {
		if i < len(res.Responses) {
			sub = *did(&sub, &res.Responses[i])
		}
		if !sub.ReadOnly() {
			out.Then = append(out.Then, sub)
		}
	}
	return out
}

// try takes a part if it is illegal. One with more operations of unknown outcome is harder to decide, and is not taken,
// but for a cut in time.
func (s *shrinking) try(p *Part) bool {
	if p = p.useful(); len(p.Ops) > 0 && (s.cut || p.open() <= s.part.open()) && s.illegal(p) {
		s.part = p
		return true
	}
	return false
}

// open is how many operations are of unknown outcome.
func (p *Part) open() (n int) {
	for i := range p.Ops {
		if p.Ops[i].Maybe {
			n++
		}
	}
	return n
}

// useful is the part without operations of unknown outcome that nothing needs, and without the ends of leases that nothing is put under.
func (p *Part) useful() *Part {
	dropped := newDemand(newProblem(p)).dropUseless()
	under := map[int64]bool{}
	var ops []Op
	for i := range p.Ops {
		if !dropped[i] {
			ops = append(ops, p.Ops[i])
			for sub := range model.Requests(p.Ops[i].Request) {
				under[sub.Lease] = true
			}
		}
	}
	return p.with(slices.DeleteFunc(ops, func(o Op) bool { return o.Lease != 0 && !under[o.Lease] }))
}

// shortestPrefix finds the earliest moment by whose returns the part is illegal.
func (s *shrinking) shortestPrefix(ctx context.Context) {
	var ends []time.Duration
	for i := range s.part.Ops {
		if !s.part.Ops[i].Maybe {
			ends = append(ends, s.part.Ops[i].Return)
		}
	}
	slices.Sort(ends)
	whole := s.part
	s.cut = true
	sort.Search(len(ends), func(i int) bool { return ctx.Err() == nil && s.try(whole.prefix(ends[i])) })
	s.cut = false
}

func (p *Part) prefix(end time.Duration) *Part {
	var ops []Op
	for _, o := range p.Ops {
		switch {
		case o.Call > end || o.Return > end && o.Result != nil && quiet(o.Request, o.Result):
			continue
		case o.Return > end:
			o = unknown(o)
		}
		ops = append(ops, o)
	}
	return p.with(ops)
}

// shortSuffix cuts the beginning off a register's operations. It tries the last write, and then ones that lie further and further back.
func (s *shrinking) shortSuffix(ctx context.Context) {
	p := s.part
	if len(p.Keys) > 1 || slices.ContainsFunc(p.Ops, func(o Op) bool { return o.Lease != 0 }) {
		return
	}
	problem := newProblem(p)
	if len(problem.names.versions) > 0 { // a version counts the earlier writes
		return
	}
	var writes []int
	for i, o := range p.Ops {
		if !o.Maybe && mute(o).Request.Kind == history.Put && o.Request.Options == nil {
			writes = append(writes, i)
		}
	}
	for back := 1; back <= len(writes) && ctx.Err() == nil; back *= 2 {
		if s.try(problem.suffix(writes[len(writes)-back])) {
			return
		}
	}
}

// suffix returns the operations from a write on. Those that may lie before the write lose their answers. Of those that certainly do,
// only the last write of each value that is still needed stays, so that readers can see where the value came from.
func (p *problem) suffix(write int) *Part {
	from, to := p.Ops[write].Call, p.Ops[write].Return
	needed := map[cell]bool{}
	for i, o := range p.Ops {
		if o.Call > to {
			for _, c := range p.facts[i].needs {
				needed[c] = true
			}
		}
	}
	var ops []Op
	for i, o := range slices.Backward(p.Ops) {
		makes := p.facts[i].makes
		switch {
		case o.Maybe || o.Call > to:
			ops = append(ops, o)
		case p.facts[i].quiet:
		case o.Return >= from:
			ops = append(ops, mute(o))
		case len(makes) == 1 && needed[makes[0]]:
			delete(needed, makes[0])
			ops = append(ops, mute(o))
		}
	}
	slices.Reverse(ops)
	return p.with(ops)
}

// dropKeys leaves keys out, one after another.
func (s *shrinking) dropKeys(ctx context.Context) {
	for _, key := range s.part.Keys {
		if len(s.part.Keys) == 1 || ctx.Err() != nil {
			return
		}
		rest := slices.DeleteFunc(slices.Clone(s.part.Keys), func(k string) bool { return k == key })
		if p := s.part.on(rest); p.Lost == "" {
			s.try(p)
		}
	}
}

// each changes all operations of some kind: first many together, then fewer and fewer.
func (s *shrinking) each(ctx context.Context, kind func(*Op) bool, change func(Op) []Op) {
	for chunk := max(len(s.part.Ops)/2, 1); chunk > 0; chunk /= 2 {
		for at := 0; at < len(s.part.Ops) && ctx.Err() == nil; at += chunk {
			all := s.part.Ops
			end := min(at+chunk, len(all))
			if !slices.ContainsFunc(all[at:end], func(o Op) bool { return kind(&o) }) {
				continue
			}
			ops := slices.Clone(all[:at])
			for _, o := range all[at:end] {
				if kind(&o) {
					ops = append(ops, change(o)...)
				} else {
					ops = append(ops, o)
				}
			}
			s.try(s.part.with(append(ops, all[end:]...)))
		}
	}
}
