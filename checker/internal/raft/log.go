package raft

import (
	"context"
	"sort"

	"github.com/whitewater-kv/whitewater/history"
)

// raftLog is one member's log, with only the term and digest of each entry. A snapshot from the leader replaces what was before it, and
// leaves a gap in the indexes: the log begins after the last gap.
type raftLog struct {
	*history.Evidence
	first, length uint64 // first is the index of the first entry; a snapshot includes those before it
	terms         []termStart
	digests       []*digestPage    // the first one has the digest of the first entry
	back          []*history.Entry // the first entry that has a lower term than the one before it, after that one; also before a gap

	// read has the entries that findings show, by index; nil = it is needed, and wasn't read again yet.
	read map[uint64]*history.Entry
}

// termStart is the place in a log from which on entries have a term.
type termStart struct{ place, term uint64 }

// digestPage has the digests of some entries, from an index that is a multiple of its size. Logs that agree share their pages.
type digestPage [pageEntries]uint64

const pageEntries = 512

// logEntry is an entry of a log. The zero value is none.
type logEntry struct {
	log                 *raftLog
	index, term, digest uint64
}

func (e logEntry) exists() bool { return e.log != nil }

func sameEntry(a, b logEntry) bool {
	return a.exists() && b.exists() && a.index == b.index && a.term == b.term && a.digest == b.digest
}

// add adds the next entry, or begins again with it after a gap. others are the logs that were read before.
func (l *raftLog) add(e *history.Entry, others []*raftLog) {
	if l.length == 0 || e.Index != l.first+l.length {
		l.first, l.length, l.terms, l.digests = e.Index, 0, nil, nil
	}
	if l.length == 0 || l.terms[len(l.terms)-1].term != e.Term {
		l.terms = append(l.terms, termStart{l.length, e.Term})
	}
	if l.length == 0 || e.Index%pageEntries == 0 {
		l.digests = append(l.digests, new(digestPage))
	}
	l.length++
	page := &l.digests[len(l.digests)-1]
	if (*page)[e.Index%pageEntries] = e.Digest; e.Index%pageEntries < pageEntries-1 {
		return
	}
	for _, other := range others {
		if same := other.page(e.Index); same != nil && *same == **page {
			*page = same
		}
	}
}

// page returns the page with an entry's digest; nil if the log doesn't have the entry.
func (l *raftLog) page(index uint64) *digestPage {
	if index < l.first || index-l.first >= l.length {
		return nil
	}
	return l.digests[index/pageEntries-l.first/pageEntries]
}

// at is the entry of an index; none if the log doesn't have it, or no longer.
func (l *raftLog) at(index uint64) logEntry {
	page := l.page(index)
	if page == nil {
		return logEntry{}
	}
	next := sort.Search(len(l.terms), func(i int) bool { return l.terms[i].place > index-l.first })
	return logEntry{l, index, l.terms[next-1].term, page[index%pageEntries]}
}

// committed is the last entry up to an index that the member knew to be committed; none if the log has none.
func (l *raftLog) committed(upTo uint64) logEntry {
	return l.at(min(upTo, l.WAL.Commit, l.first+l.length-1))
}

// has reports whether the log has an entry, or had it before a snapshot.
func (l *raftLog) has(e logEntry) bool {
	return e.index < l.first || sameEntry(l.at(e.index), e)
}

// whole returns the entry with its request, if that was read again. Otherwise, the next readAgain reads it.
func (e logEntry) whole() *history.Entry {
	if read := e.log.read[e.index]; read != nil {
		return read
	}
	e.log.read[e.index] = nil
	return &history.Entry{Index: e.index, Term: e.term, Digest: e.digest}
}

// readAgain reads the entries that whole was asked for.
func (l *raftLog) readAgain(ctx context.Context, s *history.Stream) error {
	if len(l.read) == 0 {
		return nil
	}
	for entries, err := range s.Entries(ctx, l.WAL) {
		if err != nil {
			return err
		}
		for i := range entries {
			if _, needed := l.read[entries[i].Index]; needed {
				l.read[entries[i].Index] = new(entries[i])
			}
		}
	}
	return nil
}
