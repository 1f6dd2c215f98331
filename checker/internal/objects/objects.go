package objects

import (
	"context"
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// objects are the kinds of object that other tools' histories are about, by the beginning of their names, each with the
// function that judges all operations on one of them.
var objects = map[string]func(ctx context.Context, f *check.Findings, name string, ops []*history.Op){
	"counter/":  judgeCounter,
	"queue/":    judgeQueue,
	"accounts/": judgeAccounts,
	"watch/":    judgeWatchLogs,
}

// Imported judges what imported histories record of objects that aren't keys with values: a counter is linearizable, a
// queue gives out what was put in, once, the accounts of a bank keep their total, and watchers see one order of writes.
func Imported(ctx context.Context, h *history.History, lim verdict.Limits) verdict.Result {
	f := check.NewFindings("objects", h, lim)
	byName := map[string][]*history.Op{}
	judged := 0
	for i := range h.Ops {
		if op := &h.Ops[i]; op.Request.Kind == history.Apply && op.Result.Outcome != history.Fail {
			byName[op.Request.Key] = append(byName[op.Request.Key], op)
			if op.Result.Outcome == history.OK {
				judged++
			}
		}
	}
	for _, name := range verdict.SortedKeys(byName) {
		prefix := name[:strings.IndexByte(name, '/')+1]
		if judge, known := objects[prefix]; known {
			judge(ctx, f, name, byName[name])
		} else {
			f.Doubt("unknown-object", "%s is of a kind that this check doesn't know", name)
		}
	}
	if judged == 0 && len(byName) > 0 {
		f.Doubt("never-read", "%s", verdict.Unanswered(len(byName), "object"))
	}
	return f.Done(judged, fmt.Sprintf("%s on %s", verdict.Count(judged, "operation"), verdict.Count(len(byName), "object")), "no counter, queue, bank or watch log")
}

// applied is what an operation does to its object: the function and its argument.
func applied(op *history.Op) (what, argument string) {
	what, argument, _ = strings.Cut(op.Request.Value, " ")
	return what, argument
}
