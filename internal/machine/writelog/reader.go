package writelog

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

var errClosed = errors.New("the log was already closed")

// Read passes the operations of a log to each, in order. An operation's data is only valid until each returns. A log that
// ends early, because its writer was killed, is read up to there, and complete is false.
func Read(in io.Reader, each func(Op) error) (complete bool, err error) {
	r := reader{in: bufio.NewReaderSize(in, 256<<10)}
	start := make([]byte, len(header))
	if _, err := io.ReadFull(r.in, start); cutOff(err) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	if string(start) != header {
		return false, errors.New("not a log of file operations, or from a newer release")
	}
	for n := 1; ; n++ {
		op, err := r.next()
		switch {
		case cutOff(err):
			return false, nil
		case err != nil:
			return false, fmt.Errorf("file operation %d: %w", n, err)
		case op.Kind == 0:
			return true, nil
		}
		if err := each(op); err != nil {
			return false, err
		}
	}
}

func cutOff(err error) bool { return errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) }

type reader struct {
	in      *bufio.Reader
	strings []string
	at      time.Duration
	data    []byte
}

// next returns the next operation. At the log's end, its kind is zero.
func (r *reader) next() (op Op, err error) {
	kind, err := r.in.ReadByte()
	if err != nil || kind == 0 {
		return op, err
	}
	op.Kind, op.DataOnly = Kind(kind&^(dataOnlyBit|scopedBit)), kind&dataOnlyBit != 0
	if op.Kind >= kinds || op.Kind != Kind(kind) && !op.Kind.IsSync() {
		return op, fmt.Errorf("unknown kind %d: damaged, or from a newer release", kind)
	}
	since, err := binary.ReadVarint(r.in)
	if err != nil {
		return op, err
	}
	r.at += time.Duration(since)
	op.At = r.at
	node, err := r.string()
	if err != nil {
		return op, err
	}
	op.Node = history.NodeID(node)
	if op.Path, err = r.string(); err != nil {
		return op, err
	}
	switch op.Kind {
	case Rename, Link:
		op.To, err = r.string()
	case Write:
		if op.Offset, err = r.size(); err == nil {
			op.Data, err = r.bytes()
		}
	case Truncate:
		op.Size, err = r.size()
	case Allocate:
		if op.Offset, err = r.size(); err == nil {
			op.Size, err = r.size()
		}
	}
	if kind&scopedBit != 0 {
		err = r.scope(&op)
	}
	if err != nil {
		return op, err
	}
	return op, op.check()
}

// scope reads what a sync covers.
func (r *reader) scope(op *Op) (err error) {
	var overlapped int64
	for _, field := range []*int64{&overlapped, &op.Offset, &op.Size} {
		if *field, err = r.size(); err != nil {
			return err
		}
	}
	op.Overlapped = int(overlapped)
	return nil
}

func (r *reader) string() (string, error) {
	number, err := binary.ReadUvarint(r.in)
	if err != nil {
		return "", err
	}
	if number < uint64(len(r.strings)) {
		return r.strings[number], nil
	}
	if number > uint64(len(r.strings)) {
		return "", fmt.Errorf("damaged: name %d of %d", number, len(r.strings))
	}
	length, err := binary.ReadUvarint(r.in)
	if err != nil {
		return "", err
	}
	if length > maxString {
		return "", fmt.Errorf("damaged: a name of %d bytes", length)
	}
	text := make([]byte, length)
	if _, err := io.ReadFull(r.in, text); err != nil {
		return "", err
	}
	if len(r.strings) == maxStrings {
		r.strings = r.strings[:0]
	}
	r.strings = append(r.strings, string(text))
	return string(text), nil
}

func (r *reader) size() (int64, error) {
	n, err := binary.ReadUvarint(r.in)
	return int64(n), err
}

func (r *reader) bytes() ([]byte, error) {
	length, err := binary.ReadUvarint(r.in)
	if err != nil {
		return nil, err
	}
	if length > maxData {
		return nil, fmt.Errorf("damaged: a write of %d bytes", length)
	}
	r.data = slices.Grow(r.data[:0], int(length))[:length]
	_, err = io.ReadFull(r.in, r.data)
	return r.data, err
}

// check returns what makes an operation impossible to write or to repeat. Paths must stay inside the member's folder.
func (op *Op) check() error {
	switch {
	case op.Kind == 0 || op.Kind >= kinds:
		return fmt.Errorf("unknown kind %d", op.Kind)
	case !local(op.Path) || (op.Kind == Rename || op.Kind == Link) && !local(op.To):
		return fmt.Errorf("%s of %q: not inside the member's directory", op.Kind, op.Path+op.To)
	case op.Overlapped < 0 || op.Offset < 0 || op.Size < 0 || op.Offset+op.Size < 0 || op.Offset+int64(len(op.Data)) < 0:
		return fmt.Errorf("%s of %q: impossible size", op.Kind, op.Path)
	case len(op.Data) > maxData:
		return fmt.Errorf("%s of %q: %d bytes at once", op.Kind, op.Path, len(op.Data))
	}
	return nil
}

func local(path string) bool {
	return len(path) <= maxString && filepath.IsLocal(filepath.FromSlash(path))
}
