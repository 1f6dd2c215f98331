package main

// handleAppend adds the entries of the current leader to the log. It releases the lock while it waits for them to be durable.
func (m *member) handleAppend(a appendRequest) reply {
	if m.mistake.has(heartbeatUnchecked) && len(a.Entries) == 0 {
		return reply{OK: true}
	}
	if a.Previous.Index > m.log.last().Index {
		return reply{Next: m.log.last().Index + 1}
	}
	if !m.log.agreesWith(a.Previous) {
		return reply{Next: m.log.startOfTerm(a.Previous.Index)}
	}
	if m.mistake.has(appendAlwaysTruncates) {
		m.truncate(max(a.Previous.Index, m.log.snapshot.Index) + 1)
	}
	m.merge(a.Entries)

	// The entries after this index may be left over from another leader.
	verified := a.Previous.Index + uint64(len(a.Entries))
	if m.mistake.has(followerCommitsTooFar) {
		m.commit(a.Committed)
	} else {
		m.commit(min(a.Committed, verified))
	}
	if m.mistake.has(followerRepliesUnsynced) {
		return reply{OK: true}
	}
	return reply{OK: m.awaitSync(verified)}
}

// merge appends the entries that the log lacks. It only truncates at a conflict, because the request may be older than the end of the log.
func (m *member) merge(entries []entry) {
	for len(entries) > 0 && m.log.agreesWith(entries[0].position) {
		entries = entries[1:]
	}
	if len(entries) == 0 {
		return
	}
	if m.mistake.has(conflictKeepsTail) {
		after := entries[len(entries)-1].Index + 1
		entries = append(entries[:len(entries):len(entries)], m.log.from(after)...)
	}
	m.truncate(entries[0].Index)
	m.appendEntries(entries)
}

// awaitSync waits until the log is durable up to an index. It returns false if the term ends first, since another leader may replace the entries.
func (m *member) awaitSync(index uint64) bool {
	term := m.term
	for m.term == term && m.err == nil {
		if m.synced >= min(index, m.log.last().Index) {
			return true
		}
		m.syncChanged.Wait()
	}
	return false
}
