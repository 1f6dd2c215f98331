package checker

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/internal/client"
	"github.com/whitewater-kv/whitewater/history"
)

// keyOps collects the operations on a key that its counterexamples are judged by once more, without the rules of the target file. If there are
// too many, it keeps those that could make a difference: the proofs, and the latest writes whose outcome a rule has decided.
type keyOps struct {
	ops     []history.Op
	proof   map[int]bool
	until   time.Duration // of the last finding
	crowded bool
	// duplicate sees all operations, because the read that shows one may come after the findings.
	duplicate client.Duplicate
}

// maxKeyOps limits the operations that are kept of one key.
const maxKeyOps = 1 << 14

// explain adds a counterexample, before the first operation.
func (k *keyOps) explain(c *Counterexample) {
	k.until = max(k.until, c.Finding.At)
	for _, op := range c.Ops {
		k.proof[op.ID] = true
	}
}

// add takes the next operation on the key.
func (k *keyOps) add(op *history.Op) {
	k.duplicate.Add(op)
	if op.Call > k.until || k.crowded && !k.matters(op) {
		return
	}
	k.ops = append(k.ops, *op)
	if len(k.ops) < maxKeyOps+len(k.proof) {
		return
	}
	k.crowded = true
	k.ops = slices.DeleteFunc(k.ops, func(op history.Op) bool { return !k.matters(&op) })
	if excess := len(k.ops) - maxKeyOps/2; excess > 0 {
		oldProof := slices.DeleteFunc(k.ops[:excess], func(op history.Op) bool { return !k.proof[op.ID] })
		k.ops = append(oldProof, k.ops[excess:]...)
	}
}

func (k *keyOps) matters(op *history.Op) bool {
	said := op.Result.Said
	ruled := said != nil && (said.Rule != "" || len(said.Earlier) > 0)
	return k.proof[op.ID] || ruled && !op.Request.ReadOnly()
}
