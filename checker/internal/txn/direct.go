package txn

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// internal records that a transaction didn't find a key as it had read or written it before.
func (c *check) internal(before *micro, verb string, v int32) {
	c.found(Anomaly{Name: broken.Internal, Ops: places(before.txn), Why: fmt.Sprintf("one transaction %s %s and then %s %s", before.verb(), c.show(before.version), verb, c.show(v))})
}

func (m *micro) verb() string {
	if m.write {
		return "wrote"
	}
	return "read"
}

// direct finds the other anomalies that need no cycle.
func (c *check) direct() {
	next := make([]int32, len(c.versions)) // a version that replaced this one; 0: none, because each key's first version replaces nothing
	for i := range c.versions {
		v, x := int32(i), &c.versions[i]
		if !x.seen || x.value == "" {
			continue
		}
		c.reads(v)
		if k := &c.keys[x.key]; k.list && (v == k.longest || !continues(c.versions[k.longest].value, x.value)) {
			c.duplicates(v)
		}
		if x.past == none || x.writer < 0 || unread(x.value) {
			continue
		}
		old := &c.versions[x.past]
		if old.writer == none && old.refused != none {
			c.found(Anomaly{Name: broken.DirtyUpdate, Ops: places(old.refused, x.writer),
				Why: fmt.Sprintf("a committed transaction changed %s, which an aborted one had written, to %s", c.show(x.past), c.show(v))})
		}
		if other := next[x.past]; other == 0 {
			next[x.past] = v
		} else if by := c.versions[other].writer; by != x.writer {
			c.found(Anomaly{Name: broken.LostUpdate, Ops: places(by, x.writer),
				Why: fmt.Sprintf("two transactions replaced %s: one by %s, the other by %s", c.show(x.past), c.show(other), c.show(v))})
		}
	}
}

// reads judges the transactions that read a version.
func (c *check) reads(v int32) {
	x := &c.versions[v]
	for txn := range c.readers(v) {
		a := Anomaly{Ops: places(txn, x.writer, x.refused)}
		switch {
		case x.writer == txn:
			a.Name, a.Why = broken.FutureRead, fmt.Sprintf("a transaction read %s before it wrote it", c.show(v))
		case x.writer == none && x.refused != none:
			a.Name, a.Why = broken.G1a, fmt.Sprintf("a transaction read %s, written by a transaction that was aborted", c.show(v))
		case x.writer == none && !c.keys[x.key].torn:
			a.Name, a.Why = broken.GarbageRead, fmt.Sprintf("a transaction read %s, which was never written", c.show(v))
		case x.writer >= 0 && x.inner:
			a.Name, a.Why = broken.G1b, fmt.Sprintf("a transaction read %s, which its writer replaced before it committed", c.show(v))
		default:
			continue
		}
		c.found(a)
	}
}

// duplicates finds an element that a list holds twice, although every element is appended once.
func (c *check) duplicates(v int32) {
	x, held := &c.versions[v], map[string]bool{}
	for _, element := range strings.Split(x.value, " ") {
		if held[element] {
			c.found(Anomaly{Name: broken.DuplicateElements, Ops: places(c.reader(v), x.writer), Why: fmt.Sprintf("%s holds %s twice", c.show(v), element)})
			return
		}
		held[element] = true
	}
}
