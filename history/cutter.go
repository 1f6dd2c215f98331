package history

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
)

// cutter cuts a journal into blocks of whole lines. Where it cuts depends only on where it begins.
type cutter struct {
	r       io.Reader
	split   bool     // give the logs of members in parts
	size    int      // of a block; 0 = blockBytes
	from    position // at which r begins
	parsers int      // 0 = one for each processor

	read   int64 // the offset that r has reached
	within bool  // the last block ended within a line
	shift  int   // of the line that is being read
	free   chan *block
	long   chan []byte // memory for long lines. The cutter waits for it, so that it doesn't read many of them ahead
	quit   <-chan struct{}
}

// position is the beginning of a line in a journal.
type position struct {
	offset int64
	before int // the number of lines before it
}

// keptBytes is the most memory of a long line that is kept for the next one.
const keptBytes = 8 << 20

// cut gives the blocks to each, until that returns false.
func (c *cutter) cut(each func(*block) bool) error {
	line, offset := c.from.before+1, c.from.offset
	c.read = offset
	var rest []byte // the beginning of a line that goes on
	for {
		b := c.block(rest)
		b.line, b.shift, b.offset = line, c.shift, offset
		var err error
		began := c.within
		rest, err = c.fill(b, rest[:0])
		b.onlyEntries = began && c.within && err == nil
		end := errors.Is(err, io.EOF)
		switch {
		case errors.Is(err, errEnough):
			return nil
		case err != nil && !end:
			return err
		case end || !c.within:
			line += bytes.Count(b.text, []byte{'\n'})
			offset = c.read - int64(len(rest))
		}
		if b.end = offset; !each(b) || end {
			return nil
		}
	}
}

// block returns one that begins with a text.
func (c *cutter) block(text []byte) *block {
	b := &block{parsed: make(chan struct{}, 1)}
	select {
	case b = <-c.free:
	default:
	}
	b.text = append(b.text[:0], text...)
	return b
}

// recycle takes a block back.
func (c *cutter) recycle(b *block) {
	clear(b.records)
	b.records = b.records[:0]
	if b.own != nil {
		if cap(b.text) > keptBytes {
			b.text = nil
		}
		c.long <- b.text
		b.text, b.own = b.own, nil
	}
	select {
	case c.free <- b:
	default:
	}
}

// fill reads until the block ends with a line, or with a part of a member's log, and appends what it has read beyond that to rest.
// At the end of the journal, the error is io.EOF.
func (c *cutter) fill(b *block, rest []byte) ([]byte, error) {
	size, tried := cmp.Or(c.size, blockBytes), 0
	for {
		had := len(b.text)
		if cap(b.text)-had < size {
			b.text = slices.Grow(b.text, max(size+size/16, had)) // the next block begins with another rest
		}
		n, err := readFully(c.r, b.text[had:had+size])
		b.text, c.read = b.text[:had+n], c.read+int64(n)
		if err != nil {
			return rest, err
		}
		if fresh := b.text[had:]; bytes.IndexByte(fresh, '\n') >= 0 { // much quicker than looking for the last one in vain
			whole := had + bytes.LastIndexByte(fresh, '\n') + 1
			b.text, rest = b.text[:whole], append(rest, b.text[whole:]...)
			c.within, c.shift = false, 0
			return rest, nil
		}
		if len(b.text) >= 2*tried {
			if at, start := c.splitLog(b.text); at > 0 {
				rest = append(append(rest, start...), b.text[at:]...)
				c.within, c.shift = true, c.shift+at-len(start)
				b.text = append(b.text[:at-len(",")], "]}}}\n"...)
				return rest, nil
			}
			tried = len(b.text)
		}
		if len(b.text) > longestLine {
			return nil, fmt.Errorf("line %d is longer than %d bytes", b.line, longestLine)
		}
		if b.own == nil {
			select {
			case long := <-c.long:
				b.own, b.text = b.text, append(long[:0], b.text...)
			case <-c.quit:
				return nil, errEnough
			}
		}
	}
}

// splitLog looks whether a text is the beginning of a member's whole log in one line, as earlier releases wrote it. If so, it returns the place
// after the last whole entry, and the start of a line of type log that goes on there. It finds the places as AppendRecord writes them; in a
// string, quotes are escaped.
func (c *cutter) splitLog(text []byte) (at int, start []byte) {
	if !c.split || !c.within && !bytes.HasPrefix(text, []byte(`{"type":"evidence",`)) {
		return 0, nil
	}
	_, wal, _ := bytes.Cut(text, []byte(`"wal":{`))
	numbers, entries, found := bytes.Cut(wal, []byte(`"States":`))
	i := lastIndex(entries, []byte(`},{"index":`))
	if !found || i < 0 || !bytes.Contains(entries[:i], []byte(`"Entries":[`)) {
		return 0, nil
	}
	// These come after the log, and have lists that look like its entries.
	if hasList(text, `"snapshots":`, `"earlier":`) {
		return 0, nil
	}
	return i + len(text) - len(entries) + len("},"), fmt.Appendf(nil, `{"type":"log","evidence":{"wal":{%s"States":null,"Entries":[`, numbers)
}

// lastIndex is bytes.LastIndex, which would take ten times as long to cross an entry with a large value.
func lastIndex(text, wanted []byte) int {
	for last := -1; ; {
		next := bytes.Index(text[last+1:], wanted)
		if next < 0 {
			return last
		}
		last += 1 + next
	}
}

// hasList reports whether a list follows one of some names. Brackets are much rarer in a log than the quotes that names begin with.
func hasList(text []byte, names ...string) bool {
	for {
		before, after, found := bytes.Cut(text, []byte{'['})
		if !found {
			return false
		}
		if slices.ContainsFunc(names, func(name string) bool { return bytes.HasSuffix(before, []byte(name)) }) {
			return true
		}
		text = after
	}
}

// readFully reads until there is no more room. The error is the reader's own: io.EOF at the end alone, because an unexpected one
// is damage.
func readFully(r io.Reader, room []byte) (n int, err error) {
	for n < len(room) && err == nil {
		var more int
		more, err = r.Read(room[n:])
		n += more
	}
	return n, err
}
