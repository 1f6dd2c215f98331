package leases

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// others is what points to other clients, which may have revoked a lease.
type others struct {
	postponed []vanished       // until the whole history has been seen
	revoked   map[int64]string // by lease: why a client must have revoked it; nil = not looked for yet
	sign      string           // of any other client
	ends      map[int64]ender  // by lease

	first, last int64 // the lowest and the highest revision in answers
	most        int64 // how many revisions the load can have caused
}

// vanished is a key that was gone while its lease was promised to last.
type vanished struct {
	found    verdict.Finding // about the read or the watch that missed it
	lease    int64
	why      string
	ops      []history.Op
	table    func() verdict.Table
	promise  *history.Op
	at       time.Duration
	doubtful bool // the promise may have come from a member that no longer led
}

// ender is the first entry of the log that revokes a lease.
type ender struct {
	index, term uint64
	oldLeader   history.NodeID // that proposed it; "" = the leader of its term did, a member that never led, or that isn't known
}

// count takes an operation.
func (o *others) count(op *history.Op) {
	if rev := op.Result.Header.Revision; rev > 0 {
		o.first, o.last = min(cmp.Or(o.first, rev), rev), max(o.last, rev)
	}
	switch {
	case op.Request.Kind == history.Lock || op.Request.Kind == history.Campaign:
		o.most += 2 // a key, and its deletion when the client gives up
	case op.Request.Kind != history.Get && !op.Request.ReadOnly():
		o.most++ // for a grant, the end of the lease
	}
}

// judge reports a key that has vanished, unless another client may have ended its lease.
func (o *others) judge(ctx context.Context, t *tenancy, v vanished) {
	if !t.w.Last {
		o.postpone(t, v)
		return
	}
	if o.revoked == nil {
		t.w.Fail(ctx, o.look(ctx, t))
	}
	// A keep-alive's answer has a term from before it was passed on, so the promise is of this term's leader, or of a later one.
	end := o.ends[v.lease]
	overruled := end.oldLeader != "" && end.term == v.promise.Result.Header.Term
	switch other := cmp.Or(o.revoked[v.lease], o.sign); {
	case v.doubtful && (!overruled || other != ""):
		t.doubtful++
	case other != "":
		t.Doubt("other-client", "another client may have revoked lease %x: %s. %s", uint64(v.lease), other, v.why)
	case overruled:
		note := fmt.Sprintf("entry %d of the log revokes the lease in term %d, at the request of %s, which had led before", end.index, end.term, end.oldLeader)
		v.found.Kind, v.found.Node = "vanished-by-old-leader", end.oldLeader
		t.Fail(v.found, v.why, v.ops, note).Show(v.table).During(t.History, v.promise.Call, v.at)
	default:
		t.Fail(v.found, v.why, v.ops).Show(v.table).During(t.History, v.promise.Call, v.at)
	}
}

// vanishedLimit is the most keys that wait for the last step.
const vanishedLimit = 1 << 10

func (o *others) postpone(t *tenancy, v vanished) {
	switch {
	case v.doubtful && len(o.postponed) >= vanishedLimit/2:
		t.doubtful++
	case len(o.postponed) < vanishedLimit:
		table := v.table()
		v.table = func() verdict.Table { return table }
		o.postponed = append(o.postponed, v)
	default:
		t.Note("vanished: %s", v.why)
	}
}

func (o *others) judgePostponed(ctx context.Context, t *tenancy) {
	for _, v := range o.postponed {
		o.judge(ctx, t, v)
	}
}

// look reads the members' logs. A log has the same entry whether a client revokes a lease or the leader finds that its time is up. But only
// leaders end leases by themselves, so a request that came through a member that had never led proves a client. A former leader doesn't
// count: one that was stuck may still end leases.
//
// Other signs of a client are a write to a key that no operation names, in a log or in a watch, and more revisions than the load can have made.
func (o *others) look(ctx context.Context, t *tenancy) error {
	o.revoked, o.ends = map[int64]string{}, map[int64]ender{}
	theirs := func(key string) bool { return t.w.Rules.Outside(key) && !t.w.Rules.Exempt(key) }
	for i := 0; i < len(t.History.Evidence) && !t.w.Limits.NoEvidence; i++ {
		log := t.History.Evidence[i].WAL
		for entries, err := range t.w.Stream.Entries(ctx, log) {
			if err != nil {
				return err
			}
			for j := range entries {
				if e := &entries[j]; e.Request != nil && e.Index <= log.Commit {
					o.entry(t.History, e, theirs)
				}
			}
		}
	}
	if i := slices.IndexFunc(t.c.Keys, theirs); o.sign == "" && i >= 0 {
		key := t.c.Keys[i]
		o.sign = fmt.Sprintf("%s of %s, a key that the load does not use", t.c.Saw(t.c.Changes[key][0]), key)
	}
	if made := o.last - o.first; o.sign == "" && made > o.most {
		o.sign = fmt.Sprintf("the store made %d revisions, and the load can have made %d at most", made, o.most)
	}
	return nil
}

// entry takes a committed entry of a log.
func (o *others) entry(h *history.History, e *history.Entry, theirs func(key string) bool) {
	if lease := e.Request.Lease; e.Request.Kind == history.Revoke {
		node, led := proposerOf(h, e)
		if node != "" && led == 0 && o.revoked[lease] == "" {
			o.revoked[lease] = fmt.Sprintf("entry %d of the log revokes it, which was requested through %s, and %s had never been the leader", e.Index, node, node)
		}
		if led == 0 || led == e.Term {
			node = ""
		}
		if first, seen := o.ends[lease]; !seen || e.Index < first.index {
			o.ends[lease] = ender{e.Index, e.Term, node}
		}
	}
	verdict.EachPut(e.Request, func(p verdict.Pair) {
		if o.sign == "" && theirs(p.Key) {
			o.sign = fmt.Sprintf("entry %d of the log is another client's: %s", e.Index, verdict.ClipText(e.Request.String(), 80))
		}
	})
}

// proposerOf returns the member that proposed an entry, and the last term in which it had led by then, or 0. The member is "" if it isn't
// known, or if the leader of the entry's term isn't.
func proposerOf(h *history.History, e *history.Entry) (proposer history.NodeID, led uint64) {
	leaderKnown := false
	for i := range h.Evidence {
		member := &h.Evidence[i]
		var last uint64
		for _, lead := range member.Leads {
			if lead.Term <= e.Term {
				last = max(last, lead.Term)
			}
		}
		if leaderKnown = leaderKnown || last == e.Term; e.Proposer != 0 && member.Member&0xffff == e.Proposer {
			proposer, led = member.Node, last
		}
	}
	if !leaderKnown {
		return "", 0
	}
	return proposer, led
}
