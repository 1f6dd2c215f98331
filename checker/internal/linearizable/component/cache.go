package component

// cache is Lowe's memory of configurations that a search has been in. A configuration is the set of linearized operations and the state
// after them. The search ends with the first complete order, so whatever it meets again is a dead end.
//
// An optional operation may stay out of an order for good, so it never hurts to have one left. A dead end therefore also rules out
// every configuration that differs from it only by having spent more optional operations. Without this rule, n writes that timed out
// would multiply the search by 2^n.
type cache struct {
	first    map[hash]int32 // by the hash of the required operations and the state: a list in deadEnds
	deadEnds []deadEnd
	// spendings are sets of optional operations. Each is a list that shares its tail with the set from which it grew.
	spendings []spending
	spent     int32 // the set of the current configuration
}

// In the cache's lists, 0 is the end. The entries at index 0 are unused.
type (
	deadEnd struct {
		spent int32
		next  int32
	}
	spending struct {
		op      int32
		before  int32
		current bool // this list is a tail of the current one
	}
)

func newCache() cache {
	return cache{first: map[hash]int32{}, deadEnds: make([]deadEnd, 1), spendings: make([]spending, 1)}
}

// size is the number of dead ends.
func (c *cache) size() int { return len(c.deadEnds) - 1 }

// add records the current configuration.
func (c *cache) add(h hash) {
	c.deadEnds = append(c.deadEnds, deadEnd{spent: c.spent, next: c.first[h]})
	c.first[h] = int32(c.size())
}

// rulesOut reports whether the current configuration is known to lead nowhere.
func (c *cache) rulesOut(h hash, linearized []bool) bool {
	for at := c.first[h]; at != 0; at = c.deadEnds[at].next {
		if c.allSpent(c.deadEnds[at].spent, linearized) {
			return true
		}
	}
	return false
}

// allSpent reports whether a set is a subset of the current one.
func (c *cache) allSpent(set int32, linearized []bool) bool {
	for ; set != 0 && !c.spendings[set].current; set = c.spendings[set].before {
		if !linearized[c.spendings[set].op] {
			return false
		}
	}
	return true
}

// spend adds an optional operation to the current configuration.
func (c *cache) spend(op int) {
	c.spendings = append(c.spendings, spending{op: int32(op), before: c.spent, current: true})
	c.spent = int32(len(c.spendings) - 1)
}

// unspend takes back the last spend. The set stays in memory only if the cache refers to it.
func (c *cache) unspend() {
	last := c.spent
	c.spendings[last].current = false
	c.spent = c.spendings[last].before
	if int(last) == len(c.spendings)-1 && c.deadEnds[c.size()].spent != last {
		c.spendings = c.spendings[:last]
	}
}
