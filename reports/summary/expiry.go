package summary

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// expiryTally measures how long after the end of its time to live the key of a lease is removed, if it is never renewed.
type expiryTally struct {
	late           *latency.Histogram
	until          time.Duration            // later ends are left out, because the run may not see their keys go
	leases         map[int64]time.Duration  // when each ends, until it has a key
	keys           map[string]time.Duration // the same, until a watch shows the key's removal
	asked, granted int64                    // the TTLs of a lease that got another one than it asked for, in seconds
}

// newExpiryTally returns nil for workloads that may renew or revoke their leases.
func newExpiryTally(m *history.Meta) *expiryTally {
	if !m.HasTrait(traits.ExpiringLeases) {
		return nil
	}
	return &expiryTally{late: latency.NewHistogram(), until: m.LoadEnd - time.Second, leases: map[int64]time.Duration{}, keys: map[string]time.Duration{}}
}

func (t *expiryTally) add(p *history.Piece) {
	if t == nil {
		return
	}
	for _, op := range p.Ops {
		if op.Request.Kind == history.Grant && op.Result.Outcome == history.OK {
			t.leases[op.Result.Lease] = op.Return + time.Duration(op.Result.TTL)*time.Second
			if op.Result.TTL != op.Request.TTL {
				t.asked, t.granted = op.Request.TTL, op.Result.TTL
			}
		} else if end, ok := t.leases[op.Request.Lease]; ok {
			if delete(t.leases, op.Request.Lease); op.Result.Outcome == history.OK && end < t.until {
				t.keys[op.Request.Key] = end
			}
		}
	}
	for _, response := range p.Responses {
		for _, event := range response.Events {
			if end, ok := t.keys[event.KV.Key]; ok && event.Delete {
				t.late.Record(max(0, response.At-end))
				delete(t.keys, event.KV.Key)
			}
		}
	}
}

// finish counts the keys that are overdue at the end of the load with the time until then. It returns what the figures don't show.
func (t *expiryTally) finish(loadEnd time.Duration) (remarks []string) {
	if t == nil {
		return nil
	}
	for _, end := range t.keys {
		t.late.RecordUnanswered(loadEnd-end, 1)
	}
	clear(t.keys)
	if t.asked != t.granted {
		remarks = append(remarks, fmt.Sprintf("the store granted a TTL of %d s instead of %d s", t.granted, t.asked))
	}
	if t.late.Count() == 0 {
		remarks = append(remarks, "the load was too short to measure how leases expire")
	}
	return remarks
}
