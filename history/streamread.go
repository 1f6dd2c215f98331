package history

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"io"
	"iter"
	"math"
	"runtime"
	"slices"
	"sort"
	"sync"
	"time"
)

// selection is the part of a history that a reader wants.
type selection struct {
	since     time.Duration // operations that were called earlier are left out, and the rest are numbered from 0
	responses bool
}

var everything = selection{since: math.MinInt64, responses: true}

// read gives the pieces to each, and prepares the next two in that time.
func (f *streamFile) read(ctx context.Context, want selection, each func(*Piece) error) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	pieces := make(chan *Piece, 1)
	var reading sync.WaitGroup
	var readErr, eachErr error
	reading.Go(func() {
		defer close(pieces)
		readErr = f.cutPieces(ctx, want, func(p *Piece) { pieces <- p })
	})
	for p := range pieces {
		if eachErr != nil {
			continue
		}
		if eachErr = each(p); eachErr != nil {
			cancel(eachErr)
		}
	}
	reading.Wait()
	return cmp.Or(eachErr, readErr)
}

// cutPieces puts the records in order. They are written when operations return, so each waits until the sections that are left have no
// earlier call.
func (f *streamFile) cutPieces(ctx context.Context, want selection, each func(*Piece)) error {
	c := &pieceCutter{}
	for _, op := range f.unanswered {
		if own := *op; op.Call >= want.since {
			c.ops = append(c.ops, calledOp{op.Call, &own})
		}
	}
	sections := f.sections
	for len(sections) > 0 && sections[0].latest < want.since {
		sections = sections[1:]
	}
	if len(sections) > 0 {
		lines := lineRange{sections[0].position, min(f.end, sections[len(sections)-1].end)}
		_, err := f.blocks(ctx, lines, 0, f.ofOperations(want), (*block).parse, func(b *block) error {
			for i := range b.records {
				switch r := &b.records[i]; {
				case r.Return != nil && r.Return.Call >= want.since:
					c.ops, c.fresh = append(c.ops, calledOp{r.Return.Call, r.Return}), c.fresh+1
				case r.Response != nil && want.responses:
					if w := f.watches[r.WatchID]; w != nil && !w.Replays() {
						c.responses, c.fresh = append(c.responses, Delivery{w, r.Response}), c.fresh+max(1, len(r.Response.Events))
					}
				}
			}
			c.bytes += len(b.text)
			sections = sections[sort.Search(len(sections), func(i int) bool { return sections[i].end > b.end }):]
			if full := c.fresh >= f.pieceSize || c.bytes >= pieceBytes; full && len(sections) > 0 && sections[0].earliest > c.until {
				each(c.cut(sections[0].earliest))
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	each(c.cut(Forever))
	return nil
}

// pieceBytes is the size of lines at which a piece ends before it has the usual number of records, because its values are large.
const pieceBytes = 4 << 20

// filter returns a function that is false for lines that certainly have nothing of a selection.
func (f *streamFile) filter(want selection) func([]byte) bool {
	return func(line []byte) bool {
		if _, called := callOf(line); called {
			return false
		}
		if watch, _, found := responseOf(line); found {
			_, replay := f.delivered[watch]
			return want.responses && !replay
		}
		return !bytes.HasPrefix(line, []byte(`{"type":"status",`)) && !isLog(line)
	}
}

// isLog reports whether a line begins as AppendRecord writes a member's evidence, or more of it.
func isLog(line []byte) bool {
	return bytes.HasPrefix(line, []byte(`{"type":"evidence",`)) || bytes.HasPrefix(line, []byte(`{"type":"log",`))
}

// pieceCutter has the records that were read and aren't in a piece yet.
type pieceCutter struct {
	ops          []calledOp
	responses    []Delivery
	fresh, bytes int // records and their size since the last piece
	until        time.Duration
	numbered     int
}

// calledOp is an operation with the time of its call at hand, for sorting.
type calledOp struct {
	call time.Duration
	op   *Op
}

// cut takes what was called or delivered before a moment.
func (c *pieceCutter) cut(until time.Duration) *Piece {
	sortByCall(c.ops)
	n := sort.Search(len(c.ops), func(i int) bool { return c.ops[i].call >= until && until < Forever })
	p := &Piece{Ops: make([]*Op, n), Until: until}
	for i, x := range c.ops[:n] {
		x.op.ID, p.Ops[i] = c.numbered+i, x.op
	}
	c.ops, c.numbered = slices.Delete(c.ops, 0, n), c.numbered+n
	c.responses = slices.DeleteFunc(c.responses, func(d Delivery) bool {
		due := d.At < until || until == Forever
		if due {
			p.Responses = append(p.Responses, d)
		}
		return due
	})
	c.fresh, c.bytes, c.until = 0, 0, until
	return p
}

// sortByCall is a stable sort. Operations come in the order of their returns, so few are far from their places, and an insertion sort is
// the quickest. It gives up if that isn't so.
func sortByCall(ops []calledOp) {
	const movesPerOp = 32
	moves := 0
	for i := 1; i < len(ops); i++ {
		x, to := ops[i], i
		for to > 0 && (ops[to-1].call > x.call || ops[to-1].call == x.call && ops[to-1].op.ID > x.op.ID) {
			to--
		}
		if to < i {
			copy(ops[to+1:], ops[to:i])
			ops[to] = x
		}
		moves += i - to
		if moves > movesPerOp*len(ops) {
			slices.SortStableFunc(ops, compareCalled)
			return
		}
	}
}

func compareCalled(a, b calledOp) int {
	if a.call != b.call {
		return cmp.Compare(a.call, b.call)
	}
	return compareOps(a.op, b.op)
}

// errEnough ends the reading of a journal before its end.
var errEnough = errors.New("nothing more is needed")

// responses returns those of one watch.
func (f *streamFile) responses(ctx context.Context, watch int) iter.Seq2[*WatchResponse, error] {
	lines, replay := f.delivered[watch]
	if !replay {
		lines = lineRange{}
		if !f.watches[watch].Replays() {
			lines.end = f.end
		}
	}
	wants := func(line []byte) bool {
		id, _, found := responseOf(line)
		return found && id == watch || !found && !bytes.HasPrefix(line, []byte(`{"index":`)) && !isLog(line)
	}
	return func(yield func(*WatchResponse, error) bool) {
		// One parser is enough, because the replays of all members are read at once.
		_, err := f.blocks(ctx, lines, 1, f.wanting(wants), (*block).parse, func(b *block) error {
			for _, r := range b.records {
				if r.Response != nil && r.WatchID == watch && !yield(r.Response, nil) {
					return errEnough
				}
			}
			return nil
		})
		if err != nil && !errors.Is(err, errEnough) {
			yield(nil, err)
		}
	}
}

// entries returns those of one log.
func (f *streamFile) entries(ctx context.Context, at logPlace) iter.Seq2[[]Entry, error] {
	return func(yield func([]Entry, error) bool) {
		begun := 0 // members' evidence
		_, err := f.blocks(ctx, lineRange{at.position, f.end}, 0, f.wanting(nil), (*block).parse, func(b *block) error {
			for _, r := range b.records {
				e := r.Log
				if r.Evidence != nil {
					e = r.Evidence
					begun++
				}
				mine := e != nil && begun == at.after+1 && e.WAL != nil && len(e.WAL.Entries) > 0
				if begun > at.after+1 || mine && !yield(e.WAL.Entries, nil) {
					return errEnough
				}
			}
			return nil
		})
		if err != nil && !errors.Is(err, errEnough) {
			yield(nil, err)
		}
	}
}

// whole reads everything.
func (f *streamFile) whole(ctx context.Context) (*History, error) {
	var j Journal
	settled := func() *parser { return &parser{arena: &arena{}, calls: map[int]call{}, padding: f.padding} }
	_, err := f.blocks(ctx, lineRange{end: f.end}, 0, settled, (*block).parse, func(b *block) error {
		for _, r := range b.records {
			j.Add(r)
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	return j.End(), nil
}

func (f *streamFile) wanting(wants func([]byte) bool) func() *parser {
	return func() *parser { return &parser{wants: wants, large: &f.large, padding: f.padding} }
}

// ofOperations is wanting for a reader of all operations, whose parsers have the fast path.
func (f *streamFile) ofOperations(want selection) func() *parser {
	return func() *parser {
		p := f.wanting(f.filter(want))()
		p.quick = &quickParser{padding: f.padding, pairs: recentPairs{room: recentPairBytes / runtime.GOMAXPROCS(0)}}
		return p
	}
}

// blocks is readBlocks for some lines of the file, with so many parsers (0 = one for each processor). It ends when ctx does.
func (f *streamFile) blocks(ctx context.Context, lines lineRange, parsers int, newParser func() *parser, parse func(*block, *parser),
	each func(*block) error) (torn bool, err error) {
	r, err := f.open(lines.offset)
	if err != nil {
		return false, f.failed(err)
	}
	defer r.Close()
	var ended error
	c := &cutter{r: io.LimitReader(r, lines.end-lines.offset), split: true, size: f.blockSize, from: lines.position, parsers: parsers}
	if length := lines.end - lines.offset; length < int64(cmp.Or(c.size, blockBytes)) {
		c.size, c.parsers = int(length)+1, 1 // a single block
	}
	torn, err = readBlocks(c, newParser, parse, func(b *block) error {
		if ended = context.Cause(ctx); ended == nil {
			ended = each(b)
		}
		return ended
	})
	if err != nil && ended == nil {
		err = f.failed(err)
	}
	return torn, err
}
