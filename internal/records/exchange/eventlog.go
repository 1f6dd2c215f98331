package exchange

import (
	"cmp"
	"encoding/binary"
	"iter"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/records/spool"
)

// eventLog holds a file's events, which take many passes to interpret. Only their places are in memory.
type eventLog struct {
	spool.File
	places []place           // in the order of the events
	starts []int64           // the offset of each block
	cache  map[uint32][]byte // blocks that were read recently
	cached int64             // their bytes
	coder  coder
}

// place is where an event is in the log.
type place struct{ block, offset uint32 }

// Events are read in blocks. The cache has room for one block of each client, in case that a file joins their logs.
const (
	blockBytes = 4 << 10
	cacheBytes = 12 << 20
)

func (l *eventLog) add(e *event) {
	if len(l.starts) == 0 || l.Size()-l.starts[len(l.starts)-1] >= blockBytes {
		l.starts = append(l.starts, l.Size())
	}
	block := len(l.starts) - 1
	l.places, l.cache = append(l.places, place{uint32(block), uint32(l.Size() - l.starts[block])}), nil
	l.coder.data = l.coder.data[:0]
	l.coder.head(e)
	l.coder.values(e)
	l.Write(l.coder.data) // an error sticks
}

// all returns the events in order. An error ends them.
func (l *eventLog) all() iter.Seq2[place, event] { return l.each(true) }

// heads is quicker than all, because its events only say who did what, and when.
func (l *eventLog) heads() iter.Seq2[place, event] { return l.each(false) }

func (l *eventLog) each(withValues bool) iter.Seq2[place, event] {
	return func(yield func(place, event) bool) {
		for _, p := range l.places {
			if e := l.read(p, withValues); l.Err != nil || !yield(p, e) {
				return
			}
		}
	}
}

// contains reports whether the head of any event fits.
func (l *eventLog) contains(is func(event) bool) bool {
	for _, e := range l.heads() {
		if is(e) {
			return true
		}
	}
	return false
}

// at returns one event, or the zero event after an error.
func (l *eventLog) at(p place) event { return l.read(p, true) }

func (l *eventLog) read(p place, withValues bool) (e event) {
	block := l.cache[p.block]
	if block == nil && l.Err == nil {
		if l.cache == nil || l.cached >= cacheBytes {
			l.cache, l.cached = map[uint32][]byte{}, 0
		}
		start, end := l.starts[p.block], l.Size()
		if next := int(p.block) + 1; next < len(l.starts) {
			end = l.starts[next]
		}
		block = make([]byte, end-start)
		_, l.Err = l.ReadAt(block, start)
		l.cache[p.block], l.cached = block, l.cached+end-start
	}
	if l.Err == nil {
		c := coder{data: block[p.offset:], reading: true}
		if c.head(&e); withValues {
			c.values(&e)
		}
	}
	return e
}

// sortBy is a stable sort. It calls key once for the head of each event, in their present order.
func (l *eventLog) sortBy(key func(event) int64) {
	type keyed struct {
		key   int64
		place place
	}
	sorted := make([]keyed, 0, len(l.places))
	for p, e := range l.heads() {
		sorted = append(sorted, keyed{key(e), p})
	}
	slices.SortStableFunc(sorted, func(a, b keyed) int { return cmp.Compare(a.key, b.key) })
	for i, k := range sorted {
		l.places[i] = k.place
	}
}

// coder appends values to data, or reads them from it. The same methods do both, so the two directions can't disagree.
type coder struct {
	data    []byte
	reading bool
}

func (c *coder) head(e *event) {
	c.text(&e.process)
	c.text(&e.kind)
	c.text(&e.f)
	c.flag(&e.timed)
	c.flag(&e.indexed)
	e.time, e.index, e.line = c.number(e.time), c.number(e.index), int(c.number(int64(e.line)))
}

func (c *coder) values(e *event) {
	c.text(&e.node)
	c.text(&e.reason)
	c.node(&e.key)
	c.node(&e.value)
	c.node(&e.effects)
	c.flag(&e.final)
	c.flag(&e.refused)
}

func (c *coder) node(n *node) {
	if n.kind = byte(c.number(int64(n.kind))); n.kind == 0 {
		return
	}
	c.text(&n.text)
	if items := c.number(int64(len(n.items))); c.reading && items > 0 {
		n.items = make([]node, items)
	}
	for i := range n.items {
		c.node(&n.items[i])
	}
}

func (c *coder) text(text *string) {
	if size := c.number(int64(len(*text))); c.reading {
		*text, c.data = string(c.data[:size]), c.data[size:]
	} else {
		c.data = append(c.data, *text...)
	}
}

func (c *coder) flag(flag *bool) {
	if *flag {
		c.number(1)
	} else {
		*flag = c.number(0) == 1
	}
}

// number returns the number that it has written or read.
func (c *coder) number(n int64) int64 {
	if !c.reading {
		c.data = binary.AppendUvarint(c.data, uint64(n))
		return n
	}
	read, size := binary.Uvarint(c.data)
	c.data = c.data[size:]
	return int64(read)
}
