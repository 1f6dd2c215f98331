package gotest

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Tests compare answers as text. The functions here must write the same as those in etcd.go.tmpl.

// noAnswer stands for all errors but refusals.
const noAnswer = "no answer"

// refusals are the errors that the test calls "refused". If several of them apply to a request, releases differ in which they return.
var refusals = []string{"compacted", "future revision", "lease not found", "lease exists", "key not found"}

func describe(req *history.Request, res *history.Result) string {
	switch {
	case res.Outcome == history.Fail && res.Error == "", slices.Contains(refusals, res.Error):
		return "refused"
	case res.Outcome != history.OK:
		return noAnswer
	case req.Kind == history.Compact || req.Kind == history.Grant || req.Kind == history.Revoke:
		return "ok"
	}
	return fmt.Sprintf("revision %d: %s", res.Header.Revision, describeStep(req, res))
}

func describeStep(req *history.Request, res *history.Result) string {
	switch req.Kind {
	case history.Put, history.Append:
		return "put" + describePairs(" replacing", res.Prev)
	case history.Delete:
		return fmt.Sprint("deleted ", res.Deleted, describePairs("", res.Prev))
	case history.CAS:
		return describeStep(asTxn(req, res))
	case history.Txn:
		var steps []string
		for i, step := range model.Side(req, res.Succeeded) {
			steps = append(steps, describeStep(&step, model.Answer(res, i)))
		}
		return fmt.Sprintf("%t {%s}", res.Succeeded, strings.Join(steps, "; "))
	}
	text := fmt.Sprint("found ", max(res.Count, int64(len(res.KVs))), describePairs("", res.KVs)) // the history has no count for a get
	if res.More {
		text += " and more"
	}
	return text
}

func describePairs(intro string, kvs []history.KV) (text string) {
	for _, kv := range kvs {
		text += fmt.Sprintf("%s (%q %q create=%d mod=%d version=%d lease=%d)", intro, kv.Key, kv.Value, kv.Create, kv.Mod, kv.Version, kv.Lease)
	}
	return text
}

func describeEvent(e history.Event) string {
	text := "put" + describePairs("", []history.KV{e.KV})
	if e.Delete {
		text = fmt.Sprintf("delete %q at revision %d", e.KV.Key, e.KV.Mod)
	}
	if e.Prev != nil {
		text += describePairs(" replacing", []history.KV{*e.Prev})
	}
	return text
}

// ambiguous reports whether a correct store may also answer otherwise. Pairs may be equal in the order of a range, and some releases leave out
// the lease with the value.
func ambiguous(req *history.Request, res *history.Result) bool {
	for step, answer := range model.Done(req, res) {
		by, _ := step.Option().Order()
		if by != "" && by != "key" && answer.Count > 1 || step.KeysOnly && slices.ContainsFunc(answer.KVs, func(kv history.KV) bool { return kv.Lease != 0 }) {
			return true
		}
	}
	return false
}
