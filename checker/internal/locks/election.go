package locks

import (
	"context"
	"fmt"
	"slices"
	"sort"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// election judges elections as etcd promises them: by revisions. Every candidate has a key under the election's
// name, and the one that was created first leads. A proclamation that was acknowledged at a revision proves that the
// leader's key existed then and that no older candidate's did; a request for the leader returns the oldest candidate.
type election struct {
	*check.Findings
	c       *check.Chronicle
	wins    map[string][]win // by election, in the order of winning
	leading []*history.Op    // campaigns whose keys are still there
	count   int
	denials check.Denials
	gaveUp  abandoned

	// Of one step:
	x     *contests
	later []*history.Op // answers whose revisions were current, in order of call
}

// leadingLimit is the most campaigns that wait for the ends of their keys.
const leadingLimit = 1 << 10

// Elections starts the check "election".
func Elections(w *check.Window) check.Follower {
	return &election{Findings: w.Findings("election"), c: w.Chronicle(), wins: map[string][]win{}, gaveUp: newAbandoned(w)}
}

func (e *election) Step(_ context.Context, w *check.Window) {
	e.denials.Step(w, deniedLeader, e.refused)
	e.gaveUp.step(e.Findings, w, history.Campaign)
	if len(e.leading) == 0 && !slices.ContainsFunc(w.Due, inElection) {
		return
	}
	e.x = newContests(e.c, w)
	e.later = currentAnswers(e.x.ops)
	e.addWins(w.Due)
	leading := e.leading
	e.leading = nil
	for _, op := range leading {
		e.campaigned(w, op)
	}
	for _, op := range w.Due {
		if op.Result.Outcome != history.OK || !inElection(op) {
			continue
		}
		switch e.count++; {
		case op.Request.Kind == history.Campaign:
			e.campaigned(w, op)
		case !w.Past.Has(e, op.Result.Header.Revision-1):
		case op.Request.Kind == history.Proclaim:
			e.proclaimed(op)
		default:
			e.observed(op)
		}
	}
	if e.count > 0 {
		keptWaiting(e.Findings, e.x, w, history.Campaign)
	}
	e.forgetWins(w.Until)
	e.x, e.later = nil, nil
}

func inElection(op *history.Op) bool {
	return op.Request.Kind == history.Campaign || op.Request.Kind == history.Proclaim || op.Request.Kind == history.Leader
}

func (e *election) Result(context.Context, *check.Window) verdict.Result {
	return e.Done(e.count, fmt.Sprintf("%d campaigns, proclamations, and queries: one leader at each revision, the oldest candidate", e.count), "no election was held")
}

// win is a campaign that was won: when its candidate got the answer, and the newest candidate that had won by then.
type win struct {
	at     time.Duration
	newest int64
	op     *history.Op // its campaign
}

func (e *election) addWins(ops []*history.Op) {
	for _, op := range ops {
		if op.Request.Kind == history.Campaign && op.Result.Outcome == history.OK && op.Result.Leader != nil {
			name := contest(op.Result.Leader.Key)
			e.wins[name] = append(e.wins[name], win{op.Return, op.Result.Leader.Rev, op})
		}
	}
	for _, won := range e.wins {
		sort.SliceStable(won, func(i, j int) bool { return won[i].at < won[j].at })
		for i := 1; i < len(won); i++ {
			if won[i-1].newest > won[i].newest {
				won[i].newest, won[i].op = won[i-1].newest, won[i-1].op
			}
		}
	}
}

// forgetWins keeps only the last of each election's wins before a moment.
func (e *election) forgetWins(before time.Duration) {
	for name, won := range e.wins {
		n := sort.Search(len(won), func(i int) bool { return won[i].at >= before })
		e.wins[name] = slices.Delete(won, 0, max(0, n-1))
	}
}

// currentAnswers returns the answered proclamations, resignations, revocations, and requests for the leader, in order of call. The
// revision of each is at least that of everything which had happened before it was called.
func currentAnswers(all []*history.Op) (ops []*history.Op) {
	for _, op := range all {
		switch op.Request.Kind {
		case history.Proclaim, history.Resign, history.Revoke, history.Leader:
			if op.Result.Outcome == history.OK && op.Result.Header.Revision > 0 && !op.Request.Serializable {
				ops = append(ops, op)
			}
		}
	}
	return ops
}

// stillThere reports whether a contender's key certainly existed after a moment.
func (e *election) stillThere(l life, after time.Duration) bool {
	n := sort.Search(len(e.later), func(i int) bool { return e.later[i].Call > after })
	return slices.ContainsFunc(e.later[n:], func(op *history.Op) bool { return op.Result.Header.Revision <= l.until })
}

// campaigned checks that the answer names a key that was created at the revision it says, and that this key was the oldest at some
// revision. That takes the end of the key, so a campaign waits for it.
func (e *election) campaigned(w *check.Window, op *history.Op) {
	key := op.Result.Leader
	if key == nil {
		return
	}
	lives := lives(e.c, key.Key)
	mine := slices.IndexFunc(lives, func(l life) bool { return l.created == key.Rev })
	if mine < 0 {
		mine = len(lives) - 1
	}
	if !w.Last && mine >= 0 && lives[mine].deleted == 0 {
		if e.leading = append(e.leading, op); len(e.leading) > leadingLimit {
			e.leading = e.leading[1:] // no watch shows the ends of keys
		}
		return
	}
	for _, l := range lives {
		if w.Last && l.created > key.Rev && l.deleted == 0 && key.Rev > 0 {
			e.Fail(verdict.OfOps(broken.WrongLeaderKey, op.ID), fmt.Sprintf("op %d won with %s of revision %d, but the key is %s", op.ID, key.Key, key.Rev, l), []history.Op{*op})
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
		e.Fail(verdict.OfOps(broken.WonTooEarly, op.ID), fmt.Sprintf("op %d won with %s, while an older candidate existed: %s", op.ID, mine, older), e.x.with(older, op))
		return
	}
	found := verdict.OfOps(broken.WonWithoutKey, op.ID)
	why := fmt.Sprintf("op %d was told that it leads %s, but its key had been deleted at revision %d, while it waited behind %s; the next candidate may lead at the same time",
		op.ID, op.Request.Key, mine.deleted, older)
	e.Fail(found, why, e.x.with(older, op), afterCampaign)
}

// afterCampaign is what a program must do about won-without-key.
const afterCampaign = "to be safe, cancel a campaign when its session ends, check after winning that the key still exists, and make every write depend on the key's create revision"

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
		other := *won[n-1].op
		e.Fail(verdict.OfOps(broken.WonTooEarly, other.ID, op.ID), fmt.Sprintf("op %d won with %s of revision %d, but op %d proclaimed later with an older key, %s of revision %d",
			other.ID, other.Result.Leader.Key, other.Result.Leader.Rev, op.ID, key.Key, key.Rev), []history.Op{other, *op})
	}
	mine := life{key: key.Key, created: key.Rev}
	if l, there := e.x.at(key.Key, rev-1); !there && l.created == key.Rev {
		e.Fail(verdict.OfOps(broken.ProclaimedWithoutKey, op.ID), fmt.Sprintf("op %d proclaimed at revision %d with a key that no longer existed: %s",
			op.ID, rev, l), []history.Op{*op})
		return
	}
	if other, ok := e.x.olderContender(contest(key.Key), mine, rev); ok && key.Rev > 0 {
		e.Fail(verdict.OfOps(broken.TwoLeaders, op.ID), fmt.Sprintf("op %d proclaimed %q at revision %d as %s, while an older candidate existed: %s",
			op.ID, op.Request.Value, rev, mine, other), e.x.with(other, op))
	}
}

// deniedLeader returns the key of a candidate whose proclamation was refused, which is only right if that key is gone.
func deniedLeader(op *history.Op) string {
	if op.Result.Error == history.NotElected && op.Request.Leader != nil {
		return op.Request.Leader.Key
	}
	return ""
}

func (e *election) refused(op *history.Op, kv *history.KV) {
	if kv.Create == op.Request.Leader.Rev {
		why := fmt.Sprintf("op %d was told that it isn't elected, but its key %s of revision %d existed the whole time", op.ID, kv.Key, kv.Create)
		e.Fail(verdict.OfOps(broken.LeaderRefused, op.ID), why, []history.Op{*op})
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
			e.Fail(verdict.OfOps(broken.LeaderNotShown, op.ID), fmt.Sprintf("op %d was told at revision %d that %s has no leader, but there was %s",
				op.ID, rev, op.Request.Key, l), []history.Op{*op})
		}
		return
	}
	kv := &op.Result.KVs[0]
	if !strings.HasPrefix(kv.Key, op.Request.Key) {
		e.Fail(verdict.OfOps(broken.WrongElection, op.ID), fmt.Sprintf("op %d asked who leads %s and saw %s",
			op.ID, op.Request.Key, kv.Key), []history.Op{*op})
		return
	}
	shown := life{key: kv.Key, created: kv.Create}
	if l, there := e.x.at(kv.Key, rev); !there && l.created == kv.Create {
		e.Fail(verdict.OfOps(broken.LeaderGone, op.ID), fmt.Sprintf("op %d saw at revision %d a leader whose key no longer existed: %s",
			op.ID, rev, l), []history.Op{*op})
		return
	}
	if other, ok := e.x.olderContender(name, shown, rev); ok {
		e.Fail(verdict.OfOps(broken.WrongLeader, op.ID), fmt.Sprintf("op %d saw %s as the leader at revision %d, while an older candidate existed: %s",
			op.ID, shown, rev, other), []history.Op{*op})
	}
}
