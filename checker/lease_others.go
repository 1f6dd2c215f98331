package checker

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

	first, last int64 // the lowest and the highest revision in answers
	most        int64 // how many revisions the load can have caused
}

// vanished is a key that was gone while its lease was promised to last.
type vanished struct {
	lease    int64
	why      string
	ops      []history.Op
	table    func() Table
	from, to time.Duration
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
	if !t.w.last {
		o.postpone(t, v)
		return
	}
	if o.revoked == nil {
		t.w.fail(ctx, o.look(ctx, t))
	}
	if other := cmp.Or(o.revoked[v.lease], o.sign); other != "" {
		t.doubt("another client may have revoked lease %x: %s. %s", uint64(v.lease), other, v.why)
		return
	}
	t.fail("vanished", v.why, v.ops).Show(v.table).During(t.h, v.from, v.to)
}

// vanishedLimit is the most keys that wait for the last step.
const vanishedLimit = 1 << 10

func (o *others) postpone(t *tenancy, v vanished) {
	if len(o.postponed) < vanishedLimit {
		table := v.table()
		v.table = func() Table { return table }
		o.postponed = append(o.postponed, v)
	} else {
		t.note("vanished: %s", v.why)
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
	o.revoked = map[int64]string{}
	theirs := func(key string) bool { return t.w.rules.Outside(key) && !t.w.rules.Exempt(key) }
	for i := 0; i < len(t.h.Evidence) && !t.w.lim.NoEvidence; i++ {
		log := t.h.Evidence[i].WAL
		for entries, err := range t.w.stream.Entries(ctx, log) {
			if err != nil {
				return err
			}
			for j := range entries {
				if e := &entries[j]; e.Request != nil && e.Index <= log.Commit {
					o.entry(t.h, e, theirs)
				}
			}
		}
	}
	if i := slices.IndexFunc(t.c.keys, theirs); o.sign == "" && i >= 0 {
		key := t.c.keys[i]
		o.sign = fmt.Sprintf("%s of %s, a key that the load does not use", t.c.saw(t.c.changes[key][0]), key)
	}
	if made := o.last - o.first; o.sign == "" && made > o.most {
		o.sign = fmt.Sprintf("the store made %d revisions, and the load can have made %d at most", made, o.most)
	}
	return nil
}

// entry takes a committed entry of a log.
func (o *others) entry(h *history.History, e *history.Entry, theirs func(key string) bool) {
	if e.Request.Kind == history.Revoke && o.revoked[e.Request.Lease] == "" {
		if node := neverLed(h, e); node != "" {
			o.revoked[e.Request.Lease] = fmt.Sprintf("entry %d of the log revokes it, which was requested through %s, and %s had never been the leader", e.Index, node, node)
		}
	}
	verdict.EachPut(e.Request, func(p verdict.Pair) {
		if o.sign == "" && theirs(p.Key) {
			o.sign = fmt.Sprintf("entry %d of the log is another client's: %s", e.Index, verdict.ClipText(e.Request.String(), 80))
		}
	})
}

// neverLed is the member that proposed an entry if it had not led by then; "" = it had, or that is not known.
func neverLed(h *history.History, e *history.Entry) (proposer history.NodeID) {
	leaderKnown := false
	for i := range h.Evidence {
		member := &h.Evidence[i]
		led := false
		for _, lead := range member.Leads {
			led = led || lead.Term <= e.Term
			leaderKnown = leaderKnown || lead.Term == e.Term
		}
		if e.Proposer != 0 && member.Member&0xffff == e.Proposer && !led {
			proposer = member.Node
		}
	}
	if !leaderKnown {
		return ""
	}
	return proposer
}
