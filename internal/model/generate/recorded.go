package generate

import (
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// leaseTTL is every lease's time to live, in seconds.
const leaseTTL = 1

func leaseID(i int) int64 { return int64(1000 + i) }

func memberID(node history.NodeID) uint64 { return uint64(node[len(node)-1]) }

// grants has a separate client ask for every lease, and returns after how many operations each ends. The clients begin when the leases
// may end.
func (s *sim) grants(each func(*history.Op)) (ends []int) {
	for i := range s.Leases {
		op := history.Op{Process: s.fresh(), Node: s.nodes[0], Return: 1, Request: history.Request{Kind: history.Grant, TTL: leaseTTL, Lease: leaseID(i)},
			Result: history.Result{Outcome: history.OK, Lease: leaseID(i), TTL: leaseTTL, Header: history.Header{Revision: 1}}}
		each(&op)
		s.enter(&op.Request)
		ends = append(ends, s.rng.IntN(s.Ops))
		s.now = leaseTTL * time.Second
	}
	return ends
}

// expire deletes the keys of a lease, at one revision.
func (s *sim) expire(lease int64) {
	s.ended[lease] = true
	var changes []model.Change
	s.store.Scan("", "\x00", func(kv history.KV) bool {
		if kv.Lease == lease {
			changes = append(changes, model.Change{KV: history.KV{Key: kv.Key, Mod: s.store.Revision + 1}, Deleted: true})
		}
		return true
	})
	if len(changes) > 0 {
		s.change(&history.Request{Kind: history.Revoke, Lease: lease}, changes)
	}
}

// enter writes a request into the members' logs.
func (s *sim) enter(req *history.Request) {
	if s.Evidence {
		request, n := *req, uint64(len(s.entries)+1)
		s.entries = append(s.entries, history.Entry{Index: n, Term: 2, Digest: n * 0x9E3779B97F4A7C15, Request: &request})
	}
}

// finish adds what a run records beside its operations.
func (s *sim) finish(h *history.History) {
	h.Meta = history.Meta{Nodes: s.nodes, Clients: s.Clients, LoadEnd: s.now}
	if s.Final {
		s.final(h)
	}
	if s.Watches {
		s.watches(h)
	}
	if s.Evidence {
		s.evidence(h)
	}
}

// final reads every key through every member.
func (s *sim) final(h *history.History) {
	process := s.fresh()
	s.now += latency
	h.Meta.FinalStart = s.now
	for i := range s.Keys {
		for _, node := range s.nodes {
			op := history.Op{Process: process, Node: node, Stage: history.Final, Due: s.now, Call: s.now, Return: s.now + latency/2,
				Request: history.Request{Kind: history.Get, Key: fmt.Sprintf("%s%d", s.Prefix, i)}}
			op.Result = s.answer(&op)
			h.Ops = append(h.Ops, op)
			s.now += latency
		}
	}
	h.Meta.FinalEnd = s.now
}

func (s *sim) watches(h *history.History) {
	for i, node := range s.nodes {
		for j, purpose := range []string{"observer", "replay"} {
			w := history.Watch{ID: 2*i + j, Node: node, Purpose: purpose, End: "\x00", Start: 1, PrevKV: true, Progress: true, Resumes: -1, Closed: s.now + 4*latency}
			if purpose == "replay" {
				w.Opened = s.now
			}
			lag := s.soon(0)
			for _, r := range s.log {
				r.At, r.Events = max(r.At+lag, w.Opened), slices.Clone(r.Events)
				w.Responses = append(w.Responses, r)
			}
			w.Responses = append(w.Responses, history.WatchResponse{At: s.now + 2*latency, Progress: true, Header: history.Header{Revision: s.store.Revision}})
			h.Watches = append(h.Watches, w)
		}
	}
}

// evidence has the first member lead in term 2 all along.
func (s *sim) evidence(h *history.History) {
	commit := uint64(len(s.entries))
	for i, node := range s.nodes {
		e := history.Evidence{Node: node, Member: memberID(node), Hash: &history.HashKV{Revision: s.store.Revision, Compact: s.compacted, Hash: 77},
			WAL: &history.WAL{First: 1, Commit: commit, Term: 2, Entries: slices.Clone(s.entries),
				States: []history.HardState{{Term: 2, Vote: 99}, {Term: 2, Vote: 99, Commit: commit}}},
			Sent: &history.Sent{Messages: 9, Votes: []history.Vote{{At: 1, Term: 2, For: s.nodes[0]}}}}
		if i == 0 {
			e.Leads = []history.Lead{{At: 1, Term: 2}}
			e.Sent.Leads, e.Sent.Commits = e.Leads, len(s.entries)
			e.Sent.Weakest = &history.Commit{At: 2, Term: 2, Index: 1, Members: len(s.nodes)/2 + 1}
		}
		h.Evidence = append(h.Evidence, e)
		h.Statuses = append(h.Statuses, history.Status{At: s.now, Node: node, Up: true, State: "running", Member: e.Member,
			Leader: s.nodes[0], Term: 2, Revision: s.store.Revision})
	}
}
