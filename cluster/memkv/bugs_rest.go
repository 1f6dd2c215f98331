package memkv

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

var leaseBugs = []Bug{
	{
		Name: "lease-expires-early", Doc: "a lease expires after half its TTL",
		Workload: "lease", Caught: []string{"lease"}, every: 1, hooks: hooks{early: halfTime},
	},
	{
		Name: "old-leader-ends-leases", Doc: "a former leader expires leases after half their TTL",
		Workload: "lease", Caught: []string{"lease"}, every: 1, hooks: hooks{early: halfTimeOfOldLeader, ender: oldLeader},
	},
	{
		Name: "key-outlives-lease", Doc: "a lease's keys outlive the lease",
		Workload: "lease", Caught: []string{"lease"}, every: 2, hooks: hooks{outlive: (*sim).strikes},
	},
	{
		Name: "lock-twice", Doc: "two clients get a lock at the same time",
		Workload: "lock", Caught: []string{"lock"}, every: 2, hooks: hooks{jump: jumpLock},
	},
	{
		Name: "elected-twice", Doc: "two candidates win an election at the same time",
		Workload: "election", Caught: []string{"election"}, every: 2, hooks: hooks{jump: jumpElection},
	},
}

var raftBugs = []Bug{
	{
		Name: "member-diverges", Doc: "one member loses a write",
		Workload: "register", Caught: []string{"linearizable", "hashes"}, every: 50, hooks: hooks{skips: diverge},
	},
	{
		Name: "two-leaders", Doc: "two members become leader in the same term",
		Workload: "register", Caught: []string{"leader-terms", "raft"}, every: 1, hooks: hooks{forge: twoLeaders},
	},
	{
		Name: "term-goes-back", Doc: "a member reports a lower term than before",
		Workload: "register", Caught: []string{"leader-terms"}, hooks: hooks{status: termBack},
	},
	{
		Name: "stays-behind", Doc: "a restarted follower permanently reports that it has applied only one entry",
		Workload: "register", Caught: []string{"recovery"}, every: 1, hooks: hooks{status: stayBehind},
	},
	{
		Name: "never-serves", Doc: "the first restarted member catches up, but rejects all requests",
		Workload: "register", Caught: []string{"recovery"}, every: 1, hooks: hooks{intercept: neverServe},
	},
	{
		Name: "log-mismatch", Doc: "two members' logs differ at one index",
		Workload: "register", Caught: []string{"raft"}, every: 1, hooks: hooks{forge: mismatch},
	},
	{
		Name: "log-lost-write", Doc: "an acknowledged write is in no member's log",
		Workload: "register", Caught: []string{"raft"}, every: 1, hooks: hooks{forge: loseEntry},
	},
	{
		Name: "commit-goes-back", Doc: "a member saves a lower commit index than before",
		Workload: "register", Caught: []string{"raft"}, every: 1, hooks: hooks{forge: commitBack},
	},
}

func halfTime(_ *sim, l *lease) time.Duration { return time.Duration(l.ttl) * time.Second / 2 }

// oldLeader returns a member that has led and no longer does, or else the leader.
func oldLeader(s *sim) *node {
	if i := slices.IndexFunc(s.nodes, func(n *node) bool { return n != s.leader && len(n.leads) > 0 }); i >= 0 {
		return s.nodes[i]
	}
	return s.leader
}

func halfTimeOfOldLeader(s *sim, l *lease) time.Duration {
	if oldLeader(s) == s.leader {
		return 0
	}
	return halfTime(s, l)
}

func jumpLock(s *sim, kind history.Kind) bool { return kind == history.Lock && s.strikes() }

func jumpElection(s *sim, kind history.Kind) bool { return kind == history.Campaign && s.strikes() }

// diverge makes a follower skip a write.
func diverge(s *sim, n *node, e entry) bool {
	return n != s.leader && e.request != nil && e.request.Kind == history.Put && s.strikes()
}

func twoLeaders(s *sim, all []history.Evidence) {
	if len(all) < 2 {
		return
	}
	for i := range all {
		if len(all[i].Leads) > 0 {
			other := &all[(i+1)%len(all)]
			other.Leads = append(other.Leads, all[i].Leads[0])
			return
		}
	}
}

func termBack(s *sim, st *history.Status) {
	if st.Up && s.strikes() {
		st.Term += 2
	}
}

func stayBehind(s *sim, st *history.Status) {
	if n := s.node(st.Node); n.restarts > 0 && n != s.leader && s.strikes() {
		st.Index, st.Applied = 1, 1
	}
}

func neverServe(s *sim, n *node, _ history.Request) (history.Result, bool) {
	first := slices.IndexFunc(s.nodes, func(other *node) bool { return other.restarts > 0 })
	return refuse(errRefused), first >= 0 && s.nodes[first] == n && s.strikes()
}

// middle returns the last write in the first half of a log.
func middle(w *history.WAL) *history.Entry {
	for i := len(w.Entries) / 2; i > 0; i-- {
		if r := w.Entries[i].Request; r != nil && r.Kind == history.Put {
			return &w.Entries[i]
		}
	}
	return nil
}

func mismatch(s *sim, all []history.Evidence) {
	if e := middle(all[len(all)-1].WAL); e != nil {
		e.Digest++
		changed := *e.Request
		changed.Value += "!"
		e.Request = &changed
	}
}

func loseEntry(s *sim, all []history.Evidence) {
	lost := middle(all[0].WAL)
	if lost == nil {
		return
	}
	for i := range all {
		for j, e := range all[i].WAL.Entries {
			if e.Index == lost.Index {
				all[i].WAL.Entries[j] = history.Entry{Index: e.Index, Term: e.Term}
			}
		}
	}
}

func commitBack(s *sim, all []history.Evidence) {
	w := all[0].WAL
	last := w.States[len(w.States)-1]
	last.Commit /= 2
	w.States = append(w.States, last)
}
