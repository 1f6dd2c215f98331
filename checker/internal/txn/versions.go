package txn

import (
	"fmt"
	"iter"
	"slices"
	"sort"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// read records that a transaction read a value.
func (c *check) read(txn int32, name, value string) {
	id := c.key(name)
	if id == none {
		return
	}
	v := c.version(id, value)
	before := c.before(txn, id)
	m := micro{txn: txn, version: v, next: none, outside: before == nil || before.outside}
	if before != nil && before.version != v {
		c.internal(before, "read", v)
	}
	if m.outside {
		m.next, c.versions[v].reads = c.versions[v].reads, int32(len(c.micros))
	}
	if c.keys[id].list {
		c.agree(id, v, txn)
	}
	c.add(m)
}

// write records that a transaction wrote a version, or may have.
func (c *check) write(txn int32, by *history.Request) {
	v := c.written(by)
	if v == none {
		return
	}
	x := &c.versions[v]
	if x.writer == none && x.value != "" {
		x.writer = txn
	} else if x.writer != txn {
		x.writer = several
		c.limit("more than one transaction may have written " + c.show(v))
	}
	if before := c.before(txn, x.key); before != nil && before.version != v {
		old := &c.versions[before.version]
		old.inner = old.inner || !before.outside
		if !c.keys[x.key].list {
			x.past = before.version
		} else if !before.write && !unread(x.value) && !continues(x.value, old.value) {
			c.internal(before, "wrote", v)
		}
	}
	c.add(micro{txn: txn, version: v, next: none, write: true})
}

func (c *check) add(m micro) {
	if n := len(c.micros); n == 0 || c.micros[n-1].txn != m.txn {
		c.report.Txns++
	}
	c.keys[c.versions[m.version].key].last = int32(len(c.micros))
	c.micros = append(c.micros, m)
}

// before is what a transaction did to a key last; nil if nothing.
func (c *check) before(txn, key int32) *micro {
	if last := c.keys[key].last; last != none && c.micros[last].txn == txn {
		return &c.micros[last]
	}
	return nil
}

// agree compares a list with the longest that was read before: one of them has to be the beginning of the other.
func (c *check) agree(id, v, txn int32) {
	k := &c.keys[id]
	list, longest := c.versions[v].value, c.versions[k.longest].value
	switch {
	case continues(longest, list):
	case continues(list, longest):
		k.longest = v
	case !k.torn:
		k.torn = true
		c.found(Anomaly{Name: broken.IncompatibleOrder, Ops: places(c.reader(k.longest), txn),
			Why: fmt.Sprintf("%s was read as [%s] and as [%s]: neither is a prefix of the other", k.name, longest, list)})
	}
}

// continues reports whether a list begins with all elements of another one.
func continues(list, past string) bool {
	return strings.HasPrefix(list, past) && (past == "" || len(list) == len(past) || list[len(past)] == ' ')
}

// unread reports whether a list was never read, so that only its last element is known.
func unread(list string) bool { return strings.HasPrefix(list, "…") }

// settle finds out which transactions of unknown outcome committed: those whose writes a committed one saw.
func (c *check) settle() {
	for _, m := range c.micros {
		if !c.txns[m.txn].open {
			c.see(m.version)
		}
	}
	for v := range c.versions {
		if x := &c.versions[v]; x.writer >= 0 && c.txns[x.writer].open {
			x.writer = none
		}
	}
}

// see notes that a version was there, and all that it was made of, so that their writers committed.
func (c *check) see(v int32) {
	for v != none && !c.versions[v].seen {
		x := &c.versions[v]
		x.seen = true
		if x.writer >= 0 && c.txns[x.writer].open {
			c.txns[x.writer].open = false
			for _, m := range c.of(x.writer) {
				c.see(m.version)
			}
		}
		if c.keys[x.key].list {
			x.past = c.shorter(x)
		}
		v = x.past
	}
}

// shorter returns the version that a list was made of. An append that was never read came after the longest list.
func (c *check) shorter(x *version) int32 {
	k := &c.keys[x.key]
	if unread(x.value) {
		return k.longest
	}
	for list := x.value; list != ""; {
		list = list[:max(strings.LastIndexByte(list, ' '), 0)]
		if v, known := k.versions[list]; known {
			return v
		}
	}
	return none
}

// of is what a transaction did.
func (c *check) of(txn int32) []micro {
	from := sort.Search(len(c.micros), func(i int) bool { return c.micros[i].txn >= txn })
	to := sort.Search(len(c.micros), func(i int) bool { return c.micros[i].txn > txn })
	return c.micros[from:to]
}

// readers yields the transactions that read a version that they hadn't written.
func (c *check) readers(v int32) iter.Seq[int32] {
	return func(yield func(int32) bool) {
		for i := c.versions[v].reads; i != none && yield(c.micros[i].txn); {
			i = c.micros[i].next
		}
	}
}

// reader is one that read the version; none if there is none.
func (c *check) reader(v int32) int32 {
	for txn := range c.readers(v) {
		return txn
	}
	return none
}

// places are transactions, each once. When their anomaly is recorded, they become places in the history.
func places(txns ...int32) (ops []int) {
	for _, t := range txns {
		if t >= 0 && !slices.Contains(ops, int(t)) {
			ops = append(ops, int(t))
		}
	}
	return ops
}

// show is a version for a sentence.
func (c *check) show(v int32) string {
	x := &c.versions[v]
	k := &c.keys[x.key]
	switch {
	case x.value == "":
		return k.name + " absent"
	case k.list:
		return fmt.Sprintf("%s = [%s]", k.name, x.value)
	}
	return fmt.Sprintf("%s = %s", k.name, x.value)
}
