package main

import "maps"

// snapshot is the state machine after the entry at a position. It never changes, so messages can share it.
type snapshot struct {
	position
	Values values
}

// restore returns a state machine that starts from the snapshot.
func (s snapshot) restore() values {
	restored := values{}
	maps.Copy(restored, s.Values)
	return restored
}

// takeSnapshot replaces the applied entries with a snapshot.
func (m *member) takeSnapshot() {
	last := position{Index: m.applied, Term: m.log.termAt(m.applied)}
	m.saveSnapshot(snapshot{position: last, Values: maps.Clone(m.values)})
	m.logger.Info("took a snapshot", "index", last.Index, "term", last.Term)
}

// handleSnapshot installs the snapshot of the current leader, unless the member has already applied all of it.
func (m *member) handleSnapshot(s snapshot) {
	if s.Index <= m.applied {
		if m.mistake.has(oldSnapshotInstalled) {
			m.values = s.restore()
			m.logger.Info("installed a snapshot", "index", s.Index, "term", s.Term)
		}
		return
	}
	m.saveSnapshot(s)
	if m.mistake.has(snapshotMerged) {
		maps.Copy(m.values, s.Values)
	} else {
		m.values = s.restore()
	}
	m.applied = s.Index
	m.committed = max(m.committed, s.Index)
	// The snapshot doesn't show which commands it contains.
	m.abandonWrites(s.Index, unknown)
	m.logger.Info("installed a snapshot", "index", s.Index, "term", s.Term)
}
