package main

import (
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"time"
)

// Evidence is lost and bugs strike from these numbers of the load's writes on. Until then, a run looks healthy.
const lossFrom, bugFrom = 30, 40

type member struct {
	name, bug, channel, loss string
	peers                    map[string]peer
	crashed                  chan struct{} // ends the process

	mu        sync.Mutex
	log       []entry
	applied   int
	values    map[string]string
	changed   chan struct{} // is closed when the log or the applied index grows
	writes    int           // of the load, and not of the trial
	lossSince time.Time
	responses int
}

// peer has the address of another member that faults can cut, and one that they can't.
type peer struct{ link, direct string }

type entry struct{ Key, Value string }

type appendRequest struct {
	From, Commit int
	Entries      []entry
}

// has reports whether a bug is planted and has begun to strike. m.mu is held.
func (m *member) has(bug string) bool { return m.bug == bug && m.writes >= bugFrom }

// victimHas is has for a bug of one follower.
func (m *member) victimHas(bug string) bool { return m.name == victimName && m.has(bug) }

// notify wakes all that wait for a change. m.mu is held.
func (m *member) notify() {
	close(m.changed)
	m.changed = make(chan struct{})
}

// write appends a key's new value to the leader's log, and reports whether it was committed in time. An absent key has the value "".
func (m *member) write(ctx context.Context, key string, update func(old string) string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	old := m.values[key]
	for _, pending := range m.log[m.applied:] {
		if pending.Key == key {
			old = pending.Value
		}
	}
	e := entry{key, update(old)}
	if m.has("lost-write") {
		return true
	}
	m.log = append(m.log, e)
	m.notify()
	for index := len(m.log); m.applied < index && ctx.Err() == nil; {
		changed := m.changed
		m.mu.Unlock()
		select {
		case <-changed:
		case <-ctx.Done():
		}
		m.mu.Lock()
	}
	return ctx.Err() == nil
}

// commit applies the log up to an index. m.mu is held.
func (m *member) commit(index int) {
	for m.applied < index {
		e := m.log[m.applied]
		m.applied++
		if !m.victimHas("replica-skips-writes") {
			m.values[e.Key] = e.Value
		}
		m.notify()
		if strings.Contains(e.Key, "whitewater") {
			continue
		}
		m.writes++
		switch m.writes {
		case lossFrom:
			m.lossSince = time.Now()
		case bugFrom:
			m.reportFailure()
		}
	}
}

func (m *member) replicateTo(follower string) {
	const heartbeat = 200 * time.Millisecond
	for matched := 0; ; {
		m.mu.Lock()
		body, _ := json.Marshal(appendRequest{From: matched, Commit: m.applied, Entries: m.log[matched:]})
		changed := m.changed
		m.mu.Unlock()
		if code, text := m.send(follower, http.MethodPost, "/append", string(body)); code == http.StatusOK {
			matched, _ = strconv.Atoi(text)
			m.mu.Lock()
			m.commit(matched)
			m.mu.Unlock()
		}
		select {
		case <-changed:
		case <-time.After(heartbeat):
		}
	}
}

// accept adds the leader's entries to a follower's log, and returns its length.
func (m *member) accept(r appendRequest) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	if known := len(m.log) - r.From; known >= 0 && known < len(r.Entries) && !m.victimHas("stuck-follower") {
		m.log = append(m.log, r.Entries[known:]...)
	}
	m.commit(min(r.Commit, len(m.log)))
	return len(m.log)
}
