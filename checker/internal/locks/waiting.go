package locks

import (
	"cmp"
	"fmt"
	"slices"
	"sort"
	"time"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/linearizable/certificate"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// noticeWithin is how long a member may take to tell a waiting client that its place in line is gone.
const noticeWithin = time.Second

// keptWaiting reports requests for a lock or an election that went on waiting after their keys were deleted. Such a client has left the
// line without knowing it, and won't take over when the holder fails.
//
// A slow machine or a fault must not look like this. So the client's own member must have shown the deletion, and must have answered
// another request that was sent noticeWithin later, while an older contender was still there and no fault was active.
func keptWaiting(f *check.Findings, x *contests, w *check.Window, kind history.Kind) {
	var answers map[history.NodeID]*answerLog
	for _, op := range w.Due {
		if op.Request.Kind != kind || op.Return-op.Call <= noticeWithin {
			continue
		}
		if answers == nil {
			answers = answerLogs(x.ops)
		}
		lives := lives(x.c, check.ContenderKey(&op.Request))
		// A session that asks again gets the same key. Only the end of the key's last life can be the end of the session.
		if len(lives) == 0 || lives[len(lives)-1].deleted == 0 {
			continue
		}
		mine := lives[len(lives)-1]
		shown := answers[op.Answerer()].firstAt(mine.deleted)
		if shown == nil || shown.Return < op.Call || mine.deleted <= x.c.Floor {
			continue
		}
		later := answers[op.Answerer()].firstSentAfter(shown.Return + noticeWithin)
		if later == nil || later.Return >= op.Return || faultBetween(f.History, shown.Return, later.Return) {
			continue
		}
		if older, ok := x.olderContender(op.Request.Key+"/", mine, max(later.Result.Header.Revision, mine.deleted)); ok {
			why := fmt.Sprintf("op %d waited for %s for another %s after its key had been deleted at revision %d, behind %s",
				op.ID, op.Request.Key, certificate.Ago(op.Return-shown.Return), mine.deleted, older)
			f.Fail(verdict.OfOps(broken.KeptWaiting, op.ID), why, []history.Op{*op, *shown, *later})
		}
	}
}

// answerLog is the answers of one member that have a revision, in order of return.
type answerLog struct {
	ops     []*history.Op
	highest []int64 // the highest revision up to each
}

func answerLogs(ops []*history.Op) map[history.NodeID]*answerLog {
	logs := map[history.NodeID]*answerLog{}
	for _, op := range ops {
		if logs[op.Answerer()] == nil {
			logs[op.Answerer()] = &answerLog{}
		}
		if op.Result.Outcome == history.OK && op.Result.Header.Revision > 0 {
			logs[op.Answerer()].ops = append(logs[op.Answerer()].ops, op)
		}
	}
	for _, l := range logs {
		slices.SortStableFunc(l.ops, func(a, b *history.Op) int { return cmp.Compare(a.Return, b.Return) })
		highest := int64(0)
		for _, op := range l.ops {
			highest = max(highest, op.Result.Header.Revision)
			l.highest = append(l.highest, highest)
		}
	}
	return logs
}

// firstAt returns the first answer at a revision or a later one; nil if there is none.
func (l *answerLog) firstAt(revision int64) *history.Op {
	if at, _ := slices.BinarySearch(l.highest, revision); at < len(l.ops) {
		return l.ops[at]
	}
	return nil
}

// firstSentAfter returns the first answer to a request that was sent at a time or later; nil if there is none.
func (l *answerLog) firstSentAfter(t time.Duration) *history.Op {
	for _, op := range l.ops[sort.Search(len(l.ops), func(i int) bool { return l.ops[i].Return >= t }):] {
		if op.Call >= t {
			return op
		}
	}
	return nil
}

// faultBetween reports whether a fault was active at some moment between two times.
func faultBetween(h *history.History, from, to time.Duration) bool {
	return slices.ContainsFunc(h.Faults, func(f history.Fault) bool { return f.Start <= to && verdict.FaultEnd(f) >= from })
}
