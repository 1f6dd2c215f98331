package throttle

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

func TestAnAbortedSwapIsNotAServedWrite(t *testing.T) {
	var now time.Duration
	l := New(Config{Tempo: time.Second, Now: func() time.Duration { return now }})
	swap := func(latency time.Duration, result history.Result) {
		ticket := l.Begin(&history.Request{Kind: history.CAS})
		now += latency
		l.End(ticket, &result)
	}
	l.writes.floodedUntil = time.Minute
	swap(time.Second, history.Result{Outcome: history.OK, Aborted: true})
	if got := l.writes.floodedUntil; got != time.Minute {
		t.Errorf("the flood ends at %v, want 1m", got)
	}
	swap(9*time.Second, history.Result{Outcome: history.OK, Succeeded: true})
	if got := l.SlowestRecovery(); got != 10*time.Second {
		t.Errorf("writes resumed after %v, want 10s", got)
	}
}
