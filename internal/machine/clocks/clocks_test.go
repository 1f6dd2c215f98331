//go:build linux && amd64 && !whitewater_portable

package clocks_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/clocks"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

func TestMain(m *testing.M) {
	if os.Getenv("CLOCKS_TEST") == "" {
		os.Exit(m.Run())
	}
	watchTime()
}

// watchTime ends the program if monotonic time ever goes back. It prints the date and the time since the start, in milliseconds.
func watchTime() {
	start := time.Now()
	for range 3 {
		go func() {
			for last := start; ; runtime.Gosched() {
				now := time.Now()
				if back := last.Sub(now); back > 0 {
					fmt.Println("time went back by", back)
					os.Exit(3)
				}
				last = now
			}
		}()
	}
	for tick := time.NewTicker(time.Millisecond); ; <-tick.C {
		fmt.Println(time.Now().UnixMilli(), time.Since(start).Milliseconds())
	}
}

// see is what the process itself says about its time.
type seen struct{ wall, passed time.Duration }

func look(t *testing.T, p *procs.Process) seen {
	t.Helper()
	for range 4 { // a line may be seen half written, and the one before it must be new, too
		for last := p.Tail(1); len(p.Tail(2)) < 2 || len(last) > 0 && last[0] == p.Tail(1)[0]; {
			if exit, ended := p.Exit(); ended {
				t.Fatalf("the process ended: %s: %s", exit.Status, strings.Join(p.Tail(3), "; "))
			}
		}
	}
	var wall, passed int64
	if _, err := fmt.Sscan(p.Tail(2)[0], &wall, &passed); err != nil {
		t.Fatal(err)
	}
	return seen{time.Duration(wall) * time.Millisecond, time.Duration(passed) * time.Millisecond}
}

func child(t *testing.T) (context.Context, *procs.Process) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	p, err := procs.Start(procs.Command{Name: "child", Path: os.Args[0], Env: []string{"CLOCKS_TEST=1"}, Log: filepath.Join(t.TempDir(), "log")})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { p.Kill(context.Background()) })
	return ctx, p
}

// A process sees each change, in the clock that was changed, and nothing else does.
func TestChange(t *testing.T) {
	tier.Slow(t, "its processes read their clocks without a pause")
	ctx, p := child(t)
	c, err := clocks.Open(ctx, p)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for _, tt := range []struct {
		what            string
		kind            levers.ClockKind
		change          clocks.Change
		wall, monotonic float64 // seconds that pass in one second
		jump            time.Duration
	}{
		{"nothing", levers.Date, clocks.Change{Rate: 1}, 1, 1, 0},
		{"fast", levers.Monotonic, clocks.Change{Rate: 4}, 1, 4, 0},
		{"slow", levers.Monotonic, clocks.Change{Rate: .25}, 1, .25, 0},
		{"tomorrow", levers.Date, clocks.Change{Rate: 1, Jump: 24 * time.Hour}, 1, .25, 24 * time.Hour},
		{"yesterday", levers.Date, clocks.Change{Rate: 10, Jump: -48 * time.Hour}, 10, .25, -48 * time.Hour},
	} {
		before := look(t, p)
		if err := c.Change(ctx, tt.kind, tt.change); err != nil {
			t.Fatal(err)
		}
		first, start := look(t, p), time.Now()
		if jump := (first.wall - before.wall).Round(time.Hour); jump != tt.jump {
			t.Errorf("%s: the date jumped by %v", tt.what, jump)
		}
		for time.Since(start) < 200*time.Millisecond {
			look(t, p)
		}
		last, real := look(t, p), time.Since(start).Seconds()
		wall, monotonic := (last.wall-first.wall).Seconds()/real, (last.passed-first.passed).Seconds()/real
		if wall < tt.wall*.5 || wall > tt.wall*2 || monotonic < tt.monotonic*.5 || monotonic > tt.monotonic*2 {
			t.Errorf("%s: in a second, %.2f s passed on the wall clock, and %.2f s on the monotonic one", tt.what, wall, monotonic)
		}
	}
	if r, err := c.Read(levers.Date); err != nil || r.Ahead() > -23*time.Hour || r.Ahead() < -24*time.Hour {
		t.Errorf("the wall clock is said to be %v ahead, %v", r.Ahead(), err)
	}
	if err := c.Restore(ctx); err != nil {
		t.Fatal(err)
	}
	if off := look(t, p).wall - time.Duration(time.Now().UnixNano()); off.Abs() > 10*time.Second {
		t.Errorf("restored, the date is wrong by %v", off)
	}
}

// Monotonic time never goes back, whatever the order of changes, and whatever the threads are doing.
func TestNeverBack(t *testing.T) {
	tier.Slow(t, "it changes a clock hundreds of times")
	ctx, p := child(t)
	c, err := clocks.Open(ctx, p)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for i := range 300 {
		err := c.Change(ctx, levers.Monotonic, clocks.Change{Rate: []float64{100, .01, 1}[i%3], Jump: time.Duration(i%2) * time.Second})
		if i%5 == 0 {
			err = errors.Join(err, c.Restore(ctx))
		}
		if err != nil {
			t.Fatal(err, p.Tail(1))
		}
	}
	look(t, p)
}

// A process that is paused stays paused, and sees the change when it goes on. One that ended can't have a clock.
func TestPausedAndEnded(t *testing.T) {
	ctx, p := child(t)
	c, err := clocks.Open(ctx, p)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := errors.Join(p.Pause(ctx), c.Change(ctx, levers.Date, clocks.Change{Rate: 1, Jump: time.Hour})); err != nil || p.State() != "paused" {
		t.Fatal(err, p.State())
	}
	if err := p.Resume(ctx); err != nil {
		t.Fatal(err)
	}
	if ahead := look(t, p).wall - time.Duration(time.Now().UnixNano()); ahead < 50*time.Minute {
		t.Errorf("the date is only %v ahead", ahead)
	}
	if err := p.Kill(ctx); err != nil {
		t.Fatal(err)
	}
	if err := c.Change(ctx, levers.Date, clocks.Change{Rate: 1}); err == nil {
		t.Error("changed the clock of a process that has ended")
	}
	if _, err := clocks.Open(ctx, p); err == nil {
		t.Error("opened a process that has ended")
	}
}

func TestImpossibleChanges(t *testing.T) {
	ctx, p := child(t)
	c, err := clocks.Open(ctx, p)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	for _, change := range []clocks.Change{{}, {Rate: -1}, {Rate: 1e6}, {Rate: 1, Jump: -1}} {
		if err := c.Change(ctx, levers.Monotonic, change); err == nil {
			t.Errorf("accepted %+v", change)
		}
	}
}
