package member

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"

	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"
)

// CopyTo makes a copy of the folder, with the changes that adapt.go describes.
func (f *Folder) CopyTo(dataDir string, moves Moves) error {
	snaps, logs := filepath.Join(dataDir, "member", "snap"), filepath.Join(dataDir, "member", "wal")
	if err := errors.Join(os.MkdirAll(snaps, 0o700), os.MkdirAll(logs, 0o700)); err != nil {
		return err
	}
	received, _ := list(filepath.Dir(DatabaseIn(f.Path)), ".snap.db") // from a leader, and perhaps not in use yet
	for _, from := range append(received, DatabaseIn(f.Path)) {
		to := filepath.Join(snaps, filepath.Base(from))
		if err := copyFile(from, to); err != nil {
			return err
		}
		if _, err := ReadContents(to, ""); err != nil { // bbolt trusts its files
			return fmt.Errorf("%s: %w", filepath.Base(from), err)
		}
		if err := AdaptDatabase(to, moves); err != nil {
			return err
		}
	}
	for _, s := range f.snapshots() {
		s.Data = moves.applyToV2Store(s.GetData())
		if err := snap.New(zap.NewNop(), snaps).SaveSnap(s); err != nil {
			return err
		}
	}
	if err := f.copyLog(logs, moves); err != nil {
		return err
	}
	return unused(DatabaseIn(f.Path)) // it may have been started in the meantime
}

func copyFile(from, to string) error {
	source, err := os.Open(from)
	if err != nil {
		return err
	}
	defer source.Close()
	file, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = io.Copy(file, source)
	return errors.Join(err, file.Close())
}

// copyLog writes the log again, with the same segments. Each begins with the record that has the checksum of the one before.
func (f *Folder) copyLog(dir string, moves Moves) error {
	var w segmentWriter
	next := f.segments
	err := f.eachRecord(func(rec *walpb.Record) (err error) {
		data := rec.GetData()
		switch {
		case rec.GetType() == wal.CrcType && len(next) > 0:
			err = w.begin(filepath.Join(dir, filepath.Base(next[0])))
			next = next[1:]
		case w.file == nil:
			err = errDamaged
		case rec.GetType() == wal.EntryType:
			data, err = adaptEntry(data, moves)
		}
		if err != nil {
			return err
		}
		return w.write(rec.GetType(), data)
	})
	return errors.Join(err, w.close())
}

// segmentWriter writes records as etcd's package wal does, whose own encoder isn't exported.
type segmentWriter struct {
	file *os.File
	out  *bufio.Writer
	crc  uint32 // of the data of all records so far
}

func (w *segmentWriter) begin(path string) (err error) {
	if err := w.close(); err != nil {
		return err
	}
	w.file, err = os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	w.out = bufio.NewWriter(w.file)
	return err
}

// write pads a record to eight bytes.
func (w *segmentWriter) write(kind int64, data []byte) error {
	w.crc = crc32.Update(w.crc, crc32.MakeTable(crc32.Castagnoli), data)
	record, err := proto.Marshal(&walpb.Record{Type: &kind, Crc: &w.crc, Data: data})
	if err != nil {
		return err
	}
	_, err = w.out.Write(frame(record, -len(record)&7))
	return err
}

// frame returns a record with its length before it, and some bytes of padding. The highest byte of the length says how many.
func frame(record []byte, padding int) []byte {
	length := uint64(len(record))
	if padding > 0 {
		length |= uint64(0x80|padding) << 56
	}
	return append(append(binary.LittleEndian.AppendUint64(nil, length), record...), make([]byte, padding)...)
}

func (w *segmentWriter) close() error {
	if w.file == nil {
		return nil
	}
	file := w.file
	w.file = nil
	return errors.Join(w.out.Flush(), file.Close())
}
