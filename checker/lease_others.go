package checker

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// revoked says why another client may have ended a lease; "" = nothing points to one. A member's log has the same entry whether a client
// revokes a lease or the leader finds that its time is up. But only leaders end leases by themselves, so a request that came through a member
// that had never led proves a client. A former leader doesn't count: one that was stuck may still end leases.
func (t *tenancy) revoked(lease int64) string {
	if !t.lim.NoEvidence {
		for i := range t.h.Evidence {
			log := t.h.Evidence[i].WAL
			if log == nil {
				continue
			}
			for _, e := range log.Entries {
				if e.Request == nil || e.Request.Kind != history.Revoke || e.Request.Lease != lease || e.Index > log.Commit {
					continue
				}
				if node := neverLed(t.h, &e); node != "" {
					return fmt.Sprintf("entry %d of the log revokes it, which was requested through %s, and %s had never been the leader", e.Index, node, node)
				}
			}
		}
	}
	if t.others == nil {
		sign := t.otherClients()
		t.others = &sign
	}
	return *t.others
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

// otherClients returns the first sign of another client: a write to a key that no operation names, in a member's log or in a watch, or
// more revisions than the load can have made.
func (t *tenancy) otherClients() (sign string) {
	rules := t.lim.Rules(t.h)
	theirs := func(key string) bool { return rules.Outside(key) && !rules.Exempt(key) }
	eachCommitted(t.h, func(e history.Entry) {
		if e.Request != nil && sign == "" && !t.lim.NoEvidence {
			verdict.EachPut(e.Request, func(p verdict.Pair) {
				if theirs(p.Key) {
					sign = fmt.Sprintf("entry %d of the log is another client's: %s", e.Index, verdict.ClipText(e.Request.String(), 80))
				}
			})
		}
	})
	for _, key := range t.c.keys {
		if sign == "" && theirs(key) {
			sign = fmt.Sprintf("%s of %s, a key that the load does not use", t.c.saw(t.c.changes[key][0]), key)
		}
	}
	if made, most := revisionsMade(t.h); sign == "" && made > most {
		sign = fmt.Sprintf("the store made %d revisions, and the load can have made %d at most", made, most)
	}
	return sign
}

// revisionsMade returns how many revisions the store made while the load ran, and how many the load can have caused.
func revisionsMade(h *history.History) (made, most int64) {
	first, last := int64(0), int64(0)
	for i := range h.Ops {
		op := &h.Ops[i]
		if rev := op.Result.Header.Revision; rev > 0 {
			last = max(last, rev)
			if first == 0 || rev < first {
				first = rev
			}
		}
		switch {
		case op.Request.Kind == history.Lock || op.Request.Kind == history.Campaign:
			most += 2 // a key, and its deletion when the client gives up
		case !op.Request.ReadOnly():
			most++ // for a grant, the end of the lease
		}
	}
	return last - first, most
}
