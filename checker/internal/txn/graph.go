package txn

import (
	"container/heap"
	"math"
	"slices"
)

// kind is why one transaction comes before another.
type kind uint8

const (
	ww      kind = iota // the second replaced what the first wrote
	wr                  // the second read what the first wrote
	rw                  // the second replaced what the first read
	process             // one client ran them in this order
	real                // the first had returned before the second was called
)

// step says that one transaction comes before another.
type step struct {
	from, to int32
	version  int32 // that was read (wr), or that replaced another one (ww, rw)
	kind     kind
	timed    bool // that the versions are of this order rests on real time
}

// graph has an edge for each step that is known, except those of kind real.
type graph struct {
	edges []edge
	first []int32 // by transaction: one of the edges that lead away from it; none
}

type edge struct {
	step
	next int32 // another edge from the same transaction; none
}

func (g *graph) add(s step) {
	if s.from != s.to {
		g.edges = append(g.edges, edge{s, g.first[s.from]})
		g.first[s.from] = int32(len(g.edges) - 1)
	}
}

// components calls do for every group of transactions that lead to each other. Those that a group leads to come before it. The algorithm
// is Tarjan's (1972), without recursion, because a history has more transactions than a goroutine's stack has room for.
func (g *graph) components(do func(group []int32)) {
	found, low, at := make([]int32, len(g.first)), make([]int32, len(g.first)), slices.Clone(g.first)
	var path, open []int32
	count := int32(0)
	for root := range g.first {
		if found[root] == 0 {
			path = append(path, int32(root))
		}
		for len(path) > 0 {
			n := path[len(path)-1]
			if found[n] == 0 {
				count++
				found[n], low[n] = count, count
				open = append(open, n)
			}
			for at[n] != none && found[g.edges[at[n]].to] != 0 {
				low[n] = min(low[n], low[g.edges[at[n]].to])
				at[n] = g.edges[at[n]].next
			}
			if at[n] != none { // it leads to a new one, and is looked at again after that
				path = append(path, g.edges[at[n]].to)
				continue
			}
			path = path[:len(path)-1]
			if low[n] < found[n] {
				continue
			}
			begin := len(open) - 1
			for open[begin] != n {
				begin--
			}
			for _, m := range open[begin:] {
				low[m] = math.MaxInt32
			}
			do(open[begin:])
			open = open[:begin]
		}
	}
}

// lightest returns the steps from a transaction to one at which the way may end. See weight.
func (g *graph) lightest(from int32, end, inside func(int32) bool) (steps []step, weight int64) {
	done := map[state]visit{}
	queue := &visits{{state: state{from, true}, edge: none}}
	for queue.Len() > 0 {
		v := heap.Pop(queue).(visit)
		if v.edge != none && end(v.txn) {
			for weight = v.weight; v.edge != none; v = done[v.before] {
				steps = append(steps, g.edges[v.edge].step)
			}
			slices.Reverse(steps)
			return steps, weight
		}
		if _, again := done[v.state]; again {
			continue
		}
		done[v.state] = v
		for i := g.first[v.txn]; i != none; i = g.edges[i].next {
			if e := &g.edges[i]; inside(e.to) {
				heap.Push(queue, visit{state: state{e.to, e.kind == rw}, before: v.state, edge: i, weight: v.weight + e.weight(v.afterRW)})
			}
		}
	}
	return nil, math.MaxInt64
}

// weight makes the gravest cycle the lightest: one of ww alone, then one with wr, then with few rw, which are worse if none follows
// another, and at last those that rest on the order of a process or on real time.
func (s *step) weight(afterRW bool) (weight int64) {
	weight = 1
	switch s.kind {
	case wr:
		weight += 1 << 10
	case rw:
		weight += 1 << 20
		if afterRW {
			weight += 1 << 30
		}
	case process:
		weight += 1 << 40
	}
	if s.timed {
		weight += 1 << 50
	}
	return weight
}

// state is a transaction on a way, and whether a rw led to it.
type state struct {
	txn     int32
	afterRW bool
}

type visit struct {
	state
	before state
	edge   int32 // that led here; none at the beginning
	weight int64
}

// visits is a heap, the lightest first.
type visits []visit

func (q visits) Len() int           { return len(q) }
func (q visits) Less(i, j int) bool { return q[i].weight < q[j].weight }
func (q visits) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }
func (q *visits) Push(v any)        { *q = append(*q, v.(visit)) }
func (q *visits) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}
