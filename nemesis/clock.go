package nemesis

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// shift is what a shape does to a clock.
type shift struct {
	jump  time.Duration
	rate  float64
	alone bool // the date isn't changed with the monotonic clock
}

var (
	clockShifts = map[string]shift{"fast": {rate: 4}, "slow": {rate: .25}, "jump": {jump: time.Minute, rate: 1}, "monotonic": {rate: 4, alone: true}}
	dateShifts  = map[string]shift{"ahead": {jump: 24 * time.Hour, rate: 1}, "behind": {jump: -24 * time.Hour, rate: 1}, "fast": {rate: 1000}}
)

// shiftOf returns what a shape does, with its amount.
func shiftOf(shifts map[string]shift, shape string) shift {
	s := shifts[shapeName(shape)]
	switch {
	case s.jump > 0:
		s.jump = aJump.in(shape, s.jump)
	case s.jump < 0:
		s.jump = -aJump.in(shape, -s.jump)
	case s.rate > 1:
		s.rate = aSpeedup.in(shape, s.rate)
	default:
		s.rate = aSlowdown.in(shape, s.rate)
	}
	return s
}

const clockLimits = "only the targets' own clocks change, and a thread that sleeps in the kernel still wakes up after the real duration"

var clock = Fault{
	Name: "clock",
	Doc: "Change how fast time passes for the targets, which affects their timers, timeouts, and leases. Heal by restoring the speed and the " +
		"date. The fault's `shape` parameter can set the amount, as in fast=1.5x or jump=10s. " +
		"fast: time passes four times as fast. slow: time passes at a quarter of its speed. jump: a minute passes at once, as if the " +
		"process had been frozen. monotonic: the monotonic clock runs four times as fast, but the date stays right.",
	Proof:  "the process has read its clock and seen the changed time",
	Limits: clockLimits,
	Levers: []Lever{Clocks}, Least: 1, Target: at("leader"),
	Shapes:  []string{"fast", "slow", "jump", "monotonic"},
	amounts: amounts{"fast": aSpeedup, "slow": aSlowdown, "jump": aJump, "monotonic": aSpeedup},
	Effects: does(history.ShiftsClock),
	draws: []choice{
		{weight: 3, least: 1, target: "leader", shape: "fast"},
		{weight: 2, least: 1, target: "leader", shape: "slow"},
		{weight: 2, least: 1, target: "leader", shape: "jump"},
		{weight: 1, least: 3, target: "minority", shape: "fast"},
		{weight: 1, least: 3, target: "minority", shape: "slow"},
		{weight: 1, least: 1, target: "all", shape: "jump"},
	},
	CanHere: probes.Clocks,
	Inject:  shifting(cluster.Monotonic, clockShifts),
	Verify:  shifted(cluster.Monotonic, clockShifts),
}

var date = Fault{
	Name: "date",
	Doc: "Change the targets' date, but not their timers and timeouts. Heal by restoring the date. The fault's `shape` parameter can set the amount, as in behind=90s. " +
		"ahead: the date is one day ahead. behind: the date is one day behind. fast: the date advances a thousand times as fast.",
	Proof:  "the process has read its date and seen the wrong one",
	Limits: clockLimits,
	Levers: []Lever{Clocks}, Least: 1, Target: at("leader"),
	Shapes:  []string{"ahead", "behind", "fast"},
	amounts: amounts{"ahead": aJump, "behind": aJump, "fast": aSpeedup},
	Effects: does(history.ShiftsDate),
	draws: []choice{
		{weight: 2, least: 1, target: "leader", shape: "ahead"},
		{weight: 2, least: 1, target: "leader", shape: "behind"},
		{weight: 1, least: 1, target: "all", shape: "behind"},
		{weight: 1, least: 1, target: "one", shape: "fast"},
	},
	CanHere: probes.Clocks,
	Inject:  shifting(cluster.Date, dateShifts),
	Verify:  shifted(cluster.Date, dateShifts),
}

// shifting returns the Inject function for a kind of clock.
func shifting(kind cluster.ClockKind, shifts map[string]shift) func(context.Context, *cluster.Cluster, Hit) (Heal, error) {
	return func(ctx context.Context, c *cluster.Cluster, hit Hit) (Heal, error) {
		heal := func(ctx context.Context) error { return parallel.Try(hit.Nodes, restoreClock(ctx, c)) }
		s := shiftOf(shifts, hit.Shape)
		return heal, parallel.Try(hit.Nodes, func(n history.NodeID) error {
			// Without a jump, this only prepares the process, so that the lead which an earlier fault left is known.
			if err := c.Clock.Shift(ctx, n, kind, 0, 1); err != nil {
				return doing("change the clock of", n, err)
			}
			before, err := lead(c, n, kind)
			if err == nil {
				err = c.Clock.Shift(ctx, n, kind, s.jump, s.rate)
			}
			if err == nil && kind == cluster.Monotonic && !s.alone {
				err = c.Clock.Shift(ctx, n, cluster.Date, s.jump, s.rate)
			}
			if err == nil && s.jump != 0 {
				err = awaitJump(ctx, c, n, kind, before+s.jump)
			}
			return doing("change the clock of", n, err)
		})
	}
}

func restoreClock(ctx context.Context, c *cluster.Cluster) func(history.NodeID) error {
	return func(n history.NodeID) error { return doing("restore the clock of", n, c.Clock.Restore(ctx, n)) }
}

// lead is how far the process's clock was ahead when it last read it.
func lead(c *cluster.Cluster, n history.NodeID, kind cluster.ClockKind) (time.Duration, error) {
	shown, right, err := c.Clock.Read(n, kind)
	return shown - right, err
}

// awaitJump waits until the process has seen the new time. Later faults may find it ahead anyway.
func awaitJump(ctx context.Context, c *cluster.Cluster, n history.NodeID, kind cluster.ClockKind, want time.Duration) error {
	for {
		ahead, err := lead(c, n, kind)
		if err != nil || (ahead-want).Abs() < time.Second {
			return err
		}
		if sleep.For(ctx, verifyEvery) != nil {
			return fmt.Errorf("its %s is %v ahead, not %v", noun(kind), ahead, want)
		}
	}
}

// watched is the time in which Verify measures how fast a clock runs.
const watched = 100 * time.Millisecond

// shifted returns the Verify function for a kind of clock.
func shifted(kind cluster.ClockKind, shifts map[string]shift) func(context.Context, *cluster.Cluster, Hit) (string, bool) {
	return func(ctx context.Context, c *cluster.Cluster, hit Hit) (string, bool) {
		return ofAll(hit.Nodes, ", ", func(n history.NodeID) (string, bool) {
			text, ok := shiftedAt(ctx, c, n, kind, shiftOf(shifts, hit.Shape))
			return fmt.Sprintf("%s's %s", n, text), ok
		})
	}
}

func shiftedAt(ctx context.Context, c *cluster.Cluster, n history.NodeID, kind cluster.ClockKind, s shift) (string, bool) {
	shown, right, err := c.Clock.Read(n, kind)
	if err != nil {
		return "clock: " + err.Error(), false
	}
	if s.jump != 0 {
		return fmt.Sprintf("%s jumped by %v", noun(kind), s.jump), (shown - right).Abs() > s.jump.Abs()/2
	}
	err = sleep.For(ctx, watched)
	later, passed, again := c.Clock.Read(n, kind)
	if passed -= right; errors.Join(err, again) != nil || passed < watched/2 {
		return "process didn't read its " + noun(kind), false
	}
	rate := float64(later-shown) / float64(passed)
	return fmt.Sprintf("%s ran %s", noun(kind), speed(rate)), math.Abs(rate/s.rate-1) < min(.0125, math.Abs(1/s.rate-1)/2)
}

// noun is what messages call a clock.
func noun(kind cluster.ClockKind) string {
	if kind == cluster.Monotonic {
		return "clock"
	}
	return string(kind)
}

// speed describes a rate: "4 times too fast".
func speed(rate float64) string {
	switch {
	case math.Abs(rate-1) < .00005:
		return "as usual"
	case math.Abs(rate-1) < .5:
		return fmt.Sprintf("%.5g times as fast as usual", rate)
	case rate < 1:
		return fmt.Sprintf("%.2g times too slow", 1/rate)
	case rate < 10:
		return fmt.Sprintf("%.2g times too fast", rate)
	default:
		return fmt.Sprintf("%.0f times too fast", rate)
	}
}
