package leases

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// others is what points to other clients, which may have revoked a lease.
type others struct {
	postponed []early          // until the whole history has been seen
	unjudged  int              // early ends for which there was no room
	revoked   map[int64]string // by lease: why a client must have revoked it; nil = not looked for yet
	sign      string           // of any other client
	ends      map[int64]ender  // by lease

	first, last int64 // the lowest and the highest revision in answers
	most        int64 // how many revisions the load can have caused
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

// judge reports the early end of a lease, with what the members' logs say about who ended it.
func (o *others) judge(ctx context.Context, t *tenancy, e early) {
	if !t.w.Last && o.postpone(e) {
		return
	}
	if !t.w.Last && t.History.MayHaveOtherClients() {
		if !t.Excused(e.deposed.plead(e.found, excuse.DeposedLeader), e.why(t.History)) {
			o.unjudged++
		}
		return
	}
	if o.revoked == nil && t.w.Last {
		t.w.Fail(ctx, o.look(ctx, t))
	}
	found, why, other := e.found, e.why(t.History), ""
	if t.History.MayHaveOtherClients() {
		other = cmp.Or(o.revoked[e.lease], o.sign)
	}
	var notes []string
	// A keep-alive's answer has a term from before it was passed on, so the promise is of this term's leader, or of a later one.
	if end := o.ends[e.lease]; end.oldLeader != "" && end.term == e.promise.op.Result.Header.Term && other == "" && !e.unordered {
		found.Kind, found.Node, e.deposed = broken.VanishedByOldLeader, end.oldLeader, unsupported
		notes = []string{fmt.Sprintf("entry %d of the log revokes the lease in term %d, at the request of %s, which had led before", end.index, end.term, end.oldLeader)}
	}
	if found = e.deposed.plead(found, excuse.DeposedLeader); other != "" {
		found = found.Pleading(excuse.OtherRevoker, fmt.Sprintf("another client may have revoked lease %x: %s. %s", uint64(e.lease), other, why))
	}
	if c := t.Fail(found, why, e.ops, notes...).During(t.History, e.promise.op.Call, e.seen.at); e.table != nil {
		c.Show(e.table)
	}
}

// postponedLimit is the most early ends that wait for the last step. In a simulation, further ones are judged without the members' logs.
// Elsewhere, only those logs could rule out another client, so further ones are only counted.
const postponedLimit = 1 << 10

// postpone keeps an early end for the last step, and reports whether there was room. Doubtful ones leave room for the others.
func (o *others) postpone(e early) bool {
	if len(o.postponed) >= postponedLimit || e.deposed != unsupported && len(o.postponed) >= postponedLimit/2 {
		return false
	}
	if e.table != nil {
		table := e.table()
		e.table = func() verdict.Table { return table }
	}
	o.postponed = append(o.postponed, e)
	return true
}

func (o *others) judgePostponed(ctx context.Context, t *tenancy) {
	for _, v := range o.postponed {
		o.judge(ctx, t, v)
	}
	if o.unjudged > 0 && t.Failures == 0 {
		t.Doubt("too-many-early-ends", "%d early lease expirations weren't checked, because at most %d are kept", o.unjudged, postponedLimit)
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
