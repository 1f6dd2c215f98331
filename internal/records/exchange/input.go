package exchange

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"

	"github.com/whitewater-kv/whitewater/internal/text/plaintext"
)

const (
	headBytes  = 1 << 20 // how much of a file is examined to tell its format
	chunkBytes = 64 << 10
)

// plainText decodes a file, and also returns the text's beginning.
func plainText(r io.Reader) (head []byte, text io.Reader, err error) {
	text = plaintext.NewReader(r)
	head, err = io.ReadAll(io.LimitReader(text, headBytes))
	if err != nil {
		return nil, nil, err
	}
	firstLine, _, _ := bytes.Cut(head, []byte("\n"))
	switch {
	case plaintext.StartsWithZero(head):
		return nil, nil, plaintext.ErrEncoding
	case plaintext.HasLoneCR(firstLine): // the format can't even be told
		return nil, nil, fmt.Errorf("line 1: %w", plaintext.ErrLoneCR)
	}
	return head, io.MultiReader(bytes.NewReader(head), text), nil
}

// cleaner reads a text with a function applied to each of its chunks.
type cleaner struct {
	chunks *bufio.Scanner
	clean  func(text []byte) []byte
	rest   []byte

	allowsLoneCR bool
	lines        int   // before the next chunk
	rejected     error // about a line end
}

// maxFormBytes limits a line, and a form that has to be parsed as a whole.
const maxFormBytes = 512 << 20

var errLongForm = errors.New("a single line or value is larger than 512 MiB")

func newCleaner(ctx context.Context, text io.Reader, clean func([]byte) []byte) *cleaner {
	chunks := bufio.NewScanner(text)
	chunks.Buffer(make([]byte, chunkBytes), maxFormBytes)
	var awaited int // a decompressor delivers small pieces, and searching all data again after each would take quadratic time
	chunks.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		if len(data) < awaited && !atEOF {
			return 0, nil, ctx.Err()
		}
		size, chunk := cutChunk(data, atEOF)
		awaited = 0
		if size == 0 {
			awaited = min(2*len(data), maxFormBytes)
		}
		return size, chunk, ctx.Err()
	})
	return &cleaner{chunks: chunks, clean: clean}
}

func (c *cleaner) Read(p []byte) (int, error) {
	for len(c.rest) == 0 {
		if c.rejected != nil || !c.chunks.Scan() {
			return 0, cmp.Or(c.err(), io.EOF)
		}
		chunk := c.chunks.Bytes()
		if !c.allowsLoneCR {
			c.rejected = plaintext.CheckLineEnds(chunk, c.lines+1)
		}
		c.lines += bytes.Count(chunk, []byte("\n"))
		c.rest = c.clean(chunk)
	}
	n := copy(p, c.rest)
	c.rest = c.rest[n:]
	return n, nil
}

func (c *cleaner) err() error {
	if errors.Is(c.chunks.Err(), bufio.ErrTooLong) {
		return errLongForm
	}
	return cmp.Or(c.rejected, c.chunks.Err())
}

// These match the end of one operation map and the beginning of the next. That of JSON can't be inside a string, which may quote EDN.
var (
	betweenEDNMaps  = regexp.MustCompile(`\},? ?(\{:|#jepsen\.)`)
	betweenJSONMaps = regexp.MustCompile(`\},? ?\{"[\w-]+" ?:`)
)

// cutChunk ends a chunk with a line. A line may be a whole history, so a long one is cut between two maps.
func cutChunk(data []byte, atEOF bool) (size int, chunk []byte) {
	if bytes.IndexByte(data, '\n') >= 0 { // much quicker than looking for the last one in vain
		size = bytes.LastIndexByte(data, '\n') + 1
	}
	if atEOF {
		size = len(data)
	} else if size == 0 && len(data) >= chunkBytes {
		between := betweenEDNMaps
		if betweenJSONMaps.Match(data) {
			between = betweenJSONMaps
		}
		if found := between.FindIndex(data[len(data)/2:]); found != nil {
			size = len(data)/2 + found[0] + 1
		}
	}
	if size == 0 {
		return 0, nil
	}
	return size, data[:size]
}
