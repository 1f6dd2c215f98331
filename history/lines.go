package history

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"runtime"
	"slices"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
)

// blockBytes is how much of a journal is parsed in one go: a few thousand lines.
const blockBytes = 1 << 18

// block is a part of a journal, whole lines of it, on its way through a parser. Blocks are used again, with their memory.
type block struct {
	text    []byte
	own     []byte // its usual memory, while text has that of a long line
	line    int    // number of its first line
	parsed  chan struct{}
	records []Record
	skimmed skimmed
	err     error
	shift   int // what to add to columns of the first line: a part of a long one
	// Where in the journal its first line begins, and its last whole line ends.
	offset, end int64

	onlyEntries bool // it is a part from the middle of a member's log; see splitLog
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
	meta := &Meta{}
	torn, err = readBlocks(c, newParser, (*block).parse, func(b *block) error {
		for _, record := range b.records {
			meta = cmp.Or(record.Meta, meta)
			if err := each(record); err != nil {
				return err
			}
		}
		return nil
	})
	return torn, cmp.Or(err, meta.checkExport())
}

// readBlocks parses blocks on all processors, and gives them to each in order. A block with a line that is wrong is the last one.
func readBlocks(c *cutter, newParser func() *parser, parse func(*block, *parser), each func(*block) error) (torn bool, err error) {
	parsers := cmp.Or(c.parsers, runtime.GOMAXPROCS(0))
	work, queue, quit := make(chan *block), make(chan *block, 2*parsers), make(chan struct{})
	// Beside the blocks in the queue, one is being filled, and one is being used.
	c.free, c.long, c.quit = make(chan *block, cap(queue)+2), make(chan []byte, parsers), quit
	for range parsers {
		c.long <- nil
	}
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
			p.names = &names{}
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
		c.recycle(b)
	}
	return false, readErr
}

// parser is what lines are parsed with.
type parser struct {
	names   *names
	arena   *arena
	large   *largeValues
	quick   *quickParser // nil = records share nothing that could be changed
	padding *Padding     // nil = the lines are complete
	calls   map[int]call // by operation: those that have not returned yet; nil = calls are records like all others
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
		text = rest
		if p.quick != nil {
			if op := p.quick.parse(one); op != nil {
				b.records = append(b.records, Record{Return: op})
				continue
			}
		}
		if p.wants != nil && !p.wants(one) {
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
	if wrong := (*parseError)(nil); line == b.line && errors.As(err, &wrong) {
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
// It restores the padding in place, so it must only get a line once.
func parseLine(text []byte, line int, ended bool, p *parser) (r Record, ok bool, err error) {
	if p.padding != nil {
		p.padding.Swap(text)
	}
	s := &jsonScanner{b: text, names: p.names, arena: p.arena, large: p.large}
	first := s.next()
	isComment := first != '{' && IsComment(text) && !plaintext.HasLoneCR(text)
	if first == 0 && ended || isComment {
		return r, false, nil
	}
	r = s.record()
	if s.err == nil {
		return r, true, nil
	}
	if err := plaintext.CheckLineEnds(text, line); err != nil { // such a file would otherwise count as one torn line
		return Record{}, false, err
	}
	if !ended {
		return Record{}, false, fmt.Errorf("line %d: %w", line, ErrTorn)
	}
	s.err.Line = line
	if s.err.unknownWord { // it may change what an operation means, so it can't be passed over
		s.err.Message += "; " + NewerRelease
	}
	return Record{}, false, s.err
}
