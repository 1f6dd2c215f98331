// Package spool turns a history that can only be read once, or only from its beginning, into a stream. It keeps a long one in a temporary file.
package spool

import (
	"fmt"
	"io"
	"os"
)

// ShortBytes is the usual size up to which data stays in memory.
const ShortBytes = 8 << 20

// File holds bytes in memory until they exceed a limit, and in a temporary file from then on.
type File struct {
	LimitBytes int
	Err        error // the first one; nothing is written after it

	file      *os.File
	fileBytes int64
	rest      []byte // what follows the file's contents
}

// Write implements io.Writer.
func (f *File) Write(data []byte) (int, error) {
	const bufferBytes = 256 << 10
	if f.Err != nil {
		return 0, f.Err
	}
	f.rest = append(f.rest, data...)
	if len(f.rest) <= f.LimitBytes {
		return len(data), nil
	}
	if f.file == nil {
		if f.file, f.Err = os.CreateTemp("", "whitewater-import-"); f.Err != nil {
			f.Err = fmt.Errorf("a long history needs a temporary file; set TMPDIR to a directory with room for it: %w", f.Err)
			return 0, f.Err
		}
		os.Remove(f.file.Name()) // where an open file can be removed, not even a kill leaves it behind
	}
	_, f.Err = f.file.Write(f.rest)
	f.fileBytes, f.rest = f.fileBytes+int64(len(f.rest)), f.rest[:0]
	if f.LimitBytes > bufferBytes {
		f.LimitBytes, f.rest = bufferBytes, nil
	}
	return len(data), f.Err
}

// Size is the number of bytes so far.
func (f *File) Size() int64 { return f.fileBytes + int64(len(f.rest)) }

// ReadAt implements io.ReaderAt.
func (f *File) ReadAt(p []byte, offset int64) (n int, err error) {
	if offset < f.fileBytes {
		if n, err = f.file.ReadAt(p[:min(int64(len(p)), f.fileBytes-offset)], offset); err != nil {
			return n, err
		}
	}
	n += copy(p[n:], f.rest[min(max(0, offset-f.fileBytes), int64(len(f.rest))):])
	if n < len(p) {
		return n, io.EOF
	}
	return n, nil
}

// Close releases the temporary file. Without it, the garbage collector does.
func (f *File) Close() {
	if f.file != nil {
		f.file.Close() // its contents no longer matter
		os.Remove(f.file.Name())
	}
}
