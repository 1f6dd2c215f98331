package raft

import (
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// raftFollower reads the members' logs first, and then looks up each operation's puts in them. It keeps 8 bytes for each entry that differs
// from those of other logs, and 16 for each of its puts. What a finding shows is read again.
type raftFollower struct {
	clusters []*raft
	loaded   bool
	place    int // of the next operation
}

// Logs starts the check "raft".
func Logs(w *check.Window) check.Follower {
	c := &raftFollower{}
	for _, cluster := range w.History.Clusters() {
		c.clusters = append(c.clusters, &raft{cluster: cluster})
	}
	return c
}

func (c *raftFollower) Step(ctx context.Context, w *check.Window) {
	if w.Limits.NoEvidence {
		return
	}
	for _, r := range c.clusters {
		if !c.loaded {
			if err := r.load(ctx, w.Stream); err != nil {
				w.Fail(ctx, err)
				return
			}
		}
		for i, op := range w.Due {
			r.asked(c.place+i, op)
		}
	}
	c.loaded, c.place = true, c.place+len(w.Due)
}

func (c *raftFollower) Result(ctx context.Context, w *check.Window) verdict.Result {
	if w.Limits.NoEvidence {
		return w.Findings("raft").Done(0, "", "the members' files are not used")
	}
	defer func() { c.clusters = nil }()
	if !c.loaded {
		return verdict.Result{Why: "the members' logs were not read"}
	}
	for _, r := range c.clusters {
		if err := r.findUnlogged(ctx, w.Stream); err != nil {
			return check.Unread(ctx, w, err)
		}
	}
	// A first judgment shows which entries and operations the findings need, if there are any.
	res := c.judge(ctx, w)
	if res.Verdict != verdict.Fail && !slices.ContainsFunc(c.clusters, func(r *raft) bool { return len(r.unlogged) > 0 }) {
		return res
	}
	for _, r := range c.clusters {
		if err := r.readAgain(ctx, w.Stream); err != nil {
			return check.Unread(ctx, w, err)
		}
	}
	return c.judge(ctx, w)
}

func (c *raftFollower) judge(ctx context.Context, w *check.Window) verdict.Result {
	f := w.Findings("raft")
	var entries, logs, leads int
	var unread []history.Cluster
	next := c.clusters
	eachCluster(f, func(cluster history.Cluster) {
		r := next[0]
		next = next[1:]
		if why := verdict.Stopped(ctx); why != "" {
			f.Doubt("limit", "%s", why)
			return
		}
		r.Findings = f
		leads += len(oneLeaderPerTerm(r.Findings, broken.ElectionSafety))
		logs += len(r.logs)
		judged := r.judgeLogs(w)
		if entries += judged; judged == 0 {
			unread = append(unread, cluster)
		}
	})
	if entries > 0 {
		for _, c := range unread {
			f.Doubt("missing-logs", "no member's log was read; %s", whichCluster(c))
		}
	}
	pass := fmt.Sprintf("%d entries in %s, %s: one leader per term, logs match, nothing committed is missing", entries, verdict.Count(logs, "log"),
		verdict.Count(leads, "election"))
	return f.Done(entries, pass, "no member's log was read")
}

// load reads the members' logs.
func (r *raft) load(ctx context.Context, s *history.Stream) error {
	for i := range r.cluster.Evidence {
		if e := &r.cluster.Evidence[i]; e.WAL != nil {
			if err := r.loadLog(ctx, s, e); err != nil {
				return err
			}
		}
	}
	r.indexPuts()
	return nil
}

func (r *raft) loadLog(ctx context.Context, s *history.Stream, of *history.Evidence) error {
	l := &raftLog{Evidence: of, first: of.WAL.First, read: map[uint64]*history.Entry{}}
	puts, before := len(r.puts.all), uint64(0)
	for _, other := range r.logs {
		before += other.length
	}
	var last history.Entry
	for entries, err := range s.Entries(ctx, of.WAL) {
		if err != nil {
			return err
		}
		for i := range entries {
			e := &entries[i]
			if l.add(e, r.logs); l.length == 1 {
				r.puts.all = r.puts.all[:puts]
			} else if l.back == nil && e.Term < last.Term {
				l.back = []*history.Entry{new(last), new(*e)}
			}
			last = *e
			own := logEntry{l, e.Index, e.Term, e.Digest}
			if !slices.ContainsFunc(r.logs, func(other *raftLog) bool { return sameEntry(other.at(e.Index), own) }) {
				r.puts.add(e, before+l.length-1)
			}
		}
	}
	r.logs = append(r.logs, l)
	return nil
}

// readAgain reads the entries that findings need, and finds the operations that ask for their puts, or for those that no log has.
func (r *raft) readAgain(ctx context.Context, s *history.Stream) error {
	r.askers = map[uint64]asker{}
	need := func(e *history.Entry) {
		if e != nil && e.Request != nil {
			eachOwnPut(e.Request, func(put uint64) { r.askers[put] = asker{} })
		}
	}
	for _, l := range r.logs {
		if err := l.readAgain(ctx, s); err != nil {
			return err
		}
		for _, e := range l.read {
			need(e)
		}
		for _, e := range l.back {
			need(e)
		}
	}
	for _, w := range r.unlogged {
		for _, put := range w.puts {
			r.askers[put] = asker{}
		}
	}
	if len(r.askers) == 0 {
		return nil
	}
	place := -1
	return s.EachOp(ctx, func(op *history.Op) {
		place++
		eachOwnPut(&op.Request, func(put uint64) {
			if by, needed := r.askers[put]; needed && (by.ops == 0 || by.place != place) {
				r.askers[put] = asker{place: place, ops: by.ops + 1}
			}
		})
	})
}
