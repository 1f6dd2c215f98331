package dialects

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/history"
)

var nodes = []history.NodeID{"n1", "n2", "n3"}

// model is a store whose members share their data, so it is correct unless it has a bug.
type model struct {
	*dialect
	bug       string
	addresses map[history.NodeID]string

	mu               sync.Mutex
	rng              *rand.Rand
	values, previous map[string]string
	leader           history.NodeID
	term, index      int
	requests         int // of the load, from its first read on; any keys that it needs are there by then
	killed           map[history.NodeID]bool
	crashed          map[history.NodeID]int // for how many more requests
}

type request struct{ op, key, value, expected string }

// meaning is what the model has to say. A dialect finds the words.
type meaning int

const (
	silence meaning = iota // the member is down
	done
	found
	noKey
	won
	lost
	lostAtNoKey
	badKey
	notLeader
	deposed // the write may take effect
	trouble // the same, for another reason
)

type event struct {
	meaning
	value       string
	leader      history.NodeID
	term, index int
	dies        bool    // while it answers
	cutAt       float64 // the share of the answer that gets out then
}

// Each kind of trouble meets one in troubleOneIn of the first troubledRequests requests. The final reads come later.
const troubleOneIn, troubledRequests = 20, 60

func (m *model) serve(node history.NodeID, r request) event {
	m.mu.Lock()
	defer m.mu.Unlock()
	e := m.decide(node, r)
	e.leader, e.term, e.index = m.leader, m.term, m.index
	return e
}

func (m *model) decide(node history.NodeID, r request) event {
	for _, other := range nodes {
		m.crashed[other]--
	}
	switch {
	case m.killed[node] || m.crashed[node] > 0:
		return event{}
	case strings.ContainsAny(r.key, m.forbidden):
		return event{meaning: badKey}
	case node != m.leader && !m.forwards:
		return event{meaning: notLeader}
	}
	if m.inTrial(r) || m.requests == 0 && r.op != "GET" {
		return m.apply(r, "")
	}
	m.requests++
	if m.requests > troubledRequests {
		return m.apply(r, m.bug)
	}
	switch m.rng.IntN(troubleOneIn) {
	case 0:
		e := m.apply(r, m.bug)
		e.dies, e.cutAt, m.crashed[node] = true, []float64{0, m.rng.Float64()}[m.rng.IntN(2)], 4
		m.elect()
		return e
	case 1:
		m.apply(r, m.bug)
		m.elect()
		return event{meaning: deposed}
	case 2:
		m.apply(r, m.bug)
		return event{meaning: trouble}
	case 3:
		return event{meaning: trouble}
	}
	return m.apply(r, m.bug)
}

// inTrial reports whether a request is one of those before the load, which a healthy cluster answers.
func (m *model) inTrial(r request) bool { return strings.Contains(r.key, "whitewater") }

func (m *model) elect() {
	m.term++
	for range nodes {
		m.leader = nodes[(slices.Index(nodes, m.leader)+1)%len(nodes)]
		if !m.killed[m.leader] && m.crashed[m.leader] <= 0 {
			return
		}
	}
}

var bugs = []string{"stale read", "lost write", "damaged value"}

func (m *model) apply(r request, bug string) event {
	if m.rng.IntN(3) > 0 {
		bug = ""
	}
	current := m.values[r.key]
	switch {
	case r.op == "GET" && bug == "stale read" && m.previous[r.key] != "":
		return event{meaning: found, value: m.previous[r.key]}
	case r.op == "GET" && current == "":
		return event{meaning: noKey}
	case r.op == "GET" && bug == "damaged value":
		return event{meaning: found, value: current + "\n"}
	case r.op == "GET":
		return event{meaning: found, value: current}
	case r.op == "CAS" && current == "":
		return event{meaning: lostAtNoKey}
	case r.op == "CAS" && current != r.expected:
		return event{meaning: lost, value: current}
	}
	m.index++
	if bug != "lost write" {
		m.values[r.key], m.previous[r.key] = r.value, current
	}
	if r.op == "CAS" {
		return event{meaning: won}
	}
	return event{meaning: done, value: current}
}

// The model is also the lever for its processes.

func (m *model) Kill(_ context.Context, node history.NodeID) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.killed[node] = true
	if node == m.leader {
		m.elect()
	}
	return nil
}

func (m *model) Start(_ context.Context, node history.NodeID) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.killed[node] = false
	return nil
}

func (m *model) Stop(ctx context.Context, node history.NodeID) error   { return m.Kill(ctx, node) }
func (m *model) Pause(ctx context.Context, node history.NodeID) error  { return m.Kill(ctx, node) }
func (m *model) Resume(ctx context.Context, node history.NodeID) error { return m.Start(ctx, node) }

func (m *model) State(node history.NodeID) string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.killed[node] {
		return "killed"
	}
	return "running"
}
