package lists

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// keptPuts is how many of each member's last puts are kept. The very last ones may not have returned when a backup begins.
const keptPuts = 64

// acknowledged has the last puts of one member.
type acknowledged struct {
	puts  [keptPuts]*history.Op
	count int
}

func (l *lists) notePut(op *history.Op) {
	a := l.acknowledged[op.Answerer()]
	if a == nil {
		a = &acknowledged{}
		l.acknowledged[op.Answerer()] = a
	}
	a.puts[a.count%keptPuts] = op
	a.count++
}

// judgeBackup checks that a backup can be read, and has the puts that its member had acknowledged. It may lack those of other members,
// because a member takes it without asking them. A store that hasn't promised this may have another format.
func (l *lists) judgeBackup(op *history.Op) {
	backup, examined := op.Backup()
	damaging := func(f history.Fault) bool { return f.Start <= op.Return && f.MayDamage(op.Answerer()) }
	if !examined || !l.History.Meta.Promises(history.Backups) || slices.ContainsFunc(l.History.Faults, damaging) {
		return
	}
	if l.backups++; backup.Damage != "" {
		l.Fail(verdict.OfOps(broken.DamagedBackup, op.ID), fmt.Sprintf("op %d got a backup from %s that can't be restored: %s", op.ID, op.Answerer(), backup.Damage), []history.Op{*op})
		return
	}
	if l.acknowledged[op.Answerer()] == nil {
		return
	}
	for _, put := range l.acknowledged[op.Answerer()].puts {
		missing := put != nil && put.Return < op.Call && put.Result.Header.Revision > backup.Revision
		if missing && !l.during(put.Call, op.Return, history.Kills, history.Replaces, history.ResetsTerms) { // a new process may still be catching up
			why := fmt.Sprintf("op %d got a backup of revision %d from %s, which had already acknowledged op %d with revision %d",
				op.ID, backup.Revision, op.Answerer(), put.ID, put.Result.Header.Revision)
			l.Fail(verdict.OfOps(broken.StaleBackup, op.ID, put.ID), why, []history.Op{*put, *op})
			return
		}
	}
}
