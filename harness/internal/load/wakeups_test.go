package load

import (
	"context"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/alarm"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/workloads"
)

func TestLeadShrinksWithThePeakRate(t *testing.T) {
	for want, loads := range map[time.Duration][]plans.Load{
		maxLead:               {{Rate: 100}},
		10 * time.Microsecond: {{Rate: 2000}, {Rate: 3000}},
		time.Microsecond:      {{Rate: 100, Stages: []workloads.Stage{{Rate: 50_000}, {Rate: 10}}}},
	} {
		if got := wakeupLead(loads); got != want {
			t.Errorf("got %v, want %v", got, want)
		}
	}
}

func TestOnlyTheEndOfTheLoadCutsAWaitShort(t *testing.T) {
	k := &Workloads{Run: &live.Run{Rec: history.NewRecorder(history.Meta{})}, alarm: alarm.Open(), lead: 2 * time.Millisecond}
	defer k.alarm.Close()
	for _, wait := range []time.Duration{k.lead / 2, 2 * k.lead} {
		due := k.Rec.Now() + wait
		k.waitUntil(t.Context(), due)
		if early := due - k.Rec.Now(); early > 0 {
			t.Errorf("a wait of %v ended %v early", wait, early)
		}
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	k.waitUntil(ended, 24*time.Hour)
}
