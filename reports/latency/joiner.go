package latency

import (
	"regexp"

	"github.com/whitewater-kv/whitewater/history"
)

// Joiner puts together operations that took several requests, such as a transaction with its reads and its lost
// attempts. The zero value is ready.
type Joiner struct {
	begun map[history.Process]*history.Op
}

// Join takes the requests of each process in order. It returns nil for a step, and for any other request the whole
// operation, from the sending of its first step. That is named after its last request, unless it grants a lease. A transaction that
// only asks for one page of keys counts as a range, so that a benchmark's reads and writes get separate rows. Join also returns nil for a
// request that was withdrawn, and it turns a lost swap into a conflict.
func (j *Joiner) Join(op *history.Op) *history.Op {
	first := j.begun[op.Process]
	switch {
	case op.Result.Error == history.Withdrawn:
		return nil
	case IsLostSwap(op):
		conflict := *op
		conflict.Result = history.Result{Outcome: history.OK, By: op.Result.By}
		return &conflict
	case op.IsStep():
		if j.begun == nil {
			j.begun = map[history.Process]*history.Op{}
		}
		if first == nil {
			j.begun[op.Process] = op
		}
		return nil
	case first == nil && isPage(&op.Request):
		read := *op
		read.Request.Kind = history.Range
		return &read
	case first == nil:
		return op
	}
	delete(j.begun, op.Process)
	whole := *op
	if whole.Call = first.Call; first.Request.Kind == history.Grant {
		whole.Request, whole.Result.Lease, whole.Result.TTL = first.Request, first.Result.Lease, first.Result.TTL
	}
	return &whole
}

func isPage(r *history.Request) bool {
	single := r.Kind == history.Txn && len(r.If) == 0 && len(r.Then) == 1
	return single && r.Then[0].Kind == history.Range && r.Then[0].Limit > 0
}

// IsLostSwap reports whether another tool has recorded a compare-and-swap as failed, and has named no error but a mismatch of versions.
// Such a swap has lost a conflict. Checks conclude nothing from it, because the key may have had the expected value.
func IsLostSwap(op *history.Op) bool {
	if op.Result.Outcome != history.Fail || op.Request.Kind != history.CAS && len(op.Request.If) == 0 {
		return false
	}
	return op.Result.Error == history.NotSwapped || versionMismatch.MatchString(op.Result.Error)
}

// versionMismatch matches the errors of Jepsen's clients for Aerospike and ZooKeeper.
var versionMismatch = regexp.MustCompile(`(?i)^\[?:?(generation[-_ ]mismatch|bad[-_ ]version)\b`)
