package member

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"go.etcd.io/etcd/server/v3/etcdserver/api/snap"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"go.uber.org/zap"
	"google.golang.org/protobuf/proto"

	"github.com/whitewater-kv/whitewater/history"
)

// Folder is the data folder of a member that isn't running. Nothing here writes to it.
type Folder struct {
	Path            string
	Member, Cluster uint64
	Membership      // of its cluster, once its whole log is applied
	// Database has the size of all files.
	Database
	segments []string
	last     history.Snapshot // the term and index at which its log ends
}

// ExamineFolder reads a data folder's log, and what its database says about itself. Errors complete a sentence about the folder.
func ExamineFolder(path string) (*Folder, error) {
	if _, err := os.Stat(DatabaseIn(path)); err != nil {
		return nil, errors.New("it isn't an etcd data directory: it has no file member/snap/db")
	}
	d, err := Examine(DatabaseIn(path))
	if err != nil {
		return nil, err
	}
	f := &Folder{Path: path, Database: d}
	if f.segments, _ = list(filepath.Join(path, "member", "wal"), ".wal"); len(f.segments) == 0 {
		return nil, errors.New("it has no log in member/wal; put the log there, or start from its file member/snap/db as a snapshot")
	}
	for _, segment := range f.segments {
		if info, err := os.Stat(segment); err == nil { // otherwise, reading it fails
			f.Bytes += info.Size()
		}
	}
	if err := f.readLog(); err != nil {
		return nil, fmt.Errorf("its log is damaged: %w", err)
	}
	return f, nil
}

// Compare orders folders as Raft orders candidates: the greatest has every entry that was committed. If two logs end alike, the folder whose
// database is further along is greater.
func (f *Folder) Compare(other *Folder) int {
	return cmp.Or(cmp.Compare(f.last.Term, other.last.Term), cmp.Compare(f.last.Index, other.last.Index), cmp.Compare(f.applied, other.applied))
}

// readLog finds out whose log it is, where it ends, and who the members are.
func (f *Folder) readLog() error {
	var snapshot *raftpb.Snapshot
	if all := f.snapshots(); len(all) > 0 {
		snapshot = all[len(all)-1]
	}
	start := snapshot.GetMetadata()
	f.last = history.Snapshot{Term: start.GetTerm(), Index: start.GetIndex()}
	log := &replay{}
	var changes []*raftpb.Entry
	err := f.eachRecord(func(rec *walpb.Record) error {
		switch rec.GetType() {
		case wal.MetadataType:
			return log.record(rec)
		case wal.EntryType:
			e := new(raftpb.Entry)
			if err := proto.Unmarshal(rec.GetData(), e); err != nil || e.GetIndex() <= start.GetIndex() {
				return err
			}
			f.last = history.Snapshot{Term: e.GetTerm(), Index: e.GetIndex()}
			changes = slices.DeleteFunc(changes, func(old *raftpb.Entry) bool { return old.GetIndex() >= e.GetIndex() })
			if e.GetType() == raftpb.EntryConfChange {
				changes = append(changes, e)
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	if f.Member, f.Cluster = log.member, log.cluster; f.Member == 0 {
		return errors.New("it has no member ID")
	}
	f.Membership, err = membershipAfter(snapshot, changes, f.Database)
	return err
}

// snapshots returns Raft's snapshots, oldest first. Like etcd, it leaves out damaged ones.
func (f *Folder) snapshots() (all []*raftpb.Snapshot) {
	names, _ := list(filepath.Join(f.Path, "member", "snap"), ".snap") // the folder has the database
	for _, name := range names {
		if s, err := snap.Read(zap.NewNop(), name); err == nil {
			all = append(all, s)
		}
	}
	return all
}

// eachRecord reads the whole log. Like etcd, it drops a record at the end that a crash has torn.
func (f *Folder) eachRecord(each func(*walpb.Record) error) error {
	var files Files
	defer files.Close()
	for _, segment := range f.segments {
		file, err := os.Open(segment)
		if err != nil {
			return err
		}
		files.segments = append(files.segments, file)
	}
	if err := files.eachRecord(each); !errors.Is(err, io.ErrUnexpectedEOF) {
		return err
	}
	return nil
}
