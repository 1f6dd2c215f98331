package lists

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/findings/excuse"
	"github.com/whitewater-kv/whitewater/internal/model"
)

type lists struct {
	*check.Findings
	members *history.Op // the last list of members that had to be current
	alarm   *history.Op // the last list with the alarm that refuses writes
	count   int

	acknowledged map[history.NodeID]*acknowledged
	backups      int // that were judged
	effects      effects
}

// Lists starts the check "lists".
func Lists(w *check.Window) check.Follower {
	return &lists{Findings: w.Findings("lists"), acknowledged: map[history.NodeID]*acknowledged{}}
}

func (l *lists) Step(_ context.Context, w *check.Window) {
	for _, op := range w.Due {
		l.noteEffects(op)
		switch r := &op.Request; {
		case r.Kind == history.Call:
		case op.Result.Error == history.OutOfSpace:
			l.judgeRefusal(op)
		case op.Result.Outcome != history.OK:
		case r.Kind == history.Put:
			l.judgeWrite(op)
			l.notePut(op)
		case r.Kind == history.Inspect && r.Value == "backup":
			l.judgeBackup(op)
		case r.Kind == history.Inspect && r.Value == "members":
			l.judgeMembers(op)
		case r.Kind == history.Inspect && r.Value == "alarms":
			l.judgeAlarms(op)
		case r.Kind == history.Inspect && r.Value == "health":
			l.judgeHealth(op)
		}
	}
}

func (l *lists) Result(context.Context, *check.Window) verdict.Result {
	l.judgeChanges()
	l.judgeEffects(verdict.Forever)
	var passed []string
	if l.count > 0 {
		passed = append(passed, verdict.Count(l.count, "list")+" of members and alarms, all consistent with the faults")
	}
	if l.backups > 0 {
		passed = append(passed, verdict.Count(l.backups, "complete backup"))
	}
	if l.effects.compared > 0 {
		passed = append(passed, verdict.Count(l.effects.compared, "comparison")+" of the whole state found only changes that requests had asked for")
	}
	return l.Done(l.count+l.backups+l.effects.compared, strings.Join(passed, "; "), "no member list or alarm list was requested")
}

// judgeChanges reports the wrong answers that faults got to their changes of the members.
func (l *lists) judgeChanges() {
	for _, f := range l.History.Faults {
		if f.Failed(history.GotWrongChange) && f.Does(history.Removes) {
			found := verdict.OfMember(broken.WrongChange, "", f.End).Since(f.Start)
			l.Fail(found, f.WrongAnswer(), nil).Show(check.LinesTable("the last response", strings.Split(f.Error, "\n")))
		}
	}
}

// judgeMembers checks that only faults change the members. A serializable list may be from before any change, so it is only judged until the
// first one.
func (l *lists) judgeMembers(op *history.Op) {
	changed := l.during(0, op.Return, history.Removes, history.Replaces, history.ResetsTerms)
	if changed && op.Request.Serializable || l.during(op.Call, op.Return, history.Removes, history.Replaces, history.ResetsTerms) {
		return
	}
	l.count++
	before := l.members
	l.members = op
	if own := op.Result.Header.Member; own != 0 && !changed && !slices.Contains(op.Result.Keys, history.IDs([]uint64{own})[0]) {
		l.Fail(verdict.OfOps(broken.WrongMembers, op.ID), fmt.Sprintf("op %d got a member list that omits the responding member", op.ID), []history.Op{*op})
		return
	}
	if before == nil || slices.Equal(before.Result.Keys, op.Result.Keys) ||
		l.during(before.Call, max(before.Return, op.Return), history.Removes, history.Replaces, history.ResetsTerms) {
		return
	}
	why := fmt.Sprintf("op %d saw the members %s, and op %d had seen %s, although no fault changed them",
		op.ID, strings.Join(op.Result.Keys, " "), before.ID, strings.Join(before.Result.Keys, " "))
	l.Fail(verdict.OfOps(broken.WrongMembers, op.ID, before.ID).Unless(changed, excuse.LocalMembers), why, []history.Op{*before, *op})
}

// judgeAlarms checks that the alarm is listed while a fault keeps the store full.
func (l *lists) judgeAlarms(op *history.Op) {
	if l.count++; slices.Contains(op.Result.Keys, history.NoSpace) {
		l.alarm = op
		return
	}
	for _, f := range l.History.Faults {
		if f.Does(history.Fills) && f.TookEffect && f.Error == "" && 0 < f.Active && f.Active < op.Call && op.Return < f.Heal && !l.overlapped(&f) {
			why := fmt.Sprintf("op %d saw no alarm, although the members had raised one at %s", op.ID, l.History.When(f.Active))
			l.Fail(verdict.OfOps(broken.AlarmMissing, op.ID), why, []history.Op{*op})
		}
	}
}

// overlapped reports whether another fault or a command may have cleared the alarm of a fault.
func (l *lists) overlapped(f *history.Fault) bool {
	return slices.ContainsFunc(l.History.Faults, func(other history.Fault) bool {
		return other.ID != f.ID && other.Does(history.Fills, history.Writes, history.ResetsTerms) && mayBeActive(&other, f.Start, f.Heal)
	})
}

// judgeWrite checks that a store which has listed the alarm refuses writes, until a fault is healed and clears it.
func (l *lists) judgeWrite(op *history.Op) {
	alarm := l.alarm
	if alarm == nil || op.Call <= alarm.Return {
		return
	}
	if l.alarm = nil; !l.cleared(alarm, op) {
		why := fmt.Sprintf("op %d saw the alarm %s, but op %d could write afterwards", alarm.ID, history.NoSpace, op.ID)
		l.Fail(verdict.OfOps(broken.AlarmWithoutEffect, alarm.ID, op.ID), why, []history.Op{*alarm, *op})
	}
}

// judgeRefusal checks that a full store only refuses what needs space. Without reads, deletions, and compactions, nobody could make room.
func (l *lists) judgeRefusal(op *history.Op) {
	if m := &l.History.Meta; !m.Promises(history.CleanupWhenFull) || m.Client != "" { // a client program may write in order to read, or mean a full disk
		return
	}
	for r := range model.Requests(&op.Request) {
		if !slices.Contains([]history.Kind{history.Get, history.Range, history.Delete, history.Txn, history.Compact, history.Revoke}, r.Kind) {
			return
		}
	}
	found := verdict.OfOps(broken.RefusedCleanup, op.ID).Unless(op.Request.Kind == history.Txn, excuse.FullTransactions)
	l.Fail(found, fmt.Sprintf("op %d was rejected for lack of space, although it only reads or removes data", op.ID), []history.Op{*op})
}

// judgeHealth checks that a member which has listed the alarm doesn't call itself healthy. Other members may not know of the alarm yet, and
// etcd's gRPC proxy answers probes itself.
func (l *lists) judgeHealth(op *history.Op) {
	alarm := l.alarm
	if alarm == nil || op.Call <= alarm.Return || op.Answerer() != alarm.Answerer() || l.History.Meta.Front != "" {
		return
	}
	if slices.Contains(op.Result.Keys, history.Healthy) && !l.cleared(alarm, op) {
		why := fmt.Sprintf("op %d saw the alarm %s, but op %d was then told that the member is healthy", alarm.ID, history.NoSpace, op.ID)
		l.Fail(verdict.OfOps(broken.HealthyDespiteAlarm, alarm.ID, op.ID), why, []history.Op{*alarm, *op})
	}
}

// cleared reports whether an alarm that one operation was shown may have been cleared before another one returned.
func (l *lists) cleared(alarm, op *history.Op) bool {
	return slices.ContainsFunc(l.History.Faults, func(f history.Fault) bool {
		healing := f.Does(history.Fills) && f.Heal > 0 && f.Heal <= op.Return
		return (healing || f.Does(history.Writes, history.ResetsTerms)) && mayBeActive(&f, alarm.Call, op.Return)
	})
}

// during reports whether a fault with one of some effects, or a command of the user's, may have been active between two moments.
func (l *lists) during(from, to time.Duration, effects ...history.Effect) bool {
	return slices.ContainsFunc(l.History.Faults, func(f history.Fault) bool {
		return (f.MayDo(effects...) || f.Does(history.Writes)) && mayBeActive(&f, from, to)
	})
}

// mayBeActive reports whether a fault may have had an effect between two moments. A request of one that failed may be carried out at any later time.
func mayBeActive(f *history.Fault, from, to time.Duration) bool {
	return verdict.Active(f, from, to) || f.Start <= to && f.Error != ""
}
