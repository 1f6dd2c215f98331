package client

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
)

// Duplicate looks for a retried append whose element is in its list twice. The zero value is ready to use.
type Duplicate struct {
	retried     map[string]history.Op // by element
	element     string                // "" = no duplicate was found
	write, read history.Op
}

// Add takes the next operation on one key, in the order of their calls.
func (d *Duplicate) Add(op *history.Op) {
	if d.element != "" {
		return
	}
	if op.Request.Kind == history.Append && op.Result.FirstUnknown() != nil {
		if d.retried == nil {
			d.retried = map[string]history.Op{}
		}
		d.retried[strings.TrimSpace(op.Request.Value)] = *op
	}
	if len(d.retried) == 0 {
		return
	}
	element := repeatedElement(op)
	if write, found := d.retried[element]; found && element != "" {
		d.element, d.write, d.read = element, write, *op
	}
}

// Blame replaces a counterexample about the key that the duplicate may have caused, and reports whether it has. The append and the read prove
// the violation by themselves.
func (d *Duplicate) Blame(c *verdict.Counterexample) bool {
	if d.element == "" || c.Finding.At < d.write.Call {
		return false
	}
	found := verdict.OfOps(broken.RetryAppliedTwice, d.read.ID, d.write.ID)
	found.Check, found.Keys = c.Finding.Check, []string{d.read.Request.Key}
	ops := []history.Op{d.write, d.read}
	found.Complete(ops)
	why := fmt.Sprintf("%s: a retried write was applied twice: %s appended %s to %s, and %s read a list that has it more than once",
		found.Kind, d.write.Name(), d.element, d.write.Request.Key, d.read.Name())
	*c = verdict.Counterexample{Name: found.Kind, Kind: found.Kind, Finding: found, Why: why, Of: c.Of, Ops: ops, Notes: []string{retryNote(&d.write)}}
	return true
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
