package member

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/fileutil"
	"go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"github.com/whitewater-kv/whitewater/history"
)

// Files is the content of a member's data directory.
type Files struct {
	Member, Cluster uint64
	WAL             *history.WAL // nil = nothing could be read
	Snaps           []history.Snapshot
	Notes           []string // files that could not be read, with the reason

	segments []*os.File
	kept     []stretch
}

// Read reads the data directory of a member of any etcd version since 3.0, even while the member runs. If a file can't
// be read completely, the part before the error is returned, with a note.
func Read(dataDir string) Files {
	f := Open(dataDir)
	defer f.Close()
	for part := range f.Entries() {
		f.WAL.Entries = append(f.WAL.Entries, part...)
	}
	return *f
}

// Open is Read without the entries of the log, which Entries reads until Close is called.
func Open(dataDir string) *Files {
	f := &Files{}
	f.readWAL(filepath.Join(dataDir, "member", "wal"))
	f.readSnapshots(filepath.Join(dataDir, "member", "snap"))
	return f
}

// Outline is Read without the entries of the log.
func Outline(dataDir string) *Files {
	f := Open(dataDir)
	f.Close()
	return f
}

// Close closes the files of the log.
func (f *Files) Close() {
	for _, file := range f.segments {
		file.Close() // it was only read
	}
	f.segments = nil
}

func (f *Files) note(format string, args ...any) {
	f.Notes = append(f.Notes, fmt.Sprintf(format, args...))
}

// readWAL reads all segments, ordered by name. Unlike etcd's reader, it doesn't start at a snapshot, and it keeps earlier
// hard states. The segments stay open, because a running member may remove them.
func (f *Files) readWAL(dir string) {
	segments, err := list(dir, ".wal")
	if err != nil || len(segments) == 0 {
		f.note("%s: no write-ahead log", dir)
		return
	}
	if rest := afterLastGap(segments); len(rest) < len(segments) {
		f.note("the write-ahead log lacks the segment before %s, so only the rest is read", filepath.Base(rest[0]))
		segments = rest
	}
	for _, segment := range segments {
		file, err := os.Open(segment)
		if err != nil {
			f.note("%v", err)
			return
		}
		f.segments = append(f.segments, file)
	}
	log := &replay{wal: &history.WAL{}}
	err = f.eachRecord(log.record)
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF):
		f.note("the write-ahead log ends in a torn record, as a crash may leave it: %v", err)
	case err != nil:
		f.note("write-ahead log: %v", err)
	}
	f.Member, f.Cluster, f.WAL = log.member, log.cluster, log.finish()
	f.kept = log.kept
}

// afterLastGap returns the last segments whose numbers follow each other. A power loss can bring back some of the segments that a member
// has removed, but not others.
func afterLastGap(segments []string) []string {
	number := func(segment string) (n uint64) {
		_, _ = fmt.Sscanf(filepath.Base(segment), "%016x-", &n) // another name counts as 0, and reading it fails
		return n
	}
	first := len(segments) - 1
	for first > 0 && number(segments[first]) <= number(segments[first-1])+1 {
		first--
	}
	return segments[first:]
}

// eachRecord reads the log from its beginning, until its end or the first error.
func (f *Files) eachRecord(each func(*walpb.Record) error) error {
	var readers []fileutil.FileReader
	for _, file := range f.segments {
		if _, err := file.Seek(0, io.SeekStart); err != nil {
			return err
		}
		readers = append(readers, fileutil.NewFileReader(file))
	}
	d := wal.NewDecoder(readers...)
	var rec walpb.Record
	for {
		err := d.Decode(&rec)
		switch {
		case errors.Is(err, io.EOF):
			return nil
		case err == nil && rec.GetType() == wal.CrcType:
			if err = continues(d, &rec); err == nil {
				err = each(&rec)
			}
		case err == nil:
			err = each(&rec)
		}
		if err != nil {
			return err
		}
	}
}

// list returns the files of a folder with this ending, ordered by name.
func list(dir, end string) (paths []string, err error) {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		if strings.HasSuffix(e.Name(), end) {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths, err
}

// replay is a write-ahead log while it is read for the first time. That shows which of its entries are not overwritten later.
type replay struct {
	member, cluster uint64
	wal             *history.WAL
	commit          uint64
	written         uint64 // entries, with those that were overwritten
	kept            []stretch
}

// stretch is entries of one term that follow each other, by their indexes and in the files.
type stretch struct {
	first, end uint64 // indexes; the end isn't a part of it
	term       uint64
	place      uint64 // of the first one, among all entries that were written
}

func (r *replay) record(rec *walpb.Record) error {
	if rec.GetType() == wal.MetadataType {
		var meta pb.Metadata
		if err := proto.Unmarshal(rec.GetData(), &meta); err != nil {
			return fmt.Errorf("metadata: %w", err)
		}
		r.member, r.cluster = meta.GetNodeID(), meta.GetClusterID()
	}
	return follow(r, rec)
}

// follower takes what the records of a log say.
type follower interface {
	entry(index, term uint64)
	state(history.HardState)
	snapshot(index, term uint64)
}

// follow decodes a record for a follower. It ignores metadata and checksums.
func follow(f follower, rec *walpb.Record) error {
	switch rec.GetType() {
	case wal.EntryType:
		var e raftpb.Entry
		if err := proto.Unmarshal(rec.GetData(), &e); err != nil {
			return fmt.Errorf("entry: %w", err)
		}
		f.entry(e.GetIndex(), e.GetTerm())
	case wal.StateType:
		var s raftpb.HardState
		if err := proto.Unmarshal(rec.GetData(), &s); err != nil {
			return fmt.Errorf("hard state: %w", err)
		}
		f.state(history.HardState{Term: s.GetTerm(), Vote: s.GetVote(), Commit: s.GetCommit()})
	case wal.SnapshotType:
		var s walpb.Snapshot
		if err := proto.Unmarshal(rec.GetData(), &s); err != nil {
			return fmt.Errorf("snapshot record: %w", err)
		}
		f.snapshot(s.GetIndex(), s.GetTerm())
	}
	return nil
}

// continues takes the record at the start of a segment, which has the checksum of the one before.
func continues(d wal.Decoder, rec *walpb.Record) error {
	if crc := d.LastCRC(); crc != 0 && rec.Validate(crc) != nil {
		return fmt.Errorf("segment does not continue the previous one: crc %08x, want %08x", rec.GetCrc(), crc)
	}
	d.UpdateCRC(rec.GetCrc())
	return nil
}

// state adds a hard state, unless it repeats the last one, as the start of each segment does.
func (r *replay) state(s history.HardState) {
	if n := len(r.wal.States); n == 0 || r.wal.States[n-1] != s {
		r.wal.AddState(s)
	}
	r.commit = s.Commit
}

// entry adds an entry. If its index exists, it replaces that entry and all that follow.
func (r *replay) entry(index, term uint64) {
	r.removeFrom(index)
	place := r.written
	r.written++
	if n := len(r.kept); n > 0 {
		if last := &r.kept[n-1]; last.end == index && last.term == term && last.place+last.end-last.first == place {
			last.end++
			return
		}
	}
	r.kept = append(r.kept, stretch{first: index, end: index + 1, term: term, place: place})
}

// removeFrom removes the entries from an index on.
func (r *replay) removeFrom(index uint64) {
	for n := len(r.kept); n > 0; n-- {
		if last := &r.kept[n-1]; last.first < index {
			last.end = min(last.end, index)
			return
		}
		r.kept = r.kept[:n-1]
	}
}

// termAt returns the term of the entry at an index, if there is one.
func termAt(kept []stretch, index uint64) (term uint64, found bool) {
	i := slices.IndexFunc(kept, func(s stretch) bool { return s.first <= index && index < s.end })
	if i < 0 {
		return 0, false
	}
	return kept[i].term, true
}

// snapshot removes entries that a snapshot from the leader replaced. A member's own snapshot ends at an entry of its
// log. A received one doesn't, and then entries after the commit index no longer belong to the log.
func (r *replay) snapshot(index, term uint64) {
	if own, found := termAt(r.kept, index); index <= r.commit || found && own == term {
		return
	}
	r.removeFrom(r.commit + 1)
}

func (r *replay) finish() *history.WAL {
	w := r.wal
	if len(r.kept) > 0 {
		w.First = r.kept[0].first
	}
	if n := len(w.States); n > 0 {
		w.Commit, w.Term = w.States[n-1].Commit, w.States[n-1].Term
	}
	return w
}
