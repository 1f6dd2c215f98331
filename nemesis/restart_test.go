package nemesis_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// drainingProcess needs five seconds to shut down.
type drainingProcess struct{ cluster.Process }

func (p drainingProcess) Stop(ctx context.Context, n history.NodeID) error {
	if err := sleep.For(ctx, 5*time.Second); err != nil {
		return err
	}
	return p.Process.Stop(ctx, n)
}

func TestGracefulFaultsLetTheServerDrain(t *testing.T) {
	const drained = "drain n1, stop n1, admit n1, start n1"
	for fault, want := range map[string]string{
		"stop n1":               "kill n1, start n1",
		"stop n1 keep-load":     "kill n1, start n1",
		"stop n1 patient":       "stop n1, start n1",
		"graceful-stop n1":      drained,
		"graceful-stop n1 2s":   "drain n1, kill n1, admit n1, start n1",
		"restart":               drained,
		"rolling-restart n1,n3": "drain n3, stop n3, admit n3, start n3, " + drained,
	} {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(3)
			c.Process = drainingProcess{c.Process}
			s := newStage()
			s.more = func(deps *nemesis.Deps) {
				deps.Drain = func(n history.NodeID) func() {
					_ = f.move("drain "+string(n), func() {})
					return func() { _ = f.move("admit "+string(n), func() {}) }
				}
			}
			record := s.run(t.Context(), c, "at 1s for 1s "+fault)[0]
			if got := strings.Join(f.moved(), ", "); got != want || !record.TookEffect {
				t.Errorf("%s: %s\ngot  %s\nwant %s", fault, line(record), got, want)
			}
		})
	}
}

func TestRollingRestartWaitsForHealth(t *testing.T) {
	for behind, want := range map[struct{ from, until time.Duration }]string{
		{0, 4 * time.Second}:               "true [{n2 4s 9s} {n3 9s 14s} {n1 14s 19s}]",
		{2 * time.Second, 8 * time.Second}: "true [{n2 1s 6s} {n3 8s 13s} {n1 13s 18s}]",
		{2 * time.Second, time.Hour}:       "false [{n2 1s 6s}]",
	} {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(3)
			s := newStage()
			c.Process = drainingProcess{c.Process}
			c.Status = func(ctx context.Context, n history.NodeID) history.Status {
				status := f.status(ctx, n)
				if n != "n2" || s.now() < behind.from || s.now() >= behind.until {
					status.Applied = 900
				}
				return status
			}
			record := s.run(t.Context(), c, "at 1s for 1s rolling-restart")[0]
			if got := fmt.Sprint(record.TookEffect, record.Downtimes); got != want {
				t.Errorf("got %s, want %s: %s", got, want, line(record))
			}
		})
	}
}
