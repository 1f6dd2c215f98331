package harness

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Clients wait for each other, and their leases would outlast the timeout of those that are still waiting when the load ends.
func TestTheEndOfALoadCausesNoErrors(t *testing.T) {
	loads := map[string]func(*scenarios.Load){
		"locks":        func(l *scenarios.Load) { l.Workloads = []string{"lock"} },
		"a locked set": func(l *scenarios.Load) { l.Workloads = []string{"lock-etcd-set"} },
		"elections":    func(l *scenarios.Load) { l.Workloads = []string{"election"} },
		"candidates that await the next leader": func(l *scenarios.Load) {
			l.Workloads, l.Mix, l.Clients.N = []string{"election"}, map[string]int{"observe": 1}, 2
		},
		"an open loop": func(l *scenarios.Load) {
			l.Workloads, l.Mix, l.Clients.N = []string{"mixed"}, map[string]int{"register": 1, "lock": 1, "election": 1}, 12
		},
	}
	for name, choose := range loads {
		for _, ending := range []string{"duration", "total", "interrupt"} {
			t.Run(name+"/"+ending, func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { endLoad(t, choose, ending) })
			})
		}
	}
}

func endLoad(t *testing.T, choose func(*scenarios.Load), ending string) {
	s := small("", 1)
	s.Faults.Random = nil
	l := &s.Load
	l.Warmup, l.Duration, l.TTL, l.Hold = 0, time.Minute, 30*time.Second, 100*time.Millisecond
	l.Clients.N, l.Clients.PerNode = 6, false
	choose(l)
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	switch ending {
	case "duration":
		l.Duration = 2 * time.Second
	case "total":
		l.Total = 101
	case "interrupt":
		time.AfterFunc(5*time.Second, interrupt)
	}
	r, err := Run(ctx, Config{Scenario: s, Driver: slowDriver(20 * time.Millisecond), Store: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	sum, err := r.Summarise(t.Context(), s, reports.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if len(sum.Errors) > 0 || sum.Operations() == 0 {
		t.Errorf("%d operations, with the errors %+v", sum.Operations(), sum.Errors)
	}
	for _, check := range sum.Checks {
		if check.Verdict == checker.Fail {
			t.Errorf("%s: %s", check.Checker, check.Why)
		}
	}
	measured := 0
	for _, op := range r.History.Ops {
		if op.Stage == history.Load {
			measured++
		}
	}
	if l.Total > 0 && measured != l.Total {
		t.Errorf("%d operations were measured, want %d", measured, l.Total)
	}
}

// Twenty clients queue for one lock, so each waits for about two seconds. Most measured waits end after the load.
func TestTheEndOfALoadShortensNoWait(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := small("", 1)
		s.Faults.Random = nil
		l := &s.Load
		l.Workloads, l.Locks, l.Clients.N, l.Clients.PerNode = []string{"lock"}, 1, 20, false
		l.Warmup, l.Duration, l.Timeout, l.TTL, l.Hold = 3*time.Second, time.Second, 10*time.Second, 30*time.Second, 100*time.Millisecond
		r, err := Run(t.Context(), Config{Scenario: s, Driver: slowDriver(time.Millisecond), Store: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		waits := 0
		for _, op := range r.History.Ops {
			if op.Stage != history.Load || op.Request.Kind != history.Lock {
				continue
			}
			if waits++; op.Return-op.Call < time.Second {
				t.Errorf("%s only waited for %v", op.Name(), op.Return-op.Call)
			}
		}
		if waits < 5 {
			t.Errorf("only %d waits were measured", waits)
		}
	})
}
