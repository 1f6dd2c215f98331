package history

import (
	"cmp"
	"slices"
	"sort"
	"time"
)

// outage is a time after the first fault in which clients were waiting or being refused, and no write succeeded, or no operation at
// all. It lasts at least a second, and several times as long as the usual gaps between answers before the first fault.
type outage struct{ From, To time.Duration }

// ForGood is how long a store must serve after an outage for the next one to count as a separate event.
const ForGood = 10 * time.Second

const (
	// unusual is by what factor a gap or a latency must exceed the usual ones to be a sign of trouble.
	unusual = 4
	// manyMissed requests in a row don't all go to a minority of the members by chance.
	manyMissed = 20
)

// outageFinder finds the outages of a load while its operations pass.
type outageFinder struct {
	edges    []edge        // that haven't been looked at yet
	reached  time.Duration // all before it have been
	services [2]service    // of all operations, and of writes
}

// edge is the call or the return of an operation.
type edge struct {
	at, took          time.Duration
	node              NodeID
	isCall, ok, write bool
}

// service follows whether one kind of operation is being served.
type service struct {
	firstFault time.Duration

	// What is usual is learned before the first fault.
	longestGaps [3]time.Duration // between two successes, the longest first
	successes   int64
	latencies   time.Duration // their sum

	pending   int
	succeeded time.Duration // the last success
	failed    time.Duration // the last failure
	asking    bool          // clients have been waiting or failing without a success
	since     time.Duration // from when

	// A thin load has long gaps by chance, while some request waits at a member that is cut off. So a gap only is an outage if a member
	// that was serving has stopped, or if many requests went unserved.
	troubled map[NodeID]bool // members that haven't served since they left a request unserved
	stopped  bool            // one was added since the last success
	missed   int             // requests that went unserved since then

	known   time.Duration // all outages before it are listed
	outages []outage      // the last one may still grow
}

func (f *outageFinder) add(op *Op) {
	call := max(op.Call, f.reached) // during a load, one that takes longer than its timeout is added late
	e := edge{at: max(op.Return, call+1), took: op.Return - op.Call, node: op.Node, ok: op.Result.Outcome == OK, write: op.IsWrite()}
	f.edges = append(f.edges, e)
	e.at, e.isCall = call, true
	f.edges = append(f.edges, e)
}

// reach says that all operations that were called before a moment have been added.
func (f *outageFinder) reach(until, firstFault, end time.Duration) {
	if f.known() == Forever {
		f.edges = nil
		return
	}
	f.reached = min(until, end)
	slices.SortFunc(f.edges, compareEdges)
	n := sort.Search(len(f.edges), func(i int) bool { return f.edges[i].at >= f.reached })
	for i := range f.services {
		s, onlyWrites := &f.services[i], i == 1
		s.firstFault = firstFault
		for _, e := range f.edges[:n] {
			if e.write || !onlyWrites {
				s.take(e)
			}
		}
		s.reach(until, end)
	}
	f.edges = slices.Delete(f.edges, 0, n)
}

// compareEdges orders them by time. Within one moment, returns come first, and the order doesn't depend on how they were added.
func compareEdges(a, b edge) int {
	if a.at != b.at {
		return cmp.Compare(a.at, b.at)
	}
	rank := func(e edge) int {
		switch {
		case e.isCall:
			return 2
		case !e.ok:
			return 1
		}
		return 0
	}
	return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(b.took, a.took))
}

// known is the moment before which all outages have been found.
func (f *outageFinder) known() time.Duration { return min(f.services[0].known, f.services[1].known) }

// first returns the first outage that isn't over at one moment, and has lasted a second before another. One that begins later than that
// belongs to whatever happens then.
func (f *outageFinder) first(at, before time.Duration) (first outage, found bool) {
	for i := range f.services {
		all := f.services[i].outages
		n := sort.Search(len(all), func(i int) bool { return all[i].To > at })
		if n == len(all) || all[n].From > min(f.known(), before-second) {
			continue
		}
		if !found || all[n].From < first.From {
			first, found = all[n], true
		}
	}
	return first, found
}

func (s *service) take(e edge) {
	switch {
	case e.isCall:
		s.giveUp(e.at)
		if !s.asking {
			s.asking, s.since = true, e.at
		}
		if !e.ok || s.waited(e) {
			s.miss(e)
		}
		s.pending++
	case e.ok:
		s.pending--
		s.succeed(e)
	default:
		s.pending--
		s.failed = e.at
	}
}

// miss notes a call that failed, or had to wait.
func (s *service) miss(call edge) {
	s.missed++
	if s.troubled == nil {
		s.troubled = map[NodeID]bool{}
	}
	if !s.troubled[call.node] {
		s.troubled[call.node], s.stopped = true, true
	}
}

// giveUp ends an outage with its last failure if nothing has been sent since then for too long, as when the load rests.
func (s *service) giveUp(now time.Duration) {
	if s.asking && s.pending == 0 && now-s.failed >= s.shortestOutage() {
		s.list(s.failed)
		s.asking = false
	}
}

func (s *service) succeed(e edge) {
	s.list(e.at)
	if e.at < s.firstFault {
		s.learn(e)
	}
	s.succeeded, s.asking, s.since = e.at, s.pending > 0, e.at
	s.stopped, s.missed = false, 0
	delete(s.troubled, e.node)
}

func (s *service) learn(success edge) {
	gap := success.at - s.succeeded
	for i := range s.longestGaps {
		if s.successes > 0 && gap > s.longestGaps[i] {
			s.longestGaps[i], gap = gap, s.longestGaps[i]
		}
	}
	s.successes++
	s.latencies += success.took
}

// usualGap is the third longest gap, so that a stall or two don't make long gaps look normal.
func (s *service) usualGap() time.Duration { return min(s.longestGaps[2], time.Hour) }

func (s *service) shortestOutage() time.Duration { return max(second, unusual*s.usualGap()) }

// waited reports whether an operation took much longer than usual.
func (s *service) waited(e edge) bool {
	return e.took >= step && e.took/unusual > s.latencies/time.Duration(max(1, s.successes))
}

// list notes that clients have been asking in vain until a moment, and reports whether that is an outage.
func (s *service) list(to time.Duration) bool {
	isDown := s.asking && (s.stopped || s.missed >= manyMissed)
	if !isDown || to <= s.firstFault || to-s.since < s.shortestOutage() {
		return false
	}
	if n := len(s.outages); n > 0 && s.outages[n-1].From == s.since {
		s.outages = s.outages[:n-1]
	}
	s.outages = append(s.outages, outage{s.since, to})
	return true
}

// reach lists the outage that is going on at a moment, as far as it is certain.
func (s *service) reach(until, end time.Duration) {
	s.giveUp(min(until, end))
	if until >= end {
		s.list(end)
		s.known = Forever
		return
	}
	if s.asking && s.pending == 0 {
		until = s.failed
	}
	s.known = until
	listed := s.list(until)
	if s.asking && !listed {
		s.known = s.since
	}
}
