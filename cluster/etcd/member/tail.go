package member

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"time"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"google.golang.org/protobuf/proto"
)

// tail is the end of a segment of a write-ahead log. etcd's decoder can only start at the beginning of a file, so it gets a
// record in front that has the checksum of what came before, and a length that leaves all sectors in their places.
type tail struct {
	io.Reader
	front int64
	size  int64
}

// sector is the unit in which etcd looks for records that were partly written.
const sector = 512

// newTail returns a reader of a segment from an offset on. size is the segment's size, and zeros follow the data.
func newTail(data []byte, size, offset int64, crc uint32) (*tail, error) {
	front := offset % sector
	if front < 64 { // too short for a record
		front += sector
	}
	const header = 8
	kind := wal.CrcType
	rec := &walpb.Record{Type: &kind, Crc: &crc, Data: make([]byte, front)}
	if over := header + proto.Size(rec) - int(front); over > 0 {
		rec.Data = rec.Data[:len(rec.Data)-over]
	}
	body, err := proto.Marshal(rec)
	if err != nil {
		return nil, err
	}
	first := frame(body, max(0, int(front)-header-len(body)))
	rest := io.LimitReader(zeros{}, max(0, size-offset-int64(len(data))))
	return &tail{io.MultiReader(bytes.NewReader(first), bytes.NewReader(data), rest), front, front + size - offset}, nil
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}

// FileInfo makes a fileutil.FileReader of it.
func (t *tail) FileInfo() (fs.FileInfo, error) { return segmentInfo{t.size}, nil }

// segmentInfo only knows the size.
type segmentInfo struct{ size int64 }

func (segmentInfo) Name() string       { return "segment" }
func (i segmentInfo) Size() int64      { return i.size }
func (segmentInfo) Mode() fs.FileMode  { return 0 }
func (segmentInfo) ModTime() time.Time { return time.Time{} }
func (segmentInfo) IsDir() bool        { return false }
func (segmentInfo) Sys() any           { return nil }

// decode adds the tail's records to s, if there is one. It returns how much of the data they take, and the checksum after them. An
// incomplete record at the end isn't an error, because etcd removes it.
func (t *tail) decode(s *saved) (length int64, crc uint32, err error) {
	d := wal.NewDecoder(t)
	var rec walpb.Record
	for err == nil {
		crc = d.LastCRC() // a record that can't be read changes it
		if err = d.Decode(&rec); err == nil {
			err = s.record(d, &rec)
		}
	}
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = nil
	}
	return d.LastOffset() - t.front, crc, err
}

func (s *saved) record(d wal.Decoder, rec *walpb.Record) error {
	if rec.GetType() == wal.CrcType {
		return continues(d, rec)
	}
	if s == nil {
		return nil
	}
	return follow(s, rec)
}
