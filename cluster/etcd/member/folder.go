package member

import (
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
)

// Folder is the data folder of a member that isn't running. Nothing here writes to it.
type Folder struct {
	Path            string
	Member, Cluster uint64
	Members         []uint64 // of its cluster, in order
	Commit          uint64   // how far it knows the log
	// Database has the size of all files.
	Database
	segments []string
}

// ExamineFolder reads a data folder's log, and what its database says about itself. Errors complete a sentence about the folder.
func ExamineFolder(path string) (*Folder, error) {
	if _, err := os.Stat(DatabaseIn(path)); err != nil {
		return nil, errors.New("it isn't an etcd data folder: it has no file member/snap/db")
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
	if err := f.readMembers(); err != nil {
		return nil, fmt.Errorf("its log is damaged: %w", err)
	}
	return f, nil
}

// readMembers follows the changes of the members from the newest snapshot on. The log also has changes that were refused, and the database
// may have members that were removed long ago, so only those count on which both agree.
func (f *Folder) readMembers() error {
	var from uint64
	if all := f.snapshots(); len(all) > 0 {
		newest := all[len(all)-1].GetMetadata()
		from, f.Members = newest.GetIndex(), slices.Concat(newest.GetConfState().GetVoters(), newest.GetConfState().GetLearners())
	}
	log := &replay{}
	var changes []*raftpb.Entry
	err := f.eachRecord(func(rec *walpb.Record) error {
		var e raftpb.Entry
		var state raftpb.HardState
		switch rec.GetType() {
		case wal.MetadataType:
			return log.record(rec)
		case wal.StateType:
			err := proto.Unmarshal(rec.GetData(), &state)
			f.Commit = state.GetCommit()
			return err
		case wal.EntryType:
			if err := proto.Unmarshal(rec.GetData(), &e); err != nil {
				return err
			}
			changes = slices.DeleteFunc(changes, func(old *raftpb.Entry) bool { return old.GetIndex() >= e.GetIndex() })
			if e.GetType() == raftpb.EntryConfChange && e.GetIndex() > from {
				changes = append(changes, &e)
			}
		}
		return nil
	})
	for _, e := range changes {
		var c raftpb.ConfChange
		err = errors.Join(err, proto.Unmarshal(e.GetData(), &c))
		if c.GetType() == raftpb.ConfChangeRemoveNode {
			f.Members = slices.DeleteFunc(f.Members, func(id uint64) bool { return id == c.GetNodeId() })
		} else if f.Peers[c.GetNodeId()] != nil {
			f.Members = append(f.Members, c.GetNodeId())
		}
	}
	slices.Sort(f.Members)
	f.Member, f.Cluster, f.Members = log.member, log.cluster, slices.Compact(f.Members)
	if err == nil && f.Member == 0 {
		err = errors.New("it names no member")
	}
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
