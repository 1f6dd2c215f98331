package writelog

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"sync"
	"time"
)

// header is how a log begins. Its number changes with the format.
const header = "whitewater write log 1\n"

// Limits of the format. They bound the memory of writers and readers.
const (
	maxData    = 16 << 20 // bytes of one write; Linux passes on at most 1 MiB at once
	maxString  = 64 << 10 // bytes of a path
	maxStrings = 4096     // strings that are known at the same time
)

// Writer writes a log. It needs little memory, however long the log gets. It may be used by several goroutines.
type Writer struct {
	mu      sync.Mutex
	out     *bufio.Writer
	err     error // the first one; nothing is written after it
	strings map[string]uint64
	at      time.Duration
	scratch []byte
}

// NewWriter starts a log.
func NewWriter(out io.Writer) *Writer {
	w := &Writer{out: bufio.NewWriterSize(out, 256<<10), strings: map[string]uint64{}}
	_, w.err = w.out.WriteString(header)
	return w
}

// Add writes an operation. It doesn't keep the data. Close returns its errors, because a member must not wait for them.
func (w *Writer) Add(op Op) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err != nil {
		return
	}
	if w.err = op.check(); w.err != nil {
		return
	}
	b := append(w.scratch[:0], byte(op.Kind))
	if op.Kind == Sync && op.DataOnly {
		b[0] |= dataOnlyBit
	}
	b = binary.AppendVarint(b, int64(op.At-w.at))
	w.at = op.At
	b = w.appendString(b, string(op.Node))
	b = w.appendString(b, op.Path)
	switch op.Kind {
	case Rename, Link:
		b = w.appendString(b, op.To)
	case Write:
		b = binary.AppendUvarint(b, uint64(op.Offset))
		b = binary.AppendUvarint(b, uint64(len(op.Data)))
	case Truncate:
		b = binary.AppendUvarint(b, uint64(op.Size))
	case Allocate:
		b = binary.AppendUvarint(b, uint64(op.Offset))
		b = binary.AppendUvarint(b, uint64(op.Size))
	}
	if op.Kind.IsSync() && (op.Overlapped > 0 || op.Size > 0) {
		b[0] |= scopedBit
		for _, number := range []int64{int64(op.Overlapped), op.Offset, op.Size} {
			b = binary.AppendUvarint(b, uint64(number))
		}
	}
	w.scratch = b
	if _, w.err = w.out.Write(b); w.err == nil && op.Kind == Write {
		_, w.err = w.out.Write(op.Data)
	}
}

// appendString writes a string once, and its number from then on. When there are too many, the numbers start again.
func (w *Writer) appendString(b []byte, s string) []byte {
	if number, ok := w.strings[s]; ok {
		return binary.AppendUvarint(b, number)
	}
	b = binary.AppendUvarint(b, uint64(len(w.strings)))
	if len(w.strings) == maxStrings {
		clear(w.strings)
	}
	w.strings[s] = uint64(len(w.strings))
	b = binary.AppendUvarint(b, uint64(len(s)))
	return append(b, s...)
}

// Close ends the log and returns the first error. It doesn't close what the log was written to.
func (w *Writer) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err == nil {
		w.err = w.out.WriteByte(0) // not the kind of an operation
	}
	if w.err == nil {
		w.err = w.out.Flush()
	}
	if w.err != nil {
		return fmt.Errorf("record the members' file operations: %w", w.err)
	}
	w.err = errClosed
	return nil
}
