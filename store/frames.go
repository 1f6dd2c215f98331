package store

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/padding"
)

// readFrames gives the JSON lines in zstd frames to each, one after another. The last frame may be cut off: its lines are
// read as far as they go, and torn says so. So may the first one, up to an empty file. Anything else that is wrong with a
// frame is damage.
func readFrames(in io.ReaderAt, size int64, read lineReader, each func(history.Record) error) (torn bool, err error) {
	whole := wholeFrames(in, size)
	lines, err := unpackFrames(in, 0, whole, size, new(sync.Pool))
	if err != nil {
		return false, err
	}
	defer lines.Close()
	cut, err := read(padding.NewReader(lines), each)
	if err != nil {
		err = fmt.Errorf("damaged: %w", err)
	}
	return cut || whole < size || size == 0, err
}

// unpacking reads what is packed in frames, with tildes in place of padding.
type unpacking struct {
	io.Reader
	frames, tail *zstd.Decoder
	spare        *sync.Pool
}

// unpackFrames reads the frames from one place up to where the last whole one ends, and as much as it can of the rest. Its decoder comes from
// spare and goes back there, because each needs megabytes, and a long history is opened at many places.
func unpackFrames(in io.ReaderAt, from, whole, size int64, spare *sync.Pool) (_ *unpacking, err error) {
	frames, _ := spare.Get().(*zstd.Decoder)
	if packed := bufio.NewReaderSize(io.NewSectionReader(in, from, whole-from), 1<<16); frames == nil {
		frames, err = newUnpacker(packed)
	} else {
		err = frames.Reset(packed)
	}
	if err != nil {
		return nil, err
	}
	tail, err := newUnpacker(io.NewSectionReader(in, whole, size-whole))
	if err != nil {
		return nil, err
	}
	return &unpacking{io.MultiReader(frames, untilError{tail}), frames, tail, spare}, nil
}

// Close must be called only once.
func (u *unpacking) Close() {
	u.spare.Put(u.frames)
	u.tail.Close()
}

func newUnpacker(in io.Reader) (*zstd.Decoder, error) {
	return zstd.NewReader(in, zstd.WithDecoderConcurrency(1), zstd.WithDecoderMaxMemory(frameUnpacked), zstd.WithDecoderLowmem(true))
}

// lineReader is history.ReadLines, or ReadSettled.
type lineReader func(io.Reader, func(history.Record) error) (torn bool, err error)

// untilError ends where its reader fails.
type untilError struct{ r io.Reader }

func (u untilError) Read(p []byte) (int, error) {
	n, err := u.r.Read(p)
	if err != nil {
		err = io.EOF
	}
	return n, err
}

// wholeFrames is where the last whole frame ends: what follows was cut off. Whether the frames are right is not looked
// at; damaged data counts as a whole frame, so that its reader finds the damage.
func wholeFrames(in io.ReaderAt, size int64) int64 {
	at := int64(0)
	for at < size {
		n, _ := frameLen(in, at, size)
		if n > size-at {
			return at
		}
		at += n
	}
	return at
}

// frameLen is the length of the frame that begins at a place, more than there is if it is cut off, and the length of what
// is packed in it, as far as it says (RFC 8878, section 3.1).
func frameLen(in io.ReaderAt, at, size int64) (length, unpacked int64) {
	left := size - at
	start := make([]byte, min(left, zstd.HeaderMaxSize))
	if _, err := in.ReadAt(start, at); err != nil && !errors.Is(err, io.EOF) {
		return left, 0 // reading it returns the error
	}
	var header zstd.Header
	if err := header.Decode(start); err != nil {
		if left < zstd.HeaderMaxSize || zeros(io.NewSectionReader(in, at, left)) {
			return left + 1, 0 // also a tail of zeros: a file system's after a loss of power
		}
		return left, 0
	}
	if header.Skippable {
		return int64(header.HeaderSize) + int64(header.SkippableSize), 0
	}
	next := at + int64(header.HeaderSize)
	for last := false; !last; {
		var block [3]byte
		if n, _ := in.ReadAt(block[:], next); n < len(block) || next+3 > size {
			return left + 1, 0
		}
		bits := int64(block[0]) | int64(block[1])<<8 | int64(block[2])<<16
		last = bits&1 == 1
		length := bits >> 3
		if runLength := bits>>1&3 == 1; runLength {
			length = 1
		}
		next += 3 + length
	}
	if header.HasCheckSum {
		next += 4
	}
	return next - at, int64(header.FrameContentSize)
}

// zeros reports whether there is nothing but zeros.
func zeros(in io.Reader) bool {
	r := bufio.NewReader(in)
	for {
		b, err := r.ReadByte()
		if err != nil {
			return true
		}
		if b != 0 {
			return false
		}
	}
}

// Unpacked is the size of the history's lines, or of its text. Frames that do not say what is in them count as they are.
func (r *Run) Unpacked() (int64, error) {
	f, size, err := r.openHistory()
	if err != nil {
		return 0, err
	}
	defer f.Close()
	if form(f) != packed {
		return size, nil
	}
	all := int64(0)
	for at := int64(0); at < size; {
		n, unpacked := frameLen(f, at, size)
		all += max(unpacked, min(n, size-at))
		at += n
	}
	return all, nil
}

// zstdStart is how a zstd frame begins.
var zstdStart = []byte{0x28, 0xb5, 0x2f, 0xfd}

// form is how a history is written.
func form(f *os.File) historyForm {
	start := make([]byte, 4096)
	n, _ := f.ReadAt(start, 0) // a file that cannot be read is found out by its reader
	switch {
	case bytes.HasPrefix(zstdStart, start[:min(n, len(zstdStart))]): // as far as it goes
		return packed
	case bytes.HasPrefix(history.AfterComments(start[:n]), []byte("{")):
		return jsonLines
	}
	return text
}

type historyForm uint8

const (
	packed    historyForm = iota // zstd
	jsonLines                    // JSON lines
	text
)
