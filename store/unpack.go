package store

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/whitewater-kv/whitewater/internal/text/padding"
)

// Unpacked opens a file for reading, unpacked if zstd or gzip packed it.
func Unpacked(path string) (io.ReadCloser, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	start := make([]byte, len(zstdStart))
	n, err := f.ReadAt(start, 0)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, errors.Join(err, f.Close())
	}
	switch start = start[:n]; {
	case bytes.Equal(start, zstdStart):
		unpacker, err := newUnpacker(f)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("unpack %s: %w", path, err), f.Close())
		}
		return &unpacked{Reader: padding.NewReader(unpacker), file: f}, nil
	case bytes.HasPrefix(start, []byte{0x1f, 0x8b}):
		unpacker, err := gzip.NewReader(f)
		if err != nil {
			return nil, errors.Join(fmt.Errorf("unpack %s: %w", path, err), f.Close())
		}
		return &unpacked{Reader: unpacker, file: f}, nil
	}
	return f, nil
}

// unpacked reads what an unpacker gives, and closes its file.
type unpacked struct {
	io.Reader
	file    *os.File
	release func() // frees the unpacker; nil = not needed
}

func (u *unpacked) Close() error {
	if u.release != nil {
		u.release()
	}
	return u.file.Close()
}
