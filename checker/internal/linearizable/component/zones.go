package component

import (
	"cmp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// zones decides a register to which no value is written twice, in the time it takes to sort its operations (Gibbons and Korach,
// "Testing Shared Memories", 1997).
//
// Each answer names the write that it saw. So a write and its reads are adjacent in every linearization, and a compare-and-swap that won
// comes directly after the reads of the value that it replaced. Such a run of operations is a cluster, and only the order of the
// clusters is open. A cluster must come before another if its earliest return lies before the other's latest call; the time between a
// cluster's earliest return and latest call is its zone. If A must come before B, and B need not come before A, then the middle of A's
// zone lies before the middle of B's. So if any order agrees with real time, the order by the middles does.
type zones struct {
	*problem
	writer    map[int32]int   // by value: the operation that wrote it
	readers   map[int32][]int // by value, in order of call
	successor map[int32]int   // by value: the operation that replaced it, and says so
	partial   bool            // some reads were left out, because they don't name one value
}

// cluster is operations that are adjacent in every linearization, in their order.
type cluster struct {
	ops         []int
	firstReturn time.Duration
	lastCall    time.Duration
}

// byZones returns Unknown if the part isn't such a register. With Legal, it returns the order; with Illegal, an operation that has no
// place in any.
func byZones(p *problem) (v Verdict, order []int, misfit int) {
	z := &zones{problem: p, writer: map[int32]int{}, readers: map[int32][]int{}, successor: map[int32]int{}}
	if !z.findWriters() {
		return Unknown, nil, 0
	}
	happened := z.happened()
	if i, ok := z.link(happened); !ok {
		return Illegal, nil, i
	}
	order = z.arrange(happened)
	if i, ok := z.check(order, happened); !ok {
		return Illegal, nil, i
	}
	if z.partial {
		return Unknown, nil, 0
	}
	return Legal, order, 0
}

// findWriters reports whether the part has one key, and all its writes are puts and compare-and-swaps of different values.
func (z *zones) findWriters() bool {
	if len(z.Keys) != 1 {
		return false
	}
	for i := range z.Ops {
		op, f := &z.Ops[i], &z.facts[i]
		if f.quiet {
			continue
		}
		if !writesRegister(op) || len(f.makes) != 1 {
			return false
		}
		if _, twice := z.writer[f.makes[0].value]; twice {
			return false
		}
		z.writer[f.makes[0].value] = i
	}
	return true
}

// writesRegister reports whether an operation is a put, or a compare-and-swap that wins if it takes effect. Either may have the form of a
// transaction, as rewritten appends do.
func writesRegister(op *Op) bool {
	req, wins := op.Request, op.Maybe || op.Result != nil
	switch {
	case req.Kind != history.Txn:
		return req.Kind == history.Put || req.Kind == history.CAS && wins
	case len(req.Else) > 0, len(req.Then) != 1, req.Then[0].Kind != history.Put:
		return false
	case len(req.If) == 1:
		return wins && (expectsValue(&req.If[0]) || expectsAbsence(&req.If[0]))
	}
	return len(req.If) == 0
}

// saw returns the value that an operation needs to find, if there is one.
func (z *zones) saw(i int) (value int32, ok bool) {
	for _, c := range z.facts[i].needs {
		if c.value != anything {
			return c.value, true
		}
	}
	return 0, false
}

// happened marks the operations to be ordered: the completed ones, and those of unknown outcome on whose values they depend.
func (z *zones) happened() []bool {
	happened := make([]bool, len(z.Ops))
	for first := range z.Ops {
		if z.Ops[first].Maybe {
			continue
		}
		for i, more := first, true; more && !happened[i]; {
			value, ok := z.saw(i)
			if !ok && z.facts[i].quiet {
				z.partial = true
				break
			}
			happened[i] = true
			i, more = z.writer[value]
		}
	}
	return happened
}

// link files each operation under the value that it saw. It fails if two operations replaced one value.
func (z *zones) link(happened []bool) (misfit int, ok bool) {
	for i := range z.Ops {
		value, saw := z.saw(i)
		if !happened[i] || !saw {
			continue
		}
		if z.facts[i].quiet {
			z.readers[value] = append(z.readers[value], i)
			continue
		}
		if _, twice := z.successor[value]; twice {
			return i, false
		}
		z.successor[value] = i
	}
	return 0, true
}

// arrange returns the only order worth trying: what saw the empty register, then the clusters by the middles of their zones.
func (z *zones) arrange(happened []bool) []int {
	var clusters []cluster
	for i := range z.Ops {
		if _, saw := z.saw(i); happened[i] && !saw {
			clusters = append(clusters, z.cluster([]int{i}, z.facts[i].makes[0].value))
		}
	}
	slices.SortStableFunc(clusters, func(a, b cluster) int {
		aMiddle, aHalf := a.middle()
		bMiddle, bHalf := b.middle()
		return cmp.Or(cmp.Compare(aMiddle, bMiddle), cmp.Compare(aHalf, bHalf))
	})
	order := z.cluster(nil, absent).ops
	for _, c := range clusters {
		order = append(order, c.ops...)
	}
	return order
}

// cluster continues some operations, which leave a value, with all that must follow directly.
func (z *zones) cluster(ops []int, value int32) cluster {
	for {
		ops = append(ops, z.readers[value]...)
		next, replaced := z.successor[value]
		if !replaced {
			break
		}
		ops = append(ops, next)
		value = z.facts[next].makes[0].value
	}
	c := cluster{ops: ops, firstReturn: verdict.Forever, lastCall: -verdict.Forever}
	for _, i := range ops {
		c.firstReturn = min(c.firstReturn, z.Ops[i].Return)
		c.lastCall = max(c.lastCall, z.Ops[i].Call)
	}
	return c
}

// middle returns the middle of the zone, rounded down, and 1 if that drops half a nanosecond. It avoids the sum, which could overflow.
func (c cluster) middle() (middle, half time.Duration) {
	odd := c.firstReturn ^ c.lastCall
	return c.firstReturn&c.lastCall + odd>>1, odd & 1
}

// check reports whether an order agrees with real time and has all operations. One is missing if it saw a value that nothing wrote.
func (z *zones) check(order []int, happened []bool) (misfit int, ok bool) {
	missing := slices.Clone(happened)
	latest := -1 // of the operations so far, the one that was called last
	for _, i := range order {
		if latest >= 0 && z.Ops[i].Return < z.Ops[latest].Call {
			return latest, false
		}
		if latest < 0 || z.Ops[i].Call > z.Ops[latest].Call {
			latest = i
		}
		missing[i] = false
	}
	misfit = slices.Index(missing, true)
	return misfit, misfit < 0
}
