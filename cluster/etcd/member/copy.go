package member

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"path/filepath"
	"regexp"

	"go.etcd.io/bbolt"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
)

// A copy of a member's data differs from the original in three ways, and keeps everything else, also what earlier releases got wrong:
//
//   - Every address is replaced, in the database, in the log, and in Raft's snapshots. So a copy can't reach the real cluster.
//   - Leases last for a year, because their owners aren't there to renew them.
//   - There are no users and no logins, because the passwords aren't known.

// leaseSeconds is the time to live of leases in a copy.
const leaseSeconds = 365 * 24 * 60 * 60

// Moves gives the new URL for each of the members' URLs. All others are replaced by those of Unix sockets that don't exist.
type Moves map[string]string

var urls = regexp.MustCompile(`(?i)\b(?:https?|unixs?):/[^"\\]*`)

// apply replaces all URLs in JSON. Equal ones stay equal: when etcd reads its log again, it must refuse the same changes of its members.
func (m Moves) apply(text []byte) []byte {
	return urls.ReplaceAllFunc(text, func(url []byte) []byte {
		if moved, ok := m[string(url)]; ok {
			return []byte(moved)
		}
		return fmt.Appendf(nil, "unix://gone-%08x:0", crc32.ChecksumIEEE(url))
	})
}

// CopyTo makes a copy of the folder.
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
		s.Data = moves.apply(s.GetData())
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

// AdaptDatabase changes a database that is a copy, and isn't damaged.
func AdaptDatabase(path string, moves Moves) error {
	db, err := bbolt.Open(path, 0o600, &bbolt.Options{NoFreelistSync: true, FreelistType: bbolt.FreelistMapType})
	if err != nil {
		return err
	}
	none := func(_, _ []byte) ([]byte, error) { return nil, nil }
	return errors.Join(db.Update(func(tx *bbolt.Tx) error {
		return errors.Join(
			rewrite(tx, "members", func(_, value []byte) ([]byte, error) { return moves.apply(value), nil }),
			rewrite(tx, "lease", func(_, value []byte) ([]byte, error) {
				var l leasepb.Lease
				if err := proto.Unmarshal(value, &l); err != nil {
					return nil, errDamaged
				}
				return proto.Marshal(&leasepb.Lease{ID: l.GetID(), TTL: leaseSeconds})
			}),
			rewrite(tx, "auth", func(key, value []byte) ([]byte, error) {
				if string(key) == "authEnabled" {
					return []byte{0}, nil
				}
				return bytes.Clone(value), nil
			}),
			rewrite(tx, "authUsers", none), rewrite(tx, "authRoles", none),
		)
	}), db.Close())
}

// rewrite changes all values of a bucket, if it exists; nil removes the pair.
func rewrite(tx *bbolt.Tx, name string, change func(key, value []byte) ([]byte, error)) error {
	bucket := tx.Bucket([]byte(name))
	if bucket == nil {
		return nil
	}
	changed := map[string][]byte{}
	err := bucket.ForEach(func(key, value []byte) (err error) {
		changed[string(key)], err = change(key, value)
		return err
	})
	for key, value := range changed {
		if value == nil {
			err = errors.Join(err, bucket.Delete([]byte(key)))
		} else {
			err = errors.Join(err, bucket.Put([]byte(key), value))
		}
	}
	return err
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

// write pads a record to eight bytes. The highest byte of the length before it says by how many.
func (w *segmentWriter) write(kind int64, data []byte) error {
	w.crc = crc32.Update(w.crc, crc32.MakeTable(crc32.Castagnoli), data)
	record, err := proto.Marshal(&walpb.Record{Type: &kind, Crc: &w.crc, Data: data})
	if err != nil {
		return err
	}
	length, padding := uint64(len(record)), -len(record)&7
	if padding > 0 {
		length |= uint64(0x80|padding) << 56
	}
	_, err = w.out.Write(append(append(binary.LittleEndian.AppendUint64(nil, length), record...), make([]byte, padding)...))
	return err
}

func (w *segmentWriter) close() error {
	if w.file == nil {
		return nil
	}
	file := w.file
	w.file = nil
	return errors.Join(w.out.Flush(), file.Close())
}

// adaptEntry changes an entry of the log. Equal entries stay equal, so the members' logs still match.
func adaptEntry(data []byte, moves Moves) (_ []byte, err error) {
	var e raftpb.Entry
	if err := proto.Unmarshal(data, &e); err != nil {
		return nil, errDamaged
	}
	var change raftpb.ConfChange
	var request pb.InternalRaftRequest
	switch {
	case e.GetType() == raftpb.EntryConfChange:
		if err := proto.Unmarshal(e.GetData(), &change); err != nil {
			return nil, errDamaged
		}
		change.Context = moves.apply(change.GetContext())
		e.Data, err = proto.Marshal(&change)
	case announces(e.GetData()):
		e.Data = adaptAnnouncement(e.GetData(), moves)
	case proto.Unmarshal(e.GetData(), &request) == nil && adaptRequest(&request, moves):
		e.Data, err = proto.Marshal(&request)
	default:
		return data, nil
	}
	if err != nil {
		return nil, err
	}
	return proto.Marshal(&e)
}

// adaptRequest reports whether it has changed the request.
func adaptRequest(r *pb.InternalRaftRequest, moves Moves) bool {
	switch {
	case r.GetLeaseGrant() != nil:
		r.LeaseGrant.TTL = leaseSeconds
	case r.GetLeaseCheckpoint() != nil:
		r.LeaseCheckpoint.Checkpoints = nil
	case r.GetAuthEnable() != nil:
		r.AuthEnable, r.AuthDisable = nil, &pb.AuthDisableRequest{}
	case r.GetClusterMemberAttrSet() != nil:
		all := r.GetClusterMemberAttrSet().GetMemberAttributes().GetClientUrls()
		for i, url := range all {
			all[i] = string(moves.apply([]byte(url)))
		}
	default:
		return false
	}
	return true
}

// announces reports whether an entry is an announcement, which follows the request's ID.
func announces(data []byte) bool {
	number, _, n := protowire.ConsumeField(data)
	return number == 1 && n > 0 && bytes.HasPrefix(data[n:], announcement)
}

// adaptAnnouncement replaces the URLs in the value of an announcement. The current API has no type for it any more.
func adaptAnnouncement(data []byte, moves Moves) (adapted []byte) {
	const valueField = 4
	for {
		number, kind, n := protowire.ConsumeField(data)
		if n < 0 {
			return append(adapted, data...)
		}
		if number == valueField && kind == protowire.BytesType {
			value, _ := protowire.ConsumeBytes(data[protowire.SizeTag(number):])
			adapted = protowire.AppendBytes(protowire.AppendTag(adapted, number, kind), moves.apply(value))
		} else {
			adapted = append(adapted, data[:n]...)
		}
		data = data[n:]
	}
}
