package member

import (
	"archive/zip"
	"bufio"
	"bytes"
	"compress/gzip"
	"compress/lzw"
	"compress/zlib"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
)

// Archive is a compressed snapshot. Errors of its functions complete a sentence about the file.
type Archive struct {
	// Bytes is the size of the snapshot as the archive states it. Unpack writes at most archiveSlack more.
	Bytes int64

	path   string
	format string
	open   opener
}

// opener returns the uncompressed snapshot in a file, and its size if the format states one.
type opener func(file *io.SectionReader) (snapshot io.Reader, bytes uint64, err error)

// archiveSlack is how much longer than its pages a database file may be. bbolt grows files in steps of 16 MiB.
const archiveSlack = 64 << 20

// formats lists compressed files by their first bytes. k3s and RKE2 write zip, and Gardener writes gzip, zlib, or LZW.
var formats = []struct {
	name, magic string
	open        opener // nil = recognized only to say that it isn't supported
}{
	{"zip", "PK\x03\x04", openZip},
	{"gzip", "\x1f\x8b", func(file *io.SectionReader) (io.Reader, uint64, error) {
		r, err := gzip.NewReader(file)
		return r, 0, err
	}},
	{"zlib", "\x78\x9c", func(file *io.SectionReader) (io.Reader, uint64, error) {
		r, err := zlib.NewReader(file)
		return r, 0, err
	}},
	// LZW has no header. These are its codes for "clear" and for the zeros that every database begins with.
	{"LZW", "\x00\x01\x08", func(file *io.SectionReader) (io.Reader, uint64, error) {
		return lzw.NewReader(file, lzw.LSB, 8), 0, nil
	}},
	{"zstd", "\x28\xb5\x2f\xfd", nil},
	{"xz", "\xfd7zXZ", nil},
	{"bzip2", "BZh", nil},
}

// ExamineArchive reads the beginning of a compressed snapshot. It returns nil if the file isn't compressed.
func ExamineArchive(path string) (*Archive, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	start := make([]byte, 8)
	n, _ := io.ReadFull(file, start) // a file that is too short or unreadable matches no format, and is reported as a database
	for _, f := range formats {
		if !bytes.HasPrefix(start[:n], []byte(f.magic)) {
			continue
		}
		if f.open == nil {
			return nil, fmt.Errorf("it is compressed with %s; unpack it first, or use zip, gzip, zlib, or LZW", f.name)
		}
		a := &Archive{path: path, format: f.name, open: f.open}
		return a, a.measure(file)
	}
	return nil, nil
}

// measure sets Bytes. Only zip states a reliable size, but the first pages of a database say how many there are.
func (a *Archive) measure(file *os.File) error {
	snapshot, stated, err := a.snapshotIn(file)
	if err != nil {
		return err
	}
	b, err := boltAtStart(snapshot)
	if err != nil {
		return fmt.Errorf("it is compressed with %s, but doesn't contain an etcd snapshot, or its beginning is damaged", a.format)
	}
	const petabyte = 1 << 50 // more than any disk has, and too little to overflow
	a.Bytes = int64(min(petabyte, max(stated, min(b.pages, petabyte/512)*uint64(b.pageSize))))
	return nil
}

// snapshotIn starts to decompress the file from its beginning.
func (a *Archive) snapshotIn(file *os.File) (snapshot io.Reader, bytes uint64, err error) {
	info, err := file.Stat()
	if err != nil {
		return nil, 0, err
	}
	if snapshot, bytes, err = a.open(io.NewSectionReader(file, 0, info.Size())); err != nil {
		return nil, 0, a.unreadable(err)
	}
	return snapshot, bytes, nil
}

func (a *Archive) unreadable(err error) error {
	return fmt.Errorf("it can't be unpacked as %s: %w", a.format, err)
}

// boltAtStart reads the meta pages at the start of a stream. The result can't read any other pages.
func boltAtStart(r io.Reader) (*bolt, error) {
	start := make([]byte, 128<<10) // two pages of the largest size
	n, _ := io.ReadFull(r, start)  // the checksums of the meta pages show whether enough was read
	return openBolt(bytes.NewReader(start[:n]))
}

// maxZipDirectory limits the list of files in a zip archive, which is kept in memory.
const maxZipDirectory = 1 << 20

// openZip finds the one snapshot in a zip archive, which may also contain other files.
func openZip(file *io.SectionReader) (io.Reader, uint64, error) {
	limited := &budgetReader{file, maxZipDirectory}
	archive, err := zip.NewReader(limited, file.Size())
	if err != nil {
		return nil, 0, err
	}
	limited.left = math.MaxInt64
	var found []*zip.File
	for _, f := range archive.File {
		r, err := f.Open()
		if err != nil {
			return nil, 0, err
		}
		if _, err := boltAtStart(r); err == nil {
			found = append(found, f)
		}
	}
	if len(found) != 1 {
		return nil, 0, fmt.Errorf("expected one etcd snapshot in it, found %d", len(found))
	}
	r, err := found[0].Open()
	return r, found[0].UncompressedSize64, err
}

// budgetReader fails once it has read a number of bytes.
type budgetReader struct {
	file io.ReaderAt
	left int64
}

func (r *budgetReader) ReadAt(p []byte, at int64) (int, error) {
	if r.left -= int64(len(p)); r.left < 0 {
		return 0, errors.New("it lists too many files; expected one etcd snapshot")
	}
	return r.file.ReadAt(p, at)
}

// Unpack writes the snapshot to a file. After an error, that file doesn't exist.
func (a *Archive) Unpack(ctx context.Context, to string) error {
	file, err := os.Open(a.path)
	if err != nil {
		return err
	}
	defer file.Close()
	snapshot, _, err := a.snapshotIn(file)
	if err != nil {
		return err
	}
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(a.copy(ctx, out, snapshot), out.Close()); err != nil {
		return errors.Join(err, os.Remove(to))
	}
	return nil
}

func (a *Archive) copy(ctx context.Context, out io.Writer, snapshot io.Reader) error {
	buffer := make([]byte, 1<<20)
	for written := int64(0); ctx.Err() == nil; {
		n, err := snapshot.Read(buffer)
		if written += int64(n); written > a.Bytes+archiveSlack {
			return fmt.Errorf("it unpacks to more than %d bytes, but the database in it has only %d", a.Bytes+archiveSlack, a.Bytes)
		}
		if _, err := out.Write(buffer[:n]); err != nil {
			return err
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return a.unreadable(err)
		}
	}
	return ctx.Err()
}

// Version returns the version of the snapshot's cluster, like Database.Version. It writes nothing, but may decompress the whole file.
func (a *Archive) Version() (string, error) {
	file, err := os.Open(a.path)
	if err != nil {
		return "", err
	}
	defer file.Close()
	b, err := openBolt(&rewinder{archive: a, file: file})
	if err != nil {
		return "", errDamaged
	}
	b.maxBytes = rewinderBytes
	var d Database
	err = d.read(b, "cluster")
	return d.Version, err
}

// rewinderBytes limits a single read of a rewinder.
const rewinderBytes = 1 << 20

// rewinder reads an archive's snapshot at any offset. To go back, it decompresses the file again.
type rewinder struct {
	archive *Archive
	file    *os.File
	rest    *bufio.Reader // from the offset on; nil = not opened yet
	offset  int64
}

func (r *rewinder) ReadAt(p []byte, at int64) (int, error) {
	if r.rest == nil || at < r.offset {
		snapshot, _, err := r.archive.snapshotIn(r.file)
		if err != nil {
			return 0, err
		}
		r.rest, r.offset = bufio.NewReaderSize(snapshot, rewinderBytes), 0
	}
	skipped, err := io.CopyN(io.Discard, r.rest, at-r.offset)
	if r.offset += skipped; err != nil {
		return 0, err
	}
	data, err := r.rest.Peek(len(p)) // a page is read twice: first its header, then all of it
	return copy(p, data), err
}
