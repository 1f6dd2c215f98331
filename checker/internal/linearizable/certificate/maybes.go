package certificate

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// maybes are the operations of unknown outcome, by the effects that they would have. It also keeps the revisions that any of several
// such operations can have made.
type maybes struct {
	by      map[effect][]*candidate
	open    []*taken // the oldest first
	partial bool     // options were left out, so that no operation fits proves nothing
	// bounded forgets what is settled, and settles the oldest of many open revisions.
	bounded bool
}

// effect is a change by which an operation can be recognized: a put of a value, an append to a key, or the deletion of a key or of a range. That
// of a range has no key.
type effect struct {
	kind       history.Kind
	key, value string
}

// candidate is an operation of unknown outcome.
type candidate struct {
	op      *history.Op
	floor   mark   // what the store had reached before it was called
	held    *taken // the revision that it made so far, and may leave for another
	settled bool   // it made its revision for good
}

// taken is a revision that one of several operations made.
type taken struct {
	options []*candidate
	settled *candidate // the one that made it for good; nil = it may change
}

// takenLimit is how many revisions are kept of which it may turn out that another operation made them, if that is bounded.
const takenLimit = 1024

// effects calls do for everything that may be seen of an operation. A transaction may ask for the same twice.
func effects(op *history.Op, do func(effect)) {
	eachNamed(&op.Request, func(req *history.Request) {
		switch {
		case req.Kind == history.Put || req.Kind == history.CAS:
			do(effect{history.Put, req.Key, req.Value})
		case req.Kind == history.Delete && req.End != "":
			do(effect{kind: history.Delete})
		case req.Kind == history.Append || req.Kind == history.Delete:
			do(effect{kind: req.Kind, key: req.Key})
		}
	})
}

func (m *maybes) add(c *candidate) {
	if m.by == nil {
		m.by = map[effect][]*candidate{}
	}
	effects(c.op, func(e effect) {
		if n := len(m.by[e]); n == 0 || m.by[e][n-1] != c {
			m.by[e] = append(m.by[e], c)
		}
	})
}

// suspects returns the operations that asked for one of the changes.
func (m *maybes) suspects(f *fact) []*candidate {
	for i := range f.changes {
		if ch := &f.changes[i]; !ch.Deleted {
			return slices.Concat(m.by[effect{history.Put, ch.KV.Key, ch.KV.Value}], m.by[effect{kind: history.Append, key: ch.KV.Key}])
		}
	}
	return slices.Concat(m.by[effect{kind: history.Delete, key: f.changes[0].KV.Key}], m.by[effect{kind: history.Delete}])
}

// take gives a revision to one of its options, moving others on (an augmenting path of Kuhn's bipartite matching); nil if each
// is needed elsewhere.
func (m *maybes) take(options []*candidate) *taken {
	t := &taken{options: options}
	if !match(t, map[*candidate]bool{}) {
		return nil
	}
	if len(t.options) == 1 {
		m.settle(t)
		return t
	}
	if m.open = append(m.open, t); m.bounded && len(m.open) > takenLimit {
		m.settle(m.open[0])
		m.open[0] = nil
		m.open, m.partial = m.open[1:], true
	}
	return t
}

func match(t *taken, tried map[*candidate]bool) bool {
	for _, c := range t.options {
		if c.settled || tried[c] {
			continue
		}
		tried[c] = true
		if c.held == nil || match(c.held, tried) {
			c.held = t
			return true
		}
	}
	return false
}

// maker is the operation that made the revision, as far as is known.
func (t *taken) maker() *candidate {
	if t.settled != nil {
		return t.settled
	}
	for _, c := range t.options {
		if c.held == t {
			return c
		}
	}
	return nil
}

// settle leaves a revision's operation there for good.
func (m *maybes) settle(t *taken) {
	c := t.maker()
	t.settled, t.options, c.settled, c.held = c, nil, true, nil
	if m.bounded {
		effects(c.op, func(e effect) {
			if m.by[e] = slices.DeleteFunc(m.by[e], func(other *candidate) bool { return other == c }); len(m.by[e]) == 0 {
				delete(m.by, e)
			}
		})
	}
}
