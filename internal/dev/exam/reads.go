package main

import (
	"context"
	"slices"
)

// pendingRead is a client that waits for a majority to confirm the leader.
type pendingRead struct {
	key    string
	round  uint64
	answer chan result
}

// read returns the value of a key without writing to the log (section 6.4 of Ongaro's thesis).
func (m *member) read(ctx context.Context, key string) result {
	m.mu.Lock()
	if m.role != leader {
		m.mu.Unlock()
		return result{outcome: refused}
	}
	m.round++
	r := &pendingRead{key: key, round: m.round, answer: make(chan result, 1)}
	m.reads = append(m.reads, r)
	m.sendNews()
	m.answerReads()
	m.mu.Unlock()

	answer := m.await(ctx, r.answer)
	if answer.outcome == unknown {
		m.mu.Lock()
		m.reads = slices.DeleteFunc(m.reads, func(other *pendingRead) bool { return other == r })
		m.mu.Unlock()
	}
	return answer
}

// answerReads answers the reads that a majority has confirmed. Entries are applied as soon as they are committed, so the state machine has
// always reached a read's index.
func (m *member) answerReads() {
	// Until its no-op is committed, a leader doesn't know how much its predecessors have committed.
	if m.committed < m.termStart && !m.mistake.has(readBeforeNoOp) {
		return
	}
	confirmed := m.reachedByMajority(m.round, func(p *peer) uint64 { return p.confirmed })
	if m.mistake.has(readUnconfirmed) {
		confirmed = m.round
	}
	for len(m.reads) > 0 && m.reads[0].round <= confirmed {
		r := m.reads[0]
		m.reads = m.reads[1:]
		r.answer <- m.values.get(r.key)
	}
}

func (m *member) refuseReads() {
	for _, r := range m.reads {
		r.answer <- result{outcome: refused}
	}
	m.reads = nil
}
