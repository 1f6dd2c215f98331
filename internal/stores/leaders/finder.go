package leaders

import (
	"cmp"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Route says which requests only some members serve. Other requests stay with their client's own member.
type Route struct {
	Nodes         []history.NodeID
	Addresses     map[string]history.NodeID // see cluster.Way
	Reads, Writes bool
	Leader        history.NodeID // where such requests go at first; "" = to the client's own member
	// Doubtful says that followers don't refuse clearly, so a write that goes to one is lost.
	Doubtful bool
	// OneWriter says that only one member acknowledges writes, which shows that it leads.
	OneWriter bool
	// Retries says that a write may be sent again, to the member that its Attempts name.
	Retries bool
	// Owner returns the member that serves a key of a sharded store, or "" if that isn't known; nil = the store isn't sharded.
	Owner func(key string) history.NodeID
}

// Finder has what the clients of a run know about the leader.
type Finder struct {
	route Route

	mu      sync.Mutex
	members map[history.NodeID]*member
	leader  history.NodeID // "" = none is known
	sent    uint64         // the number of requests so far
	proof   uint64         // the number of the newest request that has shown that the leader leads
	news    chan struct{}  // is closed when a waiting request may have somewhere to go; nil = none waits
}

// member is how a member has treated the latest requests.
type member struct {
	led           bool // it has been the leader, and has refused nothing since
	reads, writes service
}

// service is how a member has treated the latest reads, or the latest writes. A leader that was cut off may still answer reads.
type service struct {
	open     int           // requests without an answer
	since    time.Time     // from when on those have waited without any answer
	asked    time.Time     // when the latest request was sent
	number   uint64        // of that request
	usual    time.Duration // the longest that a recent success has taken
	missed   bool          // the latest result wasn't a success
	timedOut bool          // it wasn't an answer, either
}

const (
	// A member is quiet if it has answered nothing for quietFactor times its usual latency, and for leastQuiet.
	quietFactor = 4
	leastQuiet  = 100 * time.Millisecond
	// quietRetry is how often a quiet member gets a request anyway. It may only have lost one.
	quietRetry = time.Second
	// askEvery is how often the other members are asked while one is quiet.
	askEvery = 40 * time.Millisecond
)

// NewFinder returns a finder that only knows what the route says.
func NewFinder(r Route) *Finder {
	f := &Finder{route: r, members: map[history.NodeID]*member{}, leader: r.Leader}
	for _, node := range r.Nodes {
		f.members[node] = &member{led: node == r.Leader}
	}
	return f
}

// Leader returns the member that has last acknowledged a write, or "" if it has refused a request since.
func (f *Finder) Leader() history.NodeID {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.leader
}

// mayLead reports whether a member may still believe that it leads.
func (f *Finder) mayLead(node history.NodeID) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.members[node].led
}

// timedOut reports whether a member's latest read, or its latest write, got no answer.
func (f *Finder) timedOut(node history.NodeID, reads bool) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.members[node].service(reads).timedOut
}

// search is how far one operation has come in looking for the leader.
type search struct {
	reads   bool
	own     history.NodeID
	asked   []history.NodeID // in the current round
	named   history.NodeID   // by the last refusal
	waiting bool             // all members but quiet ones have refused it once
}

// next returns the member to ask. If there is none, but may be one soon, it returns a channel that is closed when there is news.
func (f *Finder) next(s *search) (node history.NodeID, news <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now, anyQuiet := time.Now(), false
	for _, candidate := range f.route.Nodes {
		service := f.members[candidate].service(s.reads)
		justRefused := s.waiting && service.missed && now.Sub(service.asked) < askEvery
		switch {
		case service.quiet(now):
			anyQuiet = anyQuiet || !slices.Contains(s.asked, candidate)
		case slices.Contains(s.asked, candidate) || justRefused:
		case node == "" || f.compare(s, candidate, node) < 0:
			node = candidate
		}
	}
	if node != "" || !anyQuiet && (!s.waiting || len(s.asked) > 0) {
		return node, nil
	}
	if f.news == nil {
		f.news = make(chan struct{})
	}
	return "", f.news
}

// compare puts the member first that is likelier to serve.
func (f *Finder) compare(s *search, a, b history.NodeID) int {
	return cmp.Or(
		cmp.Compare(f.rank(s, a), f.rank(s, b)),
		cmp.Compare(f.members[a].service(s.reads).number, f.members[b].service(s.reads).number),
	)
}

func (f *Finder) rank(s *search, node history.NodeID) int {
	switch service := f.members[node].service(s.reads); {
	case service.timedOut: // followers may go on naming a leader that was cut off
		return 4
	case node == f.leader && !service.missed:
		return 0
	case node == s.named:
		return 1
	case node == s.own && service.number == 0:
		return 2
	}
	return 3
}

// sending is a request on its way to a member.
type sending struct {
	node   history.NodeID
	reads  bool
	number uint64
	at     time.Time
}

// begin notes that a request is sent.
func (f *Finder) begin(node history.NodeID, reads bool) sending {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.sent++
	service, now := f.members[node].service(reads), time.Now()
	if service.open == 0 {
		service.since = now
	}
	service.open++
	service.asked, service.number = now, f.sent
	return sending{node, reads, f.sent, now}
}

// end learns from the result of a request.
func (f *Finder) end(s sending, result *history.Result, timedOut bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	now, m, former := time.Now(), f.members[s.node], f.leader
	service := m.service(s.reads)
	wasQuiet := service.quiet(now)
	service.open--
	service.missed, service.timedOut = result.Outcome != history.OK, timedOut
	if !timedOut {
		service.since = now
	}
	switch {
	case result.Aborted: // a follower may have served its read
	case result.Outcome == history.OK:
		service.usual = max(now.Sub(s.at), service.usual-service.usual/4)
		f.served(cmp.Or(result.By, s.node), s)
	case result.Outcome == history.Fail, f.route.Doubtful && !timedOut, s.reads && result.Ambiguous():
		f.refused(s)
	}
	if f.news != nil && (wasQuiet && !service.quiet(now) || f.leader != former && f.leader != "") {
		close(f.news)
		f.news = nil
	}
}

// served notes a success. The late answer of a former leader, and a read that it serves, don't make it the leader again.
func (f *Finder) served(node history.NodeID, s sending) {
	m := f.members[node] // a client program's traffic may only show that it was one of several
	if m == nil || s.number < f.proof || s.reads && f.leader != "" && f.leader != node {
		return
	}
	f.leader, f.proof, m.led = node, s.number, true
}

func (f *Finder) refused(s sending) {
	if s.node == f.leader && s.number < f.proof {
		return
	}
	f.members[s.node].led = false
	if s.node == f.leader {
		f.leader = ""
	}
}

func (m *member) service(reads bool) *service {
	if reads {
		return &m.reads
	}
	return &m.writes
}

func (s *service) quiet(now time.Time) bool {
	return s.open > 0 && now.Sub(s.since) > max(leastQuiet, quietFactor*s.usual) && now.Sub(s.asked) < quietRetry
}
