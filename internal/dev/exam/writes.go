package main

import (
	"context"
	"time"
)

// clientTimeout limits how long a client's request waits for a majority.
const clientTimeout = 2 * time.Second

// pendingWrite is a client that waits for an index to be applied. It keeps waiting if the leader steps down.
type pendingWrite struct {
	term   uint64 // the term of the client's entry
	answer chan result
}

// write replicates a command, and returns its result.
func (m *member) write(ctx context.Context, c command) result {
	m.mu.Lock()
	if m.role != leader {
		m.mu.Unlock()
		return result{outcome: refused}
	}
	w := pendingWrite{term: m.term, answer: make(chan result, 1)}
	index := m.propose(c)
	m.writes[index] = append(m.writes[index], w)
	m.sendNews()
	m.mu.Unlock()
	return m.await(ctx, w.answer)
}

// await waits for the answer to a client's request. The caller must not hold the lock.
func (m *member) await(ctx context.Context, answer <-chan result) result {
	timeout := time.NewTimer(clientTimeout)
	defer timeout.Stop()
	select {
	case r := <-answer:
		return r
	case <-timeout.C:
	case <-ctx.Done():
	case <-m.stopped:
	}
	return result{outcome: unknown}
}

// commit applies the log up to an index, and answers the writes that have waited for it.
func (m *member) commit(index uint64) {
	m.committed = max(m.committed, min(index, m.log.last().Index))
	before := m.applied
	for m.applied < min(m.committed, m.log.last().Index) {
		m.applied++
		e := m.log.from(m.applied)[0]
		m.answerWrites(e.position, m.values.apply(e.command))
	}
	if m.applied > before && m.applied-m.log.snapshot.Index >= uint64(m.snapshotEntries) {
		m.takeSnapshot()
	}
}

// answerWrites answers the clients that wait for an applied index. If its entry has another term than theirs, theirs can never be committed.
func (m *member) answerWrites(applied position, o outcome) {
	for _, w := range m.writes[applied.Index] {
		if w.term == applied.Term || m.mistake.has(answerByIndex) {
			w.answer <- result{outcome: o}
		} else {
			w.answer <- result{outcome: refused}
		}
	}
	delete(m.writes, applied.Index)
}

// abandonWrites gives the same answer to all clients that wait for an index up to last.
func (m *member) abandonWrites(last uint64, o outcome) {
	for index, writes := range m.writes {
		if index > last {
			continue
		}
		for _, w := range writes {
			w.answer <- result{outcome: o}
		}
		delete(m.writes, index)
	}
}
