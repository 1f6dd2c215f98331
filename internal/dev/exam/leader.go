package main

import (
	"slices"
	"time"
)

const heartbeatInterval = 100 * time.Millisecond

// peer is what a leader knows about another member.
type peer struct {
	next       uint64 // the next entry to send; it assumes that earlier messages arrive
	match      uint64 // the peer has acknowledged the log up to this index
	sentRound  uint64 // the latest read at the time of the last message
	confirmed  uint64 // the latest read for which the peer has confirmed this leader
	messages   int    // how many messages have been sent
	busy       bool   // the last message has no reply yet
	installing bool   // a snapshot is on its way
}

func (m *member) becomeLeader() {
	m.role = leader
	m.leaderName = m.name
	m.termStart = m.log.last().Index + 1
	m.peers = map[string]*peer{}
	for _, name := range m.peerNames {
		m.peers[name] = &peer{next: m.termStart}
	}
	m.logger.Info("became leader", "term", m.term, "lastIndex", m.termStart-1)
	m.propose(command{})
	m.heartbeat()
}

// propose appends a command to the leader's log, and returns its index.
func (m *member) propose(c command) uint64 {
	index := m.log.last().Index + 1
	m.appendEntries([]entry{{position{Index: index, Term: m.term}, c}})
	return index
}

// heartbeat sends every peer a message, even if it is busy, because its last message may be lost.
func (m *member) heartbeat() {
	for _, name := range m.peerNames {
		m.replicate(name)
	}
	m.setTimer(heartbeatInterval)
}

// sendNews sends new entries and reads to the peers that aren't busy. Snapshots wait for the next heartbeat.
func (m *member) sendNews() {
	for _, name := range m.peerNames {
		p := m.peers[name]
		hasNews := p.next <= m.log.last().Index || p.sentRound < m.round
		if hasNews && !p.busy && p.next > m.log.snapshot.Index {
			m.replicate(name)
		}
	}
}

// sent is what a leader remembers about a message until the reply comes.
type sent struct {
	term   uint64
	last   uint64 // the index that the peer has if it accepts the message
	round  uint64
	number int
}

// replicate sends a peer one message.
func (m *member) replicate(name string) {
	p := m.peers[name]
	r, last := m.nextRequest(p)
	p.messages++
	p.busy = true
	p.sentRound = m.round
	message := sent{term: m.term, last: last, round: m.round, number: p.messages}
	m.send(name, r, func(answer reply, err error) {
		if r.Snapshot != nil {
			p.installing = false
		}
		if err == nil {
			m.handleReply(name, message, answer)
		}
	})
}

// nextRequest returns the request that a peer needs next, and the last index that it covers.
func (m *member) nextRequest(p *peer) (request, uint64) {
	base := m.log.snapshot
	switch {
	case p.next > base.Index:
		previous := position{Index: p.next - 1, Term: m.log.termAt(p.next - 1)}
		entries := m.log.batch(p.next, m.batchEntries)
		p.next += uint64(len(entries))
		return request{Append: &appendRequest{Previous: previous, Entries: entries, Committed: m.committed}}, p.next - 1
	case p.installing:
		return request{Append: &appendRequest{Previous: base.position, Committed: m.committed}}, base.Index
	default:
		p.installing = true
		p.next = base.Index + 1
		return request{Snapshot: &base}, base.Index
	}
}

func (m *member) handleReply(name string, message sent, answer reply) {
	if m.role != leader {
		return
	}
	if message.term != m.term && !m.mistake.has(oldReplyCounted) {
		return
	}
	p := m.peers[name]
	if message.number == p.messages {
		p.busy = false
	}
	if m.mistake.has(readConfirmedByOldReply) {
		message.round = m.round
	}
	p.confirmed = max(p.confirmed, message.round)
	if m.mistake.has(matchFromOwnLog) {
		message.last = m.log.last().Index
	}
	if answer.OK {
		p.match = max(p.match, message.last)
	} else if answer.Next > 0 {
		p.next = min(p.next, answer.Next)
	}
	m.advanceCommit()
	m.sendNews()
}

// advanceCommit commits what a majority has on disk, and answers the clients that have waited for that.
func (m *member) advanceCommit() {
	own := m.synced
	if m.mistake.has(leaderCountsUnsynced) {
		own = m.log.last().Index
	}
	index := m.reachedByMajority(own, func(p *peer) uint64 { return p.match })
	// An entry of an earlier term can still be overwritten although a majority has it (figure 8 of the paper).
	if m.log.termAt(index) == m.term || m.mistake.has(oldTermCommitted) {
		m.commit(index)
	}
	m.answerReads()
}

// reachedByMajority returns the highest number that a majority has reached, given the leader's own and that of each peer.
func (m *member) reachedByMajority(own uint64, of func(*peer) uint64) uint64 {
	numbers := []uint64{own}
	for _, p := range m.peers {
		numbers = append(numbers, of(p))
	}
	slices.Sort(numbers)
	return numbers[len(numbers)-m.majority()]
}
