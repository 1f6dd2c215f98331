package summary

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/moments"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// RetriesLine counts the requests that were sent again after a redirect, a rejection, a refused connection, or an unknown outcome.
type RetriesLine struct {
	Operations int64  `json:"operations"`       // of the load, with more than one attempt
	Attempts   int64  `json:"extra_attempts"`   // of those, without their last ones
	Reason     string `json:"reason,omitempty"` // the most common one
	Unmeasured int64  `json:"unmeasured"`       // requests of the preload and of the final reads
	// Writes are those among Operations that were retried although they may have taken effect.
	Writes RetriedWrites `json:"unknown_writes,omitzero"`

	refused *errorCount // see Refusals; nil = there were none
}

// RetriedWrites counts the writes that were retried after an unknown outcome, which needs the promise exactly-once.
type RetriedWrites struct {
	Retried   int64 `json:"retried"`
	Succeeded int64 `json:"succeeded"`
	// Of those that succeeded, Elsewhere did so at another member, and AcrossFaults while or after a fault was active.
	Elsewhere    int64 `json:"at_another_member"`
	AcrossFaults int64 `json:"across_faults"`
}

func (w *RetriedWrites) add(op *history.Op, faults *moments.Index[history.Fault]) {
	first := op.Result.FirstUnknown()
	if first == nil {
		return
	}
	w.Retried++
	if op.Result.Outcome != history.OK {
		return
	}
	w.Succeeded++
	if first.Node != op.Answerer() {
		w.Elsewhere++
	}
	for f := range faults.Between(op.Call, op.Return) {
		if f.TookEffect && verdict.Active(f, op.Call, op.Return) {
			w.AcrossFaults++
			break
		}
	}
}

func (w RetriedWrites) parts() []string {
	if w.Retried == 0 {
		return nil
	}
	return []string{
		"writes retried after an unknown outcome: " + claims.Thousands(w.Retried),
		fmt.Sprintf("%s of them succeeded, %s at another member, %s across a fault",
			claims.Thousands(w.Succeeded), claims.Thousands(w.Elsewhere), claims.Thousands(w.AcrossFaults)),
	}
}

// retryTally counts the retries of the load.
type retryTally struct {
	operations, attempts int64
	reasons              map[string]int64
	refused              errorTally
	writes               RetriedWrites
}

func (t *retryTally) add(op *history.Op, faults *moments.Index[history.Fault]) {
	const maxReasons = 1000
	if op.Result.Said == nil || len(op.Result.Said.Earlier) == 0 {
		return
	}
	if t.reasons == nil {
		t.reasons, t.refused = map[string]int64{}, errorTally{}
	}
	t.operations++
	t.writes.add(op, faults)
	t.addRefusals(op)
	for _, attempt := range op.Result.Said.Earlier {
		t.attempts++
		if len(t.reasons) < maxReasons || t.reasons[attempt.Error] > 0 {
			t.reasons[attempt.Error]++
		}
	}
}

const refusedAndRetried = "no connection, then retried"

func (t *retryTally) addRefusals(op *history.Op) {
	for _, node := range latency.Refusers(op) {
		refusal := history.Result{Outcome: history.Fail, Error: refusedAndRetried}
		t.refused.add(&history.Op{Node: node, Call: op.Call, Return: op.Call, Result: refusal})
	}
}

func (t *retryTally) line(m *history.Meta) RetriesLine {
	reason := verdict.ClipLine(strings.TrimPrefix(mostCommon(t.reasons), history.Unsent), 60)
	return RetriesLine{
		Operations: t.operations, Attempts: t.attempts, Reason: reason, Unmeasured: m.UnmeasuredRetries, Writes: t.writes,
		refused: t.refused[refusedAndRetried],
	}
}

func (r RetriesLine) parts() (parts []string) {
	if r.Operations > 0 {
		parts = append(parts, fmt.Sprintf("%s of the load's operations redirected or retried", claims.Thousands(r.Operations)),
			"extra attempts: "+claims.Thousands(r.Attempts), "mostly after: "+r.Reason)
	}
	parts = append(parts, r.Writes.parts()...)
	if r.Unmeasured > 0 {
		parts = append(parts, claims.Thousands(r.Unmeasured)+" in the preload and the final reads")
	}
	return parts
}

// Refusals returns the connections that members refused before a client tried again. They are errors of those members, but not of the
// operations. It returns false if there were none.
func Refusals(s *Summary) (ErrorLine, bool) {
	if s.retries.refused == nil {
		return ErrorLine{}, false
	}
	return s.errorLine(s.retries.refused), true
}
