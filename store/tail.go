package store

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// Tail follows the history of a run while it is being written. It is for one goroutine.
type Tail struct {
	path   string
	at     int64 // where the first frame that was not read begins
	damage error // in the frames that follow
}

const (
	tailBytes     = 4 << 20 // how much of the file one Next reads, unless one frame is longer
	frameUnpacked = 1 << 30
)

// Tail follows the run from its beginning.
func (r *Run) Tail() *Tail { return &Tail{path: r.File(HistoryFile)} }

// Next passes the records that were written since the last call to each, in their order, and reports whether there were any. It leaves out
// watch responses and evidence, and may leave out a call whose return follows. A long history comes in parts, so there may be more until
// Next returns false. A frame that is not whole yet waits.
func (t *Tail) Next(each func(history.Record)) (bool, error) {
	if t.damage != nil { // each must not get the records before it again
		return false, t.damage
	}
	f, err := os.Open(t.path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("follow a run: %w", err)
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return false, fmt.Errorf("follow a run: %w", err)
	}
	end := t.at
	for end < info.Size() && end-t.at < tailBytes {
		length, _ := frameLen(f, end, info.Size())
		if length > info.Size()-end {
			break
		}
		end += length
	}
	if end == t.at {
		return false, nil
	}
	torn, err := readFrames(io.NewSectionReader(f, t.at, end-t.at), end-t.at, readProgress, func(r history.Record) error {
		each(r)
		return nil
	})
	if torn && err == nil {
		err = history.ErrTorn
	}
	if err != nil {
		t.damage = fmt.Errorf("follow %s from byte %d: %w", t.path, t.at, err)
		return false, t.damage
	}
	t.at = end
	return true, nil
}

// bulky are the beginnings of the lines that only checks need. They are half of a history, and one of them can have many megabytes.
var bulky = [][]byte{[]byte(`{"type":"response",`), []byte(`{"type":"evidence",`), []byte(`{"type":"log",`)}

// readProgress is a lineReader that neither parses nor keeps the bulky lines.
func readProgress(lines io.Reader, each func(history.Record) error) (torn bool, err error) {
	return history.ReadSettled(&withoutBulk{lines: bufio.NewReaderSize(lines, 1<<16)}, each)
}

// withoutBulk reads all lines but the bulky ones.
type withoutBulk struct {
	lines          *bufio.Reader
	unread         []byte // of the last piece of a line
	within, isBulk bool   // that line goes on, and it is a bulky one
	err            error
}

func (r *withoutBulk) Read(p []byte) (int, error) {
	for len(r.unread) == 0 {
		if r.err != nil {
			return 0, r.err
		}
		piece, err := r.lines.ReadSlice('\n')
		if !r.within {
			r.isBulk = slices.ContainsFunc(bulky, func(start []byte) bool { return bytes.HasPrefix(piece, start) })
		}
		if r.within = errors.Is(err, bufio.ErrBufferFull); !r.within {
			r.err = err
		}
		if !r.isBulk {
			r.unread = piece
		}
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	return n, nil
}
