package client

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// BlameRetry renames a counterexample in which a list holds the element of a retried append twice, and reports whether it has. The read and
// the append then prove the violation by themselves. ops are all operations on its key.
func BlameRetry(c *verdict.Counterexample, ops []history.Op) bool {
	for _, read := range c.Ops {
		element := repeatedElement(&read)
		i := slices.IndexFunc(ops, func(op history.Op) bool {
			isAppend := op.Request.Kind == history.Append && op.Request.Key == read.Request.Key
			return isAppend && op.Request.Value == element+" " && op.Result.FirstUnknown() != nil
		})
		if element == "" || i < 0 {
			continue
		}
		write := ops[i]
		found := verdict.OfOps(broken.RetryAppliedTwice, read.ID, write.ID)
		found.Check, found.Keys, found.Node = c.Finding.Check, []string{read.Request.Key}, read.Answerer()
		found.From, found.At = min(write.Call, read.Call), read.Return
		why := fmt.Sprintf("%s: a retried write was applied twice: %s appended %s to %s, and %s read a list that has it more than once",
			found.Kind, write.Name(), element, write.Request.Key, read.Name())
		*c = verdict.Counterexample{
			Name: found.Kind, Kind: found.Kind, Finding: found, Why: why, Of: c.Of,
			Ops: verdict.InOrder([]history.Op{write, read}), Notes: []string{retryNote(&write)},
		}
		return true
	}
	return false
}

// repeatedElement returns the first element that a read has found twice in a list, or "".
func repeatedElement(op *history.Op) string {
	if op.Request.Kind != history.Get || len(op.Result.KVs) != 1 {
		return ""
	}
	held := map[string]bool{}
	for element := range strings.FieldsSeq(op.Result.KVs[0].Value) {
		if held[element] {
			return element
		}
		held[element] = true
	}
	return ""
}

// retryNote says how a write was retried after an unknown outcome.
func retryNote(op *history.Op) string {
	first := op.Result.FirstUnknown()
	return fmt.Sprintf("op %d was sent %d times with the same client and sequence number, because its outcome at %s was unknown (%q)",
		op.ID, len(op.Result.Said.Earlier)+1, first.Node, first.Error)
}
