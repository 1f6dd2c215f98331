package leases

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
)

// applyLag is how long a leader may lack a lease that another member has already applied and acknowledged.
const applyLag = time.Second

// revokeLag is how long a leader may still have a lease whose revocation another member has acknowledged. It is generous, because a leader
// that is busy, for example with a defragmentation, goes on answering keep-alives.
const revokeLag = 4 * time.Second

// judgeAnswers judges what the store said about leases themselves, and not about their keys.
func (t *tenancy) judgeAnswers(ctx context.Context) {
	for _, op := range t.w.Due {
		l, ok := t.leases[op.Request.Lease], op.Result.Outcome == history.OK
		switch kind := op.Request.Kind; {
		case kind == history.Grant && ok:
			t.live.add(op)
		case kind == history.Inspect && op.Request.Value == "leases" && ok:
			t.judgeList(ctx, op)
		case l == nil || l.grant == nil || l.again():
		case kind == history.Grant && op.Result.Error == history.LeaseExists:
			t.judgeExists(op, l)
		case (kind == history.Put || kind == history.Revoke) && op.Result.Error == history.LeaseNotFound:
			t.judgeNotFound(ctx, op, l, false)
		case kind != history.KeepAlive && kind != history.TimeToLive:
		case op.Result.Error == history.LeaseNotFound || ok && op.Result.TTL <= 0 && (kind == history.KeepAlive || op.Result.TTL < 0 && op.Result.Granted == 0):
			t.judgeNotFound(ctx, op, l, true)
		case ok && l.ended != nil && l.grant.Return < l.ended.Call && l.ended.Return+revokeLag < op.Call:
			t.judgeRevoked(op, l)
		case kind == history.TimeToLive && ok:
			t.judgeRemaining(ctx, op, l)
		}
	}
}

// answered returns the sign that an operation's answer gives of a lease's end.
func answered(kind string, op *history.Op, lease int64, sign string) early {
	seen := absence{at: op.Return, term: op.Result.Header.Term, op: op, asked: true}
	return early{found: verdict.OfOps(kind, op.ID), lease: lease, sign: sign, ops: []history.Op{*op}, seen: seen, ends: op.Return}
}

// judgeNotFound checks that a lease isn't denied while it is promised to last. unordered says that the answer didn't go through Raft.
func (t *tenancy) judgeNotFound(ctx context.Context, op *history.Op, l *lease, unordered bool) {
	if l.revokedBy(op.Return) || unordered && op.Call < l.grant.Return+applyLag {
		return
	}
	e := answered(broken.LeaseNotFound, op, op.Request.Lease, fmt.Sprintf("op %d was told at %s that its lease doesn't exist",
		op.ID, t.History.When(op.Return)))
	e.unordered = unordered
	t.judgeEarly(ctx, l, e)
}

// judgeExists checks that the ID of a lease is free again once its revocation was acknowledged.
func (t *tenancy) judgeExists(op *history.Op, l *lease) {
	if l.ended != nil && l.grant.Return < l.ended.Call && l.ended.Return < op.Call {
		why := fmt.Sprintf("op %d was told that lease %x exists, whose revocation was acknowledged at %s", op.ID, uint64(op.Request.Lease), t.History.When(l.ended.Return))
		t.Fail(verdict.OfOps(broken.ExistsAfterRevoke, op.ID, l.ended.ID), why, []history.Op{*l.ended, *op})
	}
}

// judgeRevoked reports a lease that was renewed, or had time left, long after its revocation was acknowledged.
func (t *tenancy) judgeRevoked(op *history.Op, l *lease) {
	behind := slices.ContainsFunc(t.History.Faults, func(f history.Fault) bool { return f.Start <= op.Return && verdict.FaultEnd(f) >= l.ended.Call })
	seen := absence{at: op.Return, term: l.ended.Result.Header.Term}
	found := verdict.OfOps(broken.RenewedAfterRevoke, op.ID, l.ended.ID).Perhaps(behind, excuse.DeposedLeader)
	found = t.deposed(op, seen).plead(found, excuse.DeposedLeader)
	why := fmt.Sprintf("op %d was told at %s that lease %x has %d s left, although its revocation was acknowledged at %s",
		op.ID, t.History.When(op.Return), uint64(op.Request.Lease), op.Result.TTL, t.History.When(l.ended.Return))
	t.Fail(found, why, []history.Op{*l.ended, *op})
}

// judgeRemaining judges the times in the answer to TimeToLive. The remaining one is rounded down to seconds.
func (t *tenancy) judgeRemaining(ctx context.Context, op *history.Op, l *lease) {
	if granted := l.grant.Result.TTL; op.Result.Granted != 0 && granted > 0 && granted != op.Result.Granted {
		why := fmt.Sprintf("lease %x was granted with a TTL of %d s, but op %d returned %d s", uint64(op.Request.Lease), granted, op.ID, op.Result.Granted)
		t.Fail(verdict.OfOps(broken.GrantedChanged, op.ID, l.grant.ID), why, []history.Op{*l.grant, *op})
		return
	}
	const century = 100 * 365 * 24 * 3600 // a member that doesn't lead may say "forever", which must not overflow
	left := time.Duration(max(-century, min(op.Result.TTL, century))) * time.Second
	e := answered(broken.WrongRemainingTime, op, op.Request.Lease, fmt.Sprintf("op %d was told at %s that its lease has %d s left", op.ID, t.History.When(op.Return), op.Result.TTL))
	if e.ends, e.unordered = op.Return+left+time.Second, true; t.judgeEarly(ctx, l, e) {
		return
	}
	if due, bounded := t.expiresBy(l, op.Return); bounded && left > 0 && op.Call+left > due+time.Second {
		_, changed := t.changedClock(l.grant, op.Return)
		found := changed.plead(t.deposed(op, e.seen).plead(e.found, excuse.DeposedLeader), excuse.LeaderClock)
		t.Fail(found, fmt.Sprintf("%s, but lease %x expires by %s", e.sign, uint64(e.lease), t.History.When(due)), []history.Op{*l.grant, *op})
	}
}

// judgeList judges a member's list of leases. It is the member's own view, so it only has to reflect what that member has acknowledged.
func (t *tenancy) judgeList(ctx context.Context, op *history.Op) {
	listed := make(map[int64]bool, len(op.Result.Keys))
	for _, text := range op.Result.Keys {
		id, err := strconv.ParseUint(text, 16, 64)
		listed[int64(id)] = err == nil
		if l := t.leases[int64(id)]; l != nil && !l.again() && l.ended != nil && l.ended.Answerer() == op.Answerer() && l.ended.Return < op.Call {
			why := fmt.Sprintf("op %d saw lease %x, whose revocation the same member had acknowledged at %s", op.ID, uint64(id), t.History.When(l.ended.Return))
			t.Fail(verdict.OfOps(broken.ListedAfterRevoke, op.ID, l.ended.ID), why, []history.Op{*l.ended, *op})
		}
	}
	for _, grant := range t.live.at(op.Call) {
		id := grant.Result.Lease
		if l := t.leases[id]; l != nil && !listed[id] && grant.Answerer() == op.Answerer() && !l.again() && !l.revokedBy(op.Return) {
			t.judgeEarly(ctx, l, answered(broken.LeaseNotListed, op, id, fmt.Sprintf("op %d got a list of leases without %x at %s", op.ID, uint64(id), t.History.When(op.Return))))
		}
	}
}

// live has the acknowledged grants whose times to live haven't passed.
type live struct {
	grants  []*history.Op
	crowded int // the number at which those that have passed are dropped
}

func (l *live) add(grant *history.Op) {
	if l.grants = append(l.grants, grant); len(l.grants) > l.crowded {
		l.crowded = len(l.at(grant.Call))*5/4 + 16
	}
}

// at returns the grants that still hold at a moment, which must not go back between calls.
func (l *live) at(now time.Duration) []*history.Op {
	l.grants = slices.DeleteFunc(l.grants, func(op *history.Op) bool { return op.Call+time.Duration(op.Result.TTL)*time.Second < now })
	return l.grants
}
