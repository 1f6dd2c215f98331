package history

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"iter"
	"math"
	"slices"
	"time"
)

// Stream is a history that needn't fit in memory. It can be read as often as needed, also by several goroutines at once.
type Stream struct {
	// Outline is what is known without reading: the history without its operations, the responses of its watches, and the entries of its
	// members' last logs. The outline of a history in memory is that history, so it has these too.
	Outline *History
	Ops     int // how many there are

	file    *streamFile // nil = the history is in memory
	assumed *Outcome    // the reading of the file's ambiguous responses; nil = as recorded
}

// Piece is the next part of a history. Its records must not be changed, because they may share strings, lists, and what they point to.
// Keeping one of them doesn't keep the others.
type Piece struct {
	Ops       []*Op      // complete, in the order of their calls, and numbered as in the whole history
	Responses []Delivery // those of each watch in their order
	// Until is a moment before which nothing was called or delivered that comes in a later piece. For the last piece, it is Forever.
	Until time.Duration
}

// Forever is a time that never comes.
const Forever = time.Duration(math.MaxInt64)

// Delivery is a response with its watch, which is one of the outline.
type Delivery struct {
	Watch *Watch
	*WatchResponse
}

// Stream returns the history as a stream of a single piece.
func (h *History) Stream() *Stream { return &Stream{Outline: h, Ops: len(h.Ops)} }

// InMemory reports whether the outline is the whole history.
func (s *Stream) InMemory() bool { return s.file == nil }

// PieceSize is about how many operations and events a piece has; 0 if there is only one.
func (s *Stream) PieceSize() int {
	if s.file == nil {
		return 0
	}
	return s.file.pieceSize
}

// Pieces returns the history as it would be read from a file, in pieces of about n records. It is for testing code that reads streams.
func (h *History) Pieces(n int) *Stream {
	records := h.Records()
	for i := range h.Ops {
		records = append(records, Record{Call: &h.Ops[i]})
	}
	place := func(r Record) time.Duration {
		switch {
		case r.Evidence != nil:
			return Forever
		case r.Watch != nil || r.Call != nil && r.Call.Return <= r.Call.Call:
			return -1
		}
		return r.at()
	}
	slices.SortStableFunc(records, func(a, b Record) int { return cmp.Compare(place(a), place(b)) })
	var lines []byte
	for _, r := range records {
		lines = AppendRecord(lines, r)
	}
	file := &streamFile{pieceSize: n, blockSize: 128 * n, failed: func(err error) error { return err }}
	file.open = func(offset int64) (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(lines[offset:])), nil }
	s, err := file.skim(context.Background())
	if err != nil {
		panic("history: the lines of a history can't be read again: " + err.Error())
	}
	return s
}

// OpenStream reads a journal of JSON lines once, quickly, for its outline. open returns the lines from an offset on, and failed adds their
// name to an error of reading them. A torn last line is not an error: the outline says that the run was interrupted.
func OpenStream(ctx context.Context, open func(offset int64) (io.ReadCloser, error), failed func(error) error) (*Stream, error) {
	return new(Notes).OpenStream(ctx, open, failed)
}

// OpenStream is quicker than the function of that name. The notes must cover the journal, or be empty.
func (n *Notes) OpenStream(ctx context.Context, open func(offset int64) (io.ReadCloser, error), failed func(error) error) (*Stream, error) {
	return n.openFile(ctx, &streamFile{open: open, failed: failed})
}

// Padding restores the padding of values, which a compressed history leaves out.
type Padding struct {
	// Swap restores all strings of a line, in place.
	Swap func(line []byte)
	// Inspect reports whether Swap changes the contents of one string. If blanked is true, the result is Value(name, len(text)).
	Inspect func(text []byte) (name []byte, blanked, changed bool)
	// Value returns the padded value of a name, which begins with that name.
	Value func(name []byte, size int) string
}

// OpenPaddedStream is OpenStream for the lines of a compressed history, in which tildes stand for the padding of values. It is quicker
// than restoring the padding first, because it only does that once for a value that comes again.
func (n *Notes) OpenPaddedStream(ctx context.Context, padding Padding, open func(offset int64) (io.ReadCloser, error),
	failed func(error) error) (*Stream, error) {
	return n.openFile(ctx, &streamFile{open: open, failed: failed, padding: &padding})
}

func (n *Notes) openFile(ctx context.Context, f *streamFile) (*Stream, error) {
	s, err := f.skim(ctx, n.passages...)
	if err == nil {
		s.file.pieceSize = min(max(s.Ops/32, pieceRecords/4), pieceRecords)
	}
	return s, err
}

// pieceRecords is the usual number of operations and events in a piece. A short history has smaller pieces, which take less fresh memory.
const pieceRecords = 1 << 12

// Read gives the history to each, piece by piece, and ends with the first error. There is at least one piece. The responses of replays
// are left out, because they repeat the whole run at its end: see Replay.
func (s *Stream) Read(ctx context.Context, each func(*Piece) error) error {
	if s.file != nil {
		return s.readFile(ctx, everything, each)
	}
	p := s.Outline.Piece()
	p.Responses = slices.DeleteFunc(p.Responses, func(d Delivery) bool { return d.Watch.Replays() })
	return each(p)
}

// Piece returns all of a history as one piece, with the responses of replays.
func (h *History) Piece() *Piece {
	p := &Piece{Ops: make([]*Op, len(h.Ops)), Until: Forever}
	for i := range h.Ops {
		p.Ops[i] = &h.Ops[i]
	}
	for i := range h.Watches {
		w := &h.Watches[i]
		for j := range w.Responses {
			p.Responses = append(p.Responses, Delivery{w, &w.Responses[j]})
		}
	}
	return p
}

// EachOp gives every operation to each, in the order of their calls. It is quicker than Read.
func (s *Stream) EachOp(ctx context.Context, each func(*Op)) error {
	if s.file == nil {
		for i := range s.Outline.Ops {
			each(&s.Outline.Ops[i])
		}
		return nil
	}
	return s.readFile(ctx, selection{since: math.MinInt64}, func(p *Piece) error {
		for _, op := range p.Ops {
			each(op)
		}
		return nil
	})
}

// Replay returns the responses of one of the outline's watches. An error ends them.
func (s *Stream) Replay(ctx context.Context, w *Watch) iter.Seq2[*WatchResponse, error] {
	if s.file != nil {
		return s.file.responses(ctx, w.ID)
	}
	return func(yield func(*WatchResponse, error) bool) {
		for i := range w.Responses {
			if !yield(&w.Responses[i], nil) {
				return
			}
		}
	}
}

// Entries returns the entries of one of the outline's logs, some at a time. An error ends them.
func (s *Stream) Entries(ctx context.Context, log *WAL) iter.Seq2[[]Entry, error] {
	if s.file != nil {
		if at, inFile := s.file.logs[log]; inFile {
			return s.file.entries(ctx, at)
		}
	}
	return func(yield func([]Entry, error) bool) {
		if log != nil && len(log.Entries) > 0 {
			yield(log.Entries, nil)
		}
	}
}

// Whole returns the outline with all that it lacks.
func (s *Stream) Whole(ctx context.Context) (*History, error) {
	if s.file == nil {
		return s.Outline, nil
	}
	read, err := s.file.whole(ctx)
	if err != nil {
		return nil, err
	}
	if s.assumed != nil {
		read.assume(*s.assumed)
	}
	h := *s.Outline
	h.Ops, h.Watches, h.Evidence, h.extent = read.Ops, read.Watches, slices.Clone(h.Evidence), extent{}
	for i := range min(len(h.Evidence), len(read.Evidence)) {
		h.Evidence[i].WAL = read.Evidence[i].WAL
	}
	return &h, nil
}
