package member

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"compress/lzw"
	"compress/zlib"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/bbolt"
)

// smallDatabase returns a database of etcd 3.5 that is larger than a rewinder's buffer.
func smallDatabase(t *testing.T) []byte {
	path := filepath.Join(t.TempDir(), "db")
	if err := WriteFill(t.Context(), path, 30, 1, []int64{50_000}, func(_, _ int64) {}); err != nil {
		t.Fatal(err)
	}
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoSync: true})
	if err != nil {
		t.Fatal(err)
	}
	err = db.Update(func(tx *bbolt.Tx) error {
		return tx.Bucket([]byte("cluster")).Put([]byte("clusterVersion"), []byte("3.5.0"))
	})
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func compressed[W io.WriteCloser](open func(io.Writer) W, data []byte) []byte {
	var packed bytes.Buffer
	w := open(&packed)
	w.Write(data)
	w.Close()
	return packed.Bytes()
}

func zipped(files ...[]byte) []byte {
	var packed bytes.Buffer
	w := zip.NewWriter(&packed)
	for i, data := range files {
		header := &zip.FileHeader{Name: fmt.Sprint("../backup/etcd-snapshot-", i)} // names are never used, so they can't lead anywhere
		if len(data) > 0 {
			header.Method = zip.Deflate
		}
		file, _ := w.CreateHeader(header)
		file.Write(data)
	}
	w.Close()
	return packed.Bytes()
}

// unpack returns what is in an archive. It checks that nothing is left after an error.
func unpack(ctx context.Context, t *testing.T, packed []byte) (*Archive, []byte, error) {
	path, to := filepath.Join(t.TempDir(), "backup"), filepath.Join(t.TempDir(), "db")
	if err := os.WriteFile(path, packed, 0o400); err != nil {
		t.Fatal(err)
	}
	a, err := ExamineArchive(path)
	if a != nil && err == nil {
		err = a.Unpack(ctx, to)
	}
	data, missing := os.ReadFile(to)
	if err != nil && !errors.Is(missing, fs.ErrNotExist) {
		t.Errorf("a file is left after the error %q", err)
	}
	return a, data, err
}

func TestArchives(t *testing.T) {
	db := smallDatabase(t)
	for name, packed := range map[string][]byte{
		"gzip":                 compressed(gzip.NewWriter, db),
		"zlib":                 compressed(zlib.NewWriter, db),
		"LZW":                  compressed(func(w io.Writer) io.WriteCloser { return lzw.NewWriter(w, lzw.LSB, 8) }, db),
		"zip":                  zipped(db),
		"zip with other files": zipped([]byte("{}"), db, nil),
	} {
		a, data, err := unpack(t.Context(), t, packed)
		if err != nil || !bytes.Equal(data, db) {
			t.Errorf("%s: %d of %d bytes, %v", name, len(data), len(db), err)
		} else if version, err := a.Version(); version != "3.5.0" || err != nil {
			t.Errorf("%s: version %q, %v", name, version, err)
		}
	}
	if a, _, err := unpack(t.Context(), t, db); a != nil || err != nil {
		t.Errorf("a plain database: %v, %v", a, err)
	}
}

func TestBadArchives(t *testing.T) {
	db := smallDatabase(t)
	whole, zeros := compressed(gzip.NewWriter, db), compressed(gzip.NewWriter, make([]byte, 1<<20))
	flipped := bytes.Clone(whole)
	flipped[len(flipped)-6] ^= 1
	for want, packed := range map[string][]byte{
		"can't be unpacked as gzip: unexpected EOF": whole[:len(whole)/2],
		"invalid checksum":                          flipped,
		"doesn't contain an etcd snapshot":          zeros,
		"but the database in it has only":           slices.Concat(whole, bytes.Repeat(zeros, archiveSlack>>20+1)),
		"found 0":                                   zipped([]byte("hello")),
		"found 2":                                   zipped(db, db),
		"it lists too many files":                   zipped(make([][]byte, 15_000)...),
		"compressed with zstd; unpack it first":     []byte("\x28\xb5\x2f\xfd"),
	} {
		if _, _, err := unpack(t.Context(), t, packed); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, _, err := unpack(ctx, t, whole); !errors.Is(err, context.Canceled) {
		t.Errorf("after an interruption: %v", err)
	}
}
