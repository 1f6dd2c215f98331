package summary

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// RetriesLine counts the requests that were sent again after a redirect, a rejection, or a refused connection.
type RetriesLine struct {
	Operations int64  `json:"operations"`       // of the load, with more than one attempt
	Attempts   int64  `json:"extra_attempts"`   // of those, without their last ones
	Reason     string `json:"reason,omitempty"` // the most common one
	Unmeasured int64  `json:"unmeasured"`       // requests of the preload and of the final reads

	refused *errorCount // see Refusals; nil = there were none
}

// retryTally counts the retries of the load.
type retryTally struct {
	operations, attempts int64
	reasons              map[string]int64
	refused              errorTally
}

func (t *retryTally) add(op *history.Op) {
	const maxReasons = 1000
	if op.Result.Said == nil || len(op.Result.Said.Earlier) == 0 {
		return
	}
	if t.reasons == nil {
		t.reasons, t.refused = map[string]int64{}, errorTally{}
	}
	t.operations++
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
	reason := Clip(strings.TrimPrefix(mostCommon(t.reasons), history.Unsent), 60)
	return RetriesLine{
		Operations: t.operations, Attempts: t.attempts, Reason: reason, Unmeasured: m.UnmeasuredRetries, refused: t.refused[refusedAndRetried],
	}
}

func (r RetriesLine) parts() (parts []string) {
	if r.Operations > 0 {
		parts = append(parts, fmt.Sprintf("%s of the load's operations redirected or retried", claims.Thousands(r.Operations)),
			"extra attempts: "+claims.Thousands(r.Attempts), "mostly after: "+r.Reason)
	}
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
