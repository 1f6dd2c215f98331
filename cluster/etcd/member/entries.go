package member

import (
	"errors"
	"fmt"
	"iter"

	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/whitewater-kv/whitewater/history"
)

// Limits of one part of a log, and of the notes about entries that can't be decoded.
const (
	partEntries = 1000
	partBytes   = 128 << 10
	entryNotes  = 100
)

// Length returns the number of entries in the log.
func (f *Files) Length() (n uint64) {
	for _, s := range f.kept {
		n += s.end - s.first
	}
	return n
}

// TermAt returns the term of an entry of the log; 0 = there is none at that index.
func (f *Files) TermAt(index uint64) uint64 {
	term, _ := termAt(f.kept, index)
	return term
}

var errEnough = errors.New("no more entries are needed")

// Entries returns the entries that the log had when it was opened, in parts. Problems are added to the notes.
func (f *Files) Entries() iter.Seq[[]history.Entry] {
	return func(yield func([]history.Entry) bool) {
		var part []history.Entry
		bytes, undecoded, left := 0, 0, f.Length()
		err := f.eachKept(func(raw *raftpb.Entry) error {
			e, err := entry(raw)
			if err != nil {
				if undecoded++; undecoded <= entryNotes {
					f.note("%v", err)
				}
			}
			part = append(part, e)
			bytes += len(raw.GetData())
			if left--; left > 0 && len(part) < partEntries && bytes < partBytes {
				return nil
			}
			if !yield(part) {
				return errEnough
			}
			part, bytes = make([]history.Entry, 0, min(left, partEntries)), 0
			return nil
		})
		if undecoded > entryNotes {
			f.note("%d more entries can't be decoded", undecoded-entryNotes)
		}
		if err != nil && !errors.Is(err, errEnough) {
			f.note("write-ahead log: %v", err)
		}
	}
}

// eachKept reads the log again, and calls each with the entries that weren't overwritten.
func (f *Files) eachKept(each func(*raftpb.Entry) error) error {
	kept, written := f.kept, uint64(0)
	if len(kept) == 0 {
		return nil
	}
	var raw raftpb.Entry
	return f.eachRecord(func(rec *walpb.Record) error {
		if rec.GetType() != wal.EntryType {
			return nil
		}
		s := kept[0]
		if written++; written <= s.place {
			return nil
		}
		index := s.first + written - 1 - s.place
		if err := proto.Unmarshal(rec.GetData(), &raw); err != nil || raw.GetIndex() != index || raw.GetTerm() != s.term {
			return fmt.Errorf("entry %d changed while it was read", index)
		}
		if err := each(&raw); err != nil {
			return err
		}
		if index+1 == s.end {
			if kept = kept[1:]; len(kept) == 0 {
				return errEnough
			}
		}
		return nil
	})
}
