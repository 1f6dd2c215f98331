package spool

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
)

// Open reads a history of Whitewater's, in JSON lines or in the text form. It stays in memory up to a size.
func Open(ctx context.Context, r io.Reader, limitBytes int) (*history.Stream, error) {
	in := bufio.NewReaderSize(plaintext.NewReader(r), partBytes)
	start, err := in.Peek(in.Size())
	switch {
	case err != nil && !errors.Is(err, io.EOF):
		return nil, err
	case plaintext.StartsWithZero(start):
		return nil, plaintext.ErrEncoding
	case !bytes.HasPrefix(history.AfterComments(start), []byte("{")):
		return openText(ctx, in, NewJournal(limitBytes))
	}
	f := &File{LimitBytes: limitBytes}
	if _, err := in.WriteTo(f); err != nil {
		return nil, err
	}
	return f.stream(ctx, []part{{size: f.Size()}})
}

func openText(ctx context.Context, in *bufio.Reader, j *Journal) (*history.Stream, error) {
	text := history.TextReader{Sink: j}
	for number, more := 1, true; more && j.Err == nil; number++ {
		line, err := in.ReadBytes('\n')
		if more = err == nil; !more && !errors.Is(err, io.EOF) {
			return nil, err
		}
		if err := errors.Join(ctx.Err(), plaintext.CheckLineEnds(line, number)); err != nil {
			return nil, err
		}
		text.Line(string(line))
	}
	if j.Err != nil {
		return nil, j.Err
	}
	outline, err := text.End()
	if err != nil {
		return nil, err
	}
	return j.Stream(ctx, *outline)
}
