package member

import "github.com/whitewater-kv/whitewater/history"

// saved is what a write-ahead log contains: the terms of its entries, without the entries.
type saved struct {
	last   uint64
	spans  []history.Snapshot // the entries from Index on have this term, up to the next span
	commit uint64
	snaps  []history.Snapshot
}

// end returns the last entry.
func (s *saved) end() (index, term uint64) { return s.last, s.termOf(s.last) }

// termOf returns the term of an entry, or 0 if the log doesn't have it.
func (s *saved) termOf(index uint64) uint64 {
	for i := len(s.spans) - 1; i >= 0 && index <= s.last; i-- {
		if s.spans[i].Index <= index {
			return s.spans[i].Term
		}
	}
	return 0
}

// entry adds an entry. If its index exists, it replaces that entry and all that follow.
func (s *saved) entry(index, term uint64) {
	s.cut(index)
	if n := len(s.spans); n == 0 || s.spans[n-1].Term != term || index != s.last+1 {
		s.spans = append(s.spans, history.Snapshot{Index: index, Term: term})
	}
	s.last = index
}

func (s *saved) state(h history.HardState) { s.commit = h.Commit }

// cut removes the entries from this one on.
func (s *saved) cut(index uint64) {
	for n := len(s.spans); n > 0 && s.spans[n-1].Index >= index; n-- {
		s.spans = s.spans[:n-1]
	}
	s.last = min(s.last, index-1)
}

// snapshot adds a snapshot. One from the leader replaces the entries that aren't committed, as replay.snapshot explains.
func (s *saved) snapshot(index, term uint64) {
	s.snaps = append(s.snaps, history.Snapshot{Index: index, Term: term})
	if index <= s.commit || s.termOf(index) == term {
		return
	}
	s.cut(s.commit + 1)
	s.entry(index, term)
}

// restored returns the snapshot that a member starts from: the last one that it knew to be committed.
func (s *saved) restored() (newest history.Snapshot) {
	for _, snap := range s.snaps {
		if snap.Index <= s.commit {
			newest = snap
		}
	}
	return newest
}
