package history

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"strings"
	"sync"
)

// blockBytes is how much of a journal is parsed in one go: a few thousand lines.
const blockBytes = 1 << 18

// block is a part of a journal, whole lines of it, on its way through a parser. Blocks are used again, with their memory.
type block struct {
	text    []byte
	line    int // number of its first line
	parsed  chan struct{}
	records []Record
	skimmed skimmed
	err     error
	shift   int // what to add to columns of the first line: a part of a long one
	// Where in the journal its first line begins, and its last whole line ends.
	offset, end int64
}

// ReadLines reads a journal of JSON lines and gives its records to each, in order, as a Decoder does, but parses as many
// parts at once as there are processors. It ends with the first error, also one of each. torn says that the last line was
// cut off. A member's long log comes in several records, so that memory needn't hold all of it.
func ReadLines(r io.Reader, each func(Record) error) (torn bool, err error) {
	return readRecords(&cutter{r: r, split: true}, each, func() *parser { return &parser{} })
}

// ReadSettled is ReadLines for readers who want whole operations and logs, as a Journal does. It leaves out the call of an
// operation that returned soon afterwards, because its return repeats everything. The records share memory: they should be
// kept together or not at all.
func ReadSettled(r io.Reader, each func(Record) error) (torn bool, err error) {
	return readRecords(&cutter{r: r}, each, func() *parser { return &parser{arena: &arena{}, calls: map[int]call{}} })
}

func readRecords(c *cutter, each func(Record) error, newParser func() *parser) (torn bool, err error) {
	return readBlocks(c, newParser, (*block).parse, func(b *block) error {
		for _, record := range b.records {
			if err := each(record); err != nil {
				return err
			}
		}
		return nil
	})
}

// readBlocks parses blocks on all processors, and gives them to each in order. A block with a line that is wrong is the last one.
func readBlocks(c *cutter, newParser func() *parser, parse func(*block, *parser), each func(*block) error) (torn bool, err error) {
	parsers := runtime.GOMAXPROCS(0)
	work, queue, quit := make(chan *block), make(chan *block, 2*parsers), make(chan struct{})
	c.free = make(chan *block, cap(queue))
	var all sync.WaitGroup
	defer all.Wait()
	defer close(quit)
	var readErr error
	all.Go(func() {
		defer close(queue)
		defer close(work)
		readErr = c.cut(func(b *block) bool {
			for _, next := range []chan *block{queue, work} {
				select {
				case next <- b:
				case <-quit:
					return false
				}
			}
			return true
		})
	})
	for range parsers {
		all.Go(func() {
			p := newParser()
			p.names = map[string]string{}
			for b := range work {
				parse(b, p)
				b.parsed <- struct{}{}
			}
		})
	}
	for b := range queue {
		<-b.parsed
		if err := each(b); err != nil {
			return false, err
		}
		if errors.Is(b.err, ErrTorn) {
			return true, nil
		}
		if b.err != nil {
			return false, b.err
		}
		clear(b.records)
		b.records = b.records[:0]
		if cap(b.text) > 4*blockBytes {
			continue // the memory of a long line isn't kept for short ones
		}
		select {
		case c.free <- b:
		default:
		}
	}
	return false, readErr
}

// cutter cuts a journal into blocks of whole lines.
type cutter struct {
	r     io.Reader
	split bool // give the logs of members in parts
	shift int  // of the line that is being read
	free  chan *block
	size  int      // of a block; 0 = blockBytes
	from  position // at which r begins
}

// position is the beginning of a line in a journal.
type position struct {
	offset int64
	before int // the number of lines before it
}

// block is one to be filled, with room for a text.
func (c *cutter) block(room int) *block {
	b := &block{parsed: make(chan struct{}, 1)}
	select {
	case b = <-c.free:
	default:
	}
	b.text = slices.Grow(b.text[:0], room)
	return b
}

// cut gives the blocks to each, until that returns false.
func (c *cutter) cut(each func(*block) bool) error {
	line, offset, read := c.from.before+1, c.from.offset, c.from.offset
	var rest []byte // the beginning of a line that goes on
	for {
		size := len(rest) + max(len(rest), cmp.Or(c.size, blockBytes)) // not the block's capacity: every reading must cut alike
		b := c.block(size)
		text := append(b.text, rest...)
		n, err := fill(c.r, text[len(rest):size])
		text, read = text[:len(rest)+n], read+int64(n)
		end := errors.Is(err, io.EOF)
		if err != nil && !end {
			return err
		}
		whole := len(text)
		if !end {
			whole = bytes.LastIndexByte(text, '\n') + 1
		}
		b.line, b.shift, b.offset = line, c.shift, offset
		if whole > 0 || end {
			b.text, rest = text[:whole], append(rest[:0], text[whole:]...)
			line += bytes.Count(b.text, []byte{'\n'})
			c.shift, offset = 0, read-int64(len(rest))
		} else if b.text, rest = c.splitLog(text); b.text == nil {
			if len(rest) > longestLine {
				return fmt.Errorf("line %d is longer than %d bytes", line, longestLine)
			}
			continue
		}
		if b.end = offset; !each(b) || end {
			return nil
		}
	}
}

// splitLog makes two lines of the beginning of a long one, if that is a member's log: what has been read, up to the last whole
// entry, and a line of type log that goes on. It finds the places as AppendRecord writes them; in a string, quotes are escaped.
func (c *cutter) splitLog(text []byte) (first, rest []byte) {
	_, wal, _ := bytes.Cut(text, []byte(`"wal":{`))
	numbers, entries, found := bytes.Cut(wal, []byte(`"States":`))
	i := bytes.LastIndex(entries, []byte(`},{"index":`))
	if !c.split || !isLog(text) || !found || i < 0 || !bytes.Contains(entries[:i], []byte(`"Entries":[`)) {
		return nil, text
	}
	// These come after the log, and have lists that look like its entries.
	if bytes.Contains(text, []byte(`"snapshots":[`)) || bytes.Contains(text, []byte(`"earlier":[`)) {
		return nil, text
	}
	i += len(text) - len(entries) + len("},")
	rest = fmt.Appendf(nil, `{"type":"log","evidence":{"wal":{%s"States":null,"Entries":[`, numbers)
	c.shift += i - len(rest)
	return append(bytes.Clone(text[:i-1]), "]}}}\n"...), append(rest, text[i:]...)
}

// fill reads until there is no more room. The error is the reader's own: io.EOF at the end alone, because an unexpected one
// is damage.
func fill(r io.Reader, room []byte) (n int, err error) {
	for n < len(room) && err == nil {
		var more int
		more, err = r.Read(room[n:])
		n += more
	}
	return n, err
}

// parser is what lines are parsed with.
type parser struct {
	names map[string]string // strings that come again and again
	arena *arena
	calls map[int]call // by operation: those that have not returned yet; nil = calls are records like all others
	// wants reports whether a line may be one that the reader looks for; nil = all are.
	wants func(line []byte) bool
}

// call is the line of an operation's call, not yet parsed.
type call struct {
	text  []byte
	line  int
	place int // among the records
}

// parse reads the block's lines, up to the first that is wrong.
func (b *block) parse(p *parser) {
	line := b.line
	for text := b.text; len(text) > 0; line++ {
		one, rest, ended := bytes.Cut(text, []byte{'\n'})
		if text = rest; p.wants != nil && !p.wants(one) {
			continue
		}
		if id, found := callOf(one); found && ended && p.calls != nil {
			p.calls[id] = call{one, line, len(b.records)}
			b.records = append(b.records, Record{})
			continue
		}
		record, ok, err := parseLine(one, line, ended, p)
		if err != nil {
			b.fail(line, err)
			break
		}
		if ok {
			b.records = append(b.records, record)
		}
		if record.Return != nil {
			delete(p.calls, record.Return.ID)
		}
	}
	if p.calls != nil {
		b.settle(p)
	}
}

// fail records the error of a line.
func (b *block) fail(line int, err error) {
	if wrong := (*ParseError)(nil); line == b.line && errors.As(err, &wrong) {
		wrong.Column += b.shift
	}
	b.err = err
}

// settle parses the calls that have no return in the block, and removes the places of the others.
func (b *block) settle(p *parser) {
	end := len(b.records)
	for _, c := range p.calls {
		record, _, err := parseLine(c.text, c.line, true, p)
		if err != nil && c.place < end { // the first error counts, and what came before it
			b.err, end = err, c.place
		}
		b.records[c.place] = record
	}
	clear(p.calls)
	b.records = slices.DeleteFunc(b.records[:end], func(r Record) bool { return r == Record{} })
}

// callOf is the operation whose call the line is, as AppendRecord writes it.
func callOf(line []byte) (id int, found bool) {
	n, rest, found := cutNumber(line, `{"index":`)
	return int(n), found && bytes.HasPrefix(rest, []byte(`,"type":"invoke"`))
}

// cutNumber reads a prefix and the digits after it. If the text doesn't begin like that, rest is the text.
func cutNumber(text []byte, prefix string) (n int64, rest []byte, found bool) {
	if len(text) <= len(prefix) || string(text[:len(prefix)]) != prefix {
		return 0, text, false
	}
	at := len(prefix)
	for ; at < len(text) && text[at]-'0' < 10; at++ {
		n = 10*n + int64(text[at]-'0')
	}
	if digits := at - len(prefix); digits == 0 || digits > 18 {
		return 0, text, false
	}
	return n, text[at:], true
}

// NewerRelease is the advice for a word in a history that this release doesn't know.
const NewerRelease = "if the history was written by a newer release of Whitewater, check it with that release"

// parseLine reads one line; ok is false if it is empty or a comment. One that is wrong and has no newline was cut off.
func parseLine(text []byte, line int, ended bool, p *parser) (r Record, ok bool, err error) {
	s := &jsonScanner{b: text, names: p.names, arena: p.arena}
	if first := s.next(); first == 0 && ended || first != '{' && IsComment(text) {
		return r, false, nil
	}
	r = s.record()
	if s.err == nil {
		return r, true, nil
	}
	if !ended {
		return Record{}, false, fmt.Errorf("line %d: %w", line, ErrTorn)
	}
	s.err.Line = line
	if strings.HasPrefix(s.err.Message, "unknown ") { // it may change what an operation means, so it can't be passed over
		s.err.Message += "; " + NewerRelease
	}
	return Record{}, false, s.err
}
