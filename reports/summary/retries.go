package summary

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// RetriesLine counts the requests that were sent again after a redirect, a rejection, or a refused connection.
type RetriesLine struct {
	Operations int64  `json:"operations"`       // of the load, with more than one attempt
	Attempts   int64  `json:"extra_attempts"`   // of those, without their last ones
	Reason     string `json:"reason,omitempty"` // the most common one
	Unmeasured int64  `json:"unmeasured"`       // requests of the preload and of the final reads
}

// retryTally counts the retries of the load.
type retryTally struct {
	operations, attempts int64
	reasons              map[string]int64
}

func (t *retryTally) add(op *history.Op) {
	const maxReasons = 1000
	if op.Result.Said == nil || len(op.Result.Said.Earlier) == 0 {
		return
	}
	if t.reasons == nil {
		t.reasons = map[string]int64{}
	}
	t.operations++
	for _, attempt := range op.Result.Said.Earlier {
		t.attempts++
		if len(t.reasons) < maxReasons || t.reasons[attempt.Error] > 0 {
			t.reasons[attempt.Error]++
		}
	}
}

func (t *retryTally) line(m *history.Meta) RetriesLine {
	reason := Clip(strings.TrimPrefix(mostCommon(t.reasons), history.Unsent), 60)
	return RetriesLine{Operations: t.operations, Attempts: t.attempts, Reason: reason, Unmeasured: m.UnmeasuredRetries}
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
