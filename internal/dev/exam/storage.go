package main

import "fmt"

// These are a member's files. Each is a sequence of records.
const (
	ballotFile   = "ballot"   // the last record counts
	logFile      = "log"      // one record for each entry
	snapshotFile = "snapshot" // one record
)

// disk holds a member's files. Only sync may be called at the same time as another method.
type disk interface {
	// read returns no bytes if the file doesn't exist.
	read(name string) ([]byte, error)
	// replace gives a file new content, atomically and durably.
	replace(name string, content []byte) error
	// append adds to a file that replace has created. The bytes are durable after the next sync.
	append(name string, content []byte) error
	sync(name string) error
}

type ballotRecord struct {
	Term     uint64
	VotedFor string
}

// load reads the member's state, and writes it back. That removes torn records, and makes durable what a killed process left in the page cache.
func (m *member) load() error {
	ballots, err := readRecords[ballotRecord](m.disk, ballotFile)
	if err != nil {
		return err
	}
	var latest ballotRecord
	if len(ballots) > 0 {
		latest = ballots[len(ballots)-1]
	}
	m.ballot = ballot{term: latest.Term, votedFor: latest.VotedFor}
	m.savedBallot = m.ballot
	m.log, err = loadLog(m.disk)
	if err != nil {
		return err
	}
	m.values = m.log.snapshot.restore()
	m.committed = m.log.snapshot.Index
	m.applied = m.log.snapshot.Index
	last := m.log.last()
	m.synced = last.Index

	m.check(m.disk.replace(ballotFile, encodeRecords(latest)))
	m.rewriteLog()
	m.logger.Info("loaded state", "term", m.term, "votedFor", m.votedFor, "snapshotIndex", m.applied, "lastIndex", last.Index, "lastTerm", last.Term)
	return m.err
}

func loadLog(d disk) (raftLog, error) {
	snapshots, err := readRecords[snapshot](d, snapshotFile)
	if err != nil {
		return raftLog{}, err
	}
	entries, err := readRecords[entry](d, logFile)
	if err != nil {
		return raftLog{}, err
	}
	var s snapshot
	if len(snapshots) > 0 {
		s = snapshots[0]
	}
	if len(entries) == 0 || entries[0].Index == s.Index+1 {
		return raftLog{snapshot: s, entries: entries}, nil
	}
	if entries[0].Index > s.Index {
		return raftLog{}, fmt.Errorf("the snapshot ends at index %d, but the log starts at %d", s.Index, entries[0].Index)
	}
	// The member crashed after it had saved a snapshot, and before it had shortened the log.
	l := raftLog{entries: entries}
	l.snapshot.Index = entries[0].Index - 1
	l.compact(s)
	return l, nil
}

// saveBallot makes the term and the vote durable, if they have changed.
func (m *member) saveBallot() {
	if m.ballot == m.savedBallot || m.err != nil {
		return
	}
	record := ballotRecord{Term: m.term, VotedFor: m.votedFor}
	if m.mistake.has(voteNotSaved) {
		record.VotedFor = ""
	}
	m.check(m.disk.append(ballotFile, encodeRecords(record)))
	m.check(m.disk.sync(ballotFile))
	m.savedBallot = m.ballot
}

// appendEntries adds entries to the log. They become durable in the background.
func (m *member) appendEntries(entries []entry) {
	m.log.entries = append(m.log.entries, entries...)
	if m.err == nil {
		m.check(m.disk.append(logFile, encodeRecords(entries...)))
	}
	m.syncNeeded.Signal()
}

// truncate removes the entries from an index on, if there are any.
func (m *member) truncate(index uint64) {
	removed := len(m.log.from(index))
	if removed == 0 {
		return
	}
	m.log.entries = m.log.entries[:len(m.log.entries)-removed]
	m.rewriteLog()
	m.logger.Info("truncated the log", "term", m.term, "fromIndex", index, "entries", removed)
}

// saveSnapshot makes a snapshot durable before it removes the entries that the snapshot replaces.
func (m *member) saveSnapshot(s snapshot) {
	if m.err == nil {
		m.check(m.disk.replace(snapshotFile, encodeRecords(s)))
	}
	m.log.compact(s)
	m.rewriteLog()
}

func (m *member) rewriteLog() {
	if m.err == nil {
		m.check(m.disk.replace(logFile, encodeRecords(m.log.entries...)))
	}
	m.rewrites++
	m.synced = min(m.synced, m.log.last().Index)
	m.syncNeeded.Signal()
	m.syncChanged.Broadcast()
}

// syncLog syncs new entries until the member stops. It takes the lock, but releases it during a sync, so that one sync serves many writes.
func (m *member) syncLog() {
	m.mu.Lock()
	defer m.mu.Unlock()
	for m.err == nil {
		last, rewrites := m.log.last().Index, m.rewrites
		if m.synced == last {
			m.syncNeeded.Wait()
			continue
		}
		m.mu.Unlock()
		err := m.disk.sync(logFile)
		m.mu.Lock()
		if m.rewrites != rewrites {
			continue // the sync was for a file that is gone
		}
		m.check(err)
		if m.err != nil {
			return
		}
		m.synced = last
		m.syncChanged.Broadcast()
		if m.role == leader {
			m.advanceCommit()
		}
	}
}

// check stops the member after an error of its disk.
func (m *member) check(err error) {
	if err != nil {
		m.stop(err)
	}
}
