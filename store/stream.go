package store

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"sort"
	"sync"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/spool"
	"github.com/whitewater-kv/whitewater/internal/text/padding"
)

// shortHistory is the size of the lines up to which a history is simply read whole. It takes about three times as much memory.
const shortHistory = 24 << 20

// shortText is the same for the text form, which is more compact.
const shortText = 4 << 20

// Stream opens the history to be read in pieces, so that it needn't fit in memory. It is the same history that History returns. One that is
// short is read whole.
func (r *Run) Stream(ctx context.Context) (*history.Stream, error) {
	f, size, err := r.openHistory()
	if err != nil {
		return nil, err
	}
	defer f.Close()
	file := &journalFile{path: f.Name(), size: size, whole: size}
	written, unpacked := form(f), size
	if written == packed {
		unpacked = file.index(f)
	}
	if written == text && size > shortText {
		s, err := spool.Open(ctx, f, spool.ShortBytes)
		if err != nil {
			return nil, file.failed(err)
		}
		return s, nil
	}
	if unpacked <= shortHistory {
		h, err := r.History()
		if err != nil {
			return nil, err
		}
		return h.Stream(), nil
	}
	show := r.Reading
	open := func(offset int64) (io.ReadCloser, error) {
		lines, err := file.open(offset)
		if err != nil || show == nil {
			return lines, err
		}
		return &shownReader{ReadCloser: lines, show: show, read: offset, of: unpacked}, nil
	}
	var s *history.Stream
	if notes := r.notesFor(unpacked); written == packed {
		restore := history.Padding{Swap: padding.Swap, Inspect: padding.Inspect, Value: padding.Value}
		s, err = notes.OpenPaddedStream(ctx, restore, open, file.failed)
	} else {
		s, err = notes.OpenStream(ctx, open, file.failed)
	}
	show = nil // later readings are those of the stream's users
	if err != nil {
		return nil, err
	}
	meta := &s.Outline.Meta
	meta.Interrupted = meta.Interrupted || file.whole < size
	if meta.Run == "" && !r.Bare() {
		meta.Run = r.id
	}
	return s, nil
}

// shownReader tells how far it has been read.
type shownReader struct {
	io.ReadCloser
	show     func(bytes, of int64)
	read, of int64
}

func (r *shownReader) Read(p []byte) (int, error) {
	n, err := r.ReadCloser.Read(p)
	r.read += int64(n)
	r.show(r.read, r.of)
	return n, err
}

// journalFile is a history's file, as far as it was written when it was first opened.
type journalFile struct {
	path        string
	size, whole int64        // whole is where the last whole frame ends
	frames      []frameStart // nil = the lines aren't packed
	decoders    sync.Pool
}

// frameStart is where a frame begins in the file, and where its lines begin among all lines.
type frameStart struct{ at, unpacked int64 }

// index finds where the frames begin, and returns the size of all lines.
func (j *journalFile) index(f *os.File) (unpacked int64) {
	j.whole, j.frames = wholeFrames(f, j.size), []frameStart{{}}
	for at := int64(0); at < j.whole; {
		if unpacked > j.frames[len(j.frames)-1].unpacked {
			j.frames = append(j.frames, frameStart{at, unpacked})
		}
		n, content := frameLen(f, at, j.size)
		if content == 0 { // the frame doesn't say
			content = unpackedLen(io.NewSectionReader(f, at, n))
		}
		at, unpacked = at+n, unpacked+content
	}
	return unpacked
}

// unpackedLen is the size of what is packed in a frame, up to any damage, which the frame's reader will report.
func unpackedLen(frame io.Reader) int64 {
	unpacker, err := newUnpacker(frame)
	if err != nil {
		return 0
	}
	defer unpacker.Close()
	n, _ := io.Copy(io.Discard, unpacker)
	return n
}

// open returns the lines from an offset on. Packed ones still have tildes in place of padding.
func (j *journalFile) open(offset int64) (io.ReadCloser, error) {
	f, err := os.Open(j.path)
	if err != nil {
		return nil, err
	}
	if j.frames == nil {
		return &unpacked{Reader: io.NewSectionReader(f, offset, j.size-offset), file: f}, nil
	}
	start := j.frames[sort.Search(len(j.frames), func(i int) bool { return j.frames[i].unpacked > offset })-1]
	lines, err := unpackFrames(f, start.at, j.whole, j.size, &j.decoders)
	if err != nil {
		return nil, errors.Join(err, f.Close())
	}
	opened := &unpacked{Reader: lines, file: f, release: lines.Close}
	if _, err := io.CopyN(io.Discard, lines, offset-start.unpacked); err != nil {
		return nil, errors.Join(err, opened.Close())
	}
	return opened, nil
}

// failed adds the file's name to an error of reading it.
func (j *journalFile) failed(err error) error {
	if j.frames != nil {
		err = fmt.Errorf("damaged: %w", err)
	}
	return fmt.Errorf("read %s: %w", j.path, err)
}
