package checker

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// checkElection judges elections as etcd promises them: by revisions. Every candidate has a key under the election's
// name, and the one that was created first leads. A proclamation that was acknowledged at a revision proves that the
// leader's key existed then and that no older candidate's did; a request for the leader returns the oldest candidate.
func checkElection(_ context.Context, h *history.History, lim Limits) Result {
	f := newFindings(h)
	f.setAsideKnown("election", lim)
	e := &election{findings: f, wins: wins(h)}
	for i := range h.Ops {
		op := &h.Ops[i]
		if op.Result.Outcome != history.OK {
			continue
		}
		var judge func(*history.Op)
		switch op.Request.Kind {
		case history.Campaign:
			judge = e.campaigned
		case history.Proclaim:
			judge = e.proclaimed
		case history.Leader:
			judge = e.observed
		default:
			continue
		}
		if e.count++; e.x == nil {
			e.x, e.later = newContests(lim, h), currentAnswers(h)
		}
		judge(op)
	}
	if e.x != nil {
		f.keptWaiting(e.x, "election", history.Campaign)
	}
	return f.done(e.count, fmt.Sprintf("%d campaigns, proclamations, and queries: one leader at each revision, the oldest candidate", e.count), "no election was held")
}

type election struct {
	*findings
	x     *contests
	wins  map[string][]win // by election, in the order of winning
	later []*history.Op    // answers whose revisions were current, in order of call
	count int
}

// win is a campaign that was won: when its candidate got the answer, and the newest candidate that had won by then.
type win struct {
	at     time.Duration
	newest int64
	op     int // its campaign
}

func wins(h *history.History) map[string][]win {
	all := map[string][]win{}
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Request.Kind == history.Campaign && op.Result.Outcome == history.OK && op.Result.Leader != nil {
			name := contest(op.Result.Leader.Key)
			all[name] = append(all[name], win{op.Return, op.Result.Leader.Rev, i})
		}
	}
	for _, won := range all {
		sort.SliceStable(won, func(i, j int) bool { return won[i].at < won[j].at })
		for i := 1; i < len(won); i++ {
			if won[i-1].newest > won[i].newest {
				won[i].newest, won[i].op = won[i-1].newest, won[i-1].op
			}
		}
	}
	return all
}

// currentAnswers returns the answered proclamations, resignations, revocations, and requests for the leader, in order of call. The
// revision of each is at least that of everything which had happened before it was called.
func currentAnswers(h *history.History) (ops []*history.Op) {
	for i := range h.Ops {
		switch op := &h.Ops[i]; op.Request.Kind {
		case history.Proclaim, history.Resign, history.Revoke, history.Leader:
			if op.Result.Outcome == history.OK && op.Result.Header.Revision > 0 && !op.Request.Serializable {
				ops = append(ops, op)
			}
		}
	}
	slices.SortStableFunc(ops, func(a, b *history.Op) int { return cmp.Compare(a.Call, b.Call) })
	return ops
}

// stillThere reports whether a contender's key certainly existed after a moment.
func (e *election) stillThere(l life, after time.Duration) bool {
	n := sort.Search(len(e.later), func(i int) bool { return e.later[i].Call > after })
	return slices.ContainsFunc(e.later[n:], func(op *history.Op) bool { return op.Result.Header.Revision <= l.until })
}

// campaigned checks that the answer names a key that was created at the revision it says, and that this key was the oldest at some
// revision.
func (e *election) campaigned(op *history.Op) {
	key := op.Result.Leader
	if key == nil {
		return
	}
	for _, l := range e.x.c.lives(key.Key) {
		if l.created > key.Rev && l.deleted == 0 && key.Rev > 0 {
			e.fail("wrong-leader-key", fmt.Sprintf("op %d won with %s of revision %d, but the key is %s", op.ID, key.Key, key.Rev, l), []history.Op{*op})
		}
		if l.created != key.Rev || l.deleted == 0 {
			continue
		}
		if older, ok := e.x.olderContender(contest(key.Key), l, l.deleted); ok {
			e.neverOldest(op, l, older)
		}
	}
}

// neverOldest reports a campaign that was won although an older candidate outlived the winner's key. The rule needs no clock: at no
// revision was that key the oldest.
func (e *election) neverOldest(op *history.Op, mine, older life) {
	if e.stillThere(older, op.Return) { // with the known bug, the winner at least waits for the older keys
		e.fail("won-too-early", fmt.Sprintf("op %d won with %s, while an older candidate was there: %s", op.ID, mine, older), e.x.with(older, op))
		return
	}
	const kind = "won-without-key"
	// A jump of the leader's clock ends all leases at once, so every run with such a fault would end with this known bug.
	if bug := e.known["kept-waiting"]; bug != nil && clockShifted(e.h, op) {
		bug.Findings++
		return
	}
	why := fmt.Sprintf("op %d was answered that it leads %s, but its key had been deleted at revision %d, while it waited behind %s; the next candidate may lead at the same time",
		op.ID, op.Request.Key, mine.deleted, older)
	e.fail(kind, why, e.x.with(older, op), append(e.knownNote("election", kind), afterCampaign)...)
}

// afterCampaign is what a program must do about won-without-key.
const afterCampaign = "to be safe, cancel a campaign when its session ends, check after winning that the key still exists, and make every write depend on the key's create revision"

// clockShifted reports whether a fault changed a member's clock while an operation was under way, or just before.
func clockShifted(h *history.History, op *history.Op) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool {
		return f.Does(history.ShiftsClock) && f.Start <= op.Return && verdict.FaultEnd(f) >= op.Call-time.Second
	})
}

// proclaimed: at the revision of an acknowledged proclamation its key leads, and no newer candidate had an earlier answer that
// it had won.
func (e *election) proclaimed(op *history.Op) {
	key, rev := op.Request.Leader, op.Result.Header.Revision
	if key == nil || rev == 0 {
		return
	}
	won := e.wins[contest(key.Key)]
	n := sort.Search(len(won), func(i int) bool { return won[i].at >= op.Call })
	if n > 0 && won[n-1].newest > key.Rev && key.Rev > 0 {
		other := e.h.Ops[won[n-1].op]
		e.fail("won-too-early", fmt.Sprintf("op %d won with %s of revision %d, but op %d proclaimed later with an older key, %s of revision %d",
			other.ID, other.Result.Leader.Key, other.Result.Leader.Rev, op.ID, key.Key, key.Rev), []history.Op{other, *op})
	}
	mine := life{key: key.Key, created: key.Rev}
	if l, there := e.x.at(key.Key, rev-1); !there && l.created == key.Rev {
		e.fail("proclaimed-without-key", fmt.Sprintf("op %d proclaimed at revision %d by a key that was gone: %s", op.ID, rev, l), []history.Op{*op})
		return
	}
	if other, ok := e.x.olderContender(contest(key.Key), mine, rev); ok && key.Rev > 0 {
		e.fail("two-leaders", fmt.Sprintf("op %d proclaimed %q at revision %d as %s, while an older candidate was there: %s", op.ID, op.Request.Value, rev, mine, other), e.x.with(other, op))
	}
}

// observed checks that the leader shown at a revision is the oldest candidate that existed then.
func (e *election) observed(op *history.Op) {
	rev := op.Result.Header.Revision
	name := op.Request.Key + "/"
	if rev == 0 {
		return
	}
	if len(op.Result.KVs) == 0 {
		if l, ok := e.x.olderContender(name, life{created: rev + 1}, rev); ok {
			e.fail("leader-not-shown", fmt.Sprintf("op %d was answered at revision %d that %s has no leader, but there was %s", op.ID, rev, op.Request.Key, l), []history.Op{*op})
		}
		return
	}
	kv := &op.Result.KVs[0]
	if !strings.HasPrefix(kv.Key, op.Request.Key) {
		e.fail("wrong-election", fmt.Sprintf("op %d asked who leads %s and was shown %s", op.ID, op.Request.Key, kv.Key), []history.Op{*op})
		return
	}
	shown := life{key: kv.Key, created: kv.Create}
	if l, there := e.x.at(kv.Key, rev); !there && l.created == kv.Create {
		e.fail("leader-gone", fmt.Sprintf("op %d was shown at revision %d a leader that was gone: %s", op.ID, rev, l), []history.Op{*op})
		return
	}
	if other, ok := e.x.olderContender(name, shown, rev); ok {
		e.fail("wrong-leader", fmt.Sprintf("op %d was shown %s as the leader at revision %d, while an older candidate was there: %s", op.ID, shown, rev, other), []history.Op{*op})
	}
}
