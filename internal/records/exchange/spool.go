package exchange

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"os"

	"github.com/whitewater-kv/whitewater/history"
)

// spool holds bytes in memory until they exceed a limit, and in a temporary file from then on. The first error sticks.
type spool struct {
	limitBytes int
	file       *os.File
	fileBytes  int64
	rest       []byte // what follows the file's contents
	err        error
}

func (s *spool) write(data []byte) {
	const bufferBytes = 256 << 10
	if s.err != nil {
		return
	}
	if s.rest = append(s.rest, data...); len(s.rest) <= s.limitBytes {
		return
	}
	if s.file == nil {
		if s.file, s.err = os.CreateTemp("", "whitewater-import-"); s.err != nil {
			s.err = fmt.Errorf("a long history needs a temporary file; set TMPDIR to a directory with room for it: %w", s.err)
			return
		}
		os.Remove(s.file.Name()) // where an open file can be removed, not even a kill leaves it behind
	}
	_, s.err = s.file.Write(s.rest)
	s.limitBytes = min(s.limitBytes, bufferBytes)
	s.fileBytes, s.rest = s.fileBytes+int64(len(s.rest)), make([]byte, 0, s.limitBytes)
}

func (s *spool) size() int64 { return s.fileBytes + int64(len(s.rest)) }

// from returns the bytes from an offset on.
func (s *spool) from(offset int64) io.Reader {
	if offset >= s.fileBytes {
		return bytes.NewReader(s.rest[offset-s.fileBytes:])
	}
	return io.MultiReader(io.NewSectionReader(s.file, offset, s.fileBytes-offset), bytes.NewReader(s.rest))
}

func (s *spool) close() {
	if s.file != nil {
		s.file.Close() // its contents no longer matter
		os.Remove(s.file.Name())
	}
}

// journal holds the operations of an imported history as the JSON lines that runs store.
type journal struct {
	spool
	line []byte
}

func (j *journal) add(op *history.Op) {
	j.line = history.AppendRecord(j.line[:0], history.Record{Return: op})
	j.write(j.line)
}

// stream returns the history that consists of h and the journal's operations. Like that of a run, it is in memory if it is short.
func (j *journal) stream(ctx context.Context, h history.History) (*history.Stream, error) {
	var head []byte
	if j.file != nil {
		for _, r := range h.Records() {
			head = history.AppendRecord(head, r)
		}
	}
	open := func(offset int64) (io.ReadCloser, error) {
		inHead := min(offset, int64(len(head)))
		return io.NopCloser(io.MultiReader(bytes.NewReader(head[inHead:]), j.from(offset-inHead))), nil
	}
	s, err := history.OpenStream(ctx, open, func(err error) error { return err })
	if err = cmp.Or(j.err, err); err != nil || j.file != nil {
		return s, err
	}
	whole, err := s.Whole(ctx)
	if err != nil {
		return nil, err
	}
	h.Ops = append(h.Ops, whole.Ops...)
	h.Sort()
	return h.Stream(), nil
}
