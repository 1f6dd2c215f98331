package summary_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// A claim about speed isn't missed if other programs may be the reason.
func TestBusyMachine(t *testing.T) {
	tier.Slow(t, "it summarizes long runs many times")
	open := example.Run(example.Options{Seed: 1, Length: 30 * time.Second})
	closed := example.Run(example.Options{Seed: 1, Length: 30 * time.Second, Closed: true})
	waits := delay.Interval{To: time.Minute, Own: 54 * time.Second, Others: 72 * time.Second, Waited: time.Minute, Wakeups: 600_000}
	busy := summary.Fidelity{Cores: 2, Delays: &delay.Record{Cores: 2, Intervals: []delay.Interval{waits}}}
	idleNeighbors := summary.Fidelity{Cores: 2, AllCPU: 2, OtherCPU: 1.9, Delays: &delay.Record{Cores: 2}}
	stalled := summary.Fidelity{Cores: 2, Delays: &delay.Record{Cores: 2, Intervals: []delay.Interval{{To: time.Minute, Disk: time.Minute}}}}
	for _, test := range []struct {
		h       *history.History
		expr    string
		machine summary.Fidelity
		want    string
	}{
		{open, "read.p99 < 10us", summary.Fidelity{Cores: 2, AllCPU: 1.9, OtherCPU: .1}, "CLAIM MISSED"},
		{open, "read.p99 < 10us", summary.Fidelity{Cores: 64, AllCPU: 12, OtherCPU: 10, OtherCPUPeak: 11}, "CLAIM MISSED"},
		{open, "read.p99 < 10us", idleNeighbors, "CLAIM MISSED"},
		{open, "read.p99 < 10us", busy, "UNKNOWN claim inconclusive: read.p99 < 10us, the machine was busy: other programs used 1.2 cores"},
		{open, "read.max < 10us", summary.Fidelity{Cores: 2, AllCPU: .5, OtherCPU: .1, OtherCPUPeak: 1.5}, "UNKNOWN"}, // of an older release
		{open, "read.p99 < 1s", busy, "PASS"},
		{open, "read.rate > 1000000/s", busy, "CLAIM MISSED"},   // that much wasn't offered
		{closed, "read.rate > 1000000/s", busy, "CLAIM MISSED"}, // the machine can't explain a factor of 76
		{closed, "read.rate > 18000/s", busy, "UNKNOWN"},
		{closed, "read.rate > 18000/s", summary.Fidelity{Steal: .3}, "UNKNOWN claim inconclusive: read.rate > 18000/s, the machine was busy: other virtual machines"},
		{open, "leader_changes == 5", busy, "CLAIM MISSED"},
		{open, "read.p99 < 10us", stalled, "UNKNOWN claim inconclusive: read.p99 < 10us, the machine was busy: its disk stalled for"},
	} {
		s := summary.Summarise(test.h, example.Passed(test.h), summary.Options{Claims: claim(t, test.expr), Fidelity: test.machine})
		if got := s.Verdict + " " + s.Reason; !strings.HasPrefix(got, test.want) {
			t.Errorf("%s, %+v:\ngot  %s\nwant %s", test.expr, test.machine, got, test.want)
		}
	}
}

// A member that a full disk ended makes the run one of the environment, unless there is a violation as well.
func TestShortage(t *testing.T) {
	const full = "evidence n1\nexit n1 [4s] \"exit status 1\" tail=(\"write wal: no space left on device\")\np0 n1 [1ms 2ms] put x 1 -> ok\n"
	const why = "the machine had no disk space left for n1 at 4.000 s"
	for read, want := range map[string]int{"1": summary.ExitEnvironment, "absent": summary.ExitViolation} {
		h, err := history.ParseHistory(full + "p0 n1 [3ms 4ms] get x -> " + read)
		if err != nil {
			t.Fatal(err)
		}
		s := summary.Summarise(h, checker.Judge(t.Context(), h, []string{"linearizable", "crashes"}, checker.Limits{}), summary.Options{})
		if s.Exit != want || s.Reason != why && !slices.Contains(s.Warnings, why) {
			t.Errorf("a read of %s: exit %d, want %d: %s; %q", read, s.Exit, want, s.Reason, s.Warnings)
		}
	}
}

// The headline of an error is its first sentence.
func TestHeadline(t *testing.T) {
	const first = "launch n1: its process ended: exit status 2"
	stack := strings.Repeat(" | main.main() /src/main.go:12", 100)
	for text, want := range map[string]string{
		first:                                   "0 []",
		first + " | panic: boom" + stack:        "24 [panic: boom … and 78 more lines]",
		first + "\npanic: boom\ngoroutine 1":    "2 [panic: boom goroutine 1]",
		first + "; " + strings.Repeat("x", 290): "1 []",
	} {
		for _, opts := range []summary.Options{{Environment: text}, {Internal: text}} {
			s := summary.Summarise(&history.History{}, nil, opts)
			var ends []string
			if n := len(s.Details); n > 1 {
				ends = []string{s.Details[0], s.Details[n-1]}
			}
			if got := fmt.Sprint(len(s.Details), ends); s.Reason != first || got != want {
				t.Errorf("%.60s: %s\ngot  %s\nwant %s", text, s.Reason, got, want)
			}
		}
	}
}

// A stalled disk gets a warning without any claim, unless the members don't use the disk.
func TestAStalledDiskGetsAWarning(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Length: 5 * time.Second})
	start := h.Meta.LoadStart
	stall := delay.Interval{From: start, To: start + time.Second, Disk: 600 * time.Millisecond, LongestSync: 500 * time.Millisecond, OwnBytes: 1e6, AllBytes: 400e6}
	for written, want := range map[int64]string{1e6: "the machine was busy: its disk stalled for 600 ms in total", 0: ""} {
		h.Statuses = []history.Status{{Node: "n1", Up: true, Usage: &history.Usage{From: stall.From, To: stall.To, Memory: 1e6, Written: written}}}
		machine := summary.Fidelity{Cores: 2, Delays: &delay.Record{Cores: 2, Intervals: []delay.Interval{stall}}}
		s := summary.Summarise(h, example.Passed(h), summary.Options{Fidelity: machine})
		if delayed := s.Document().Delayed["write.p99"]; s.Untrusted() != want || (delayed > 0) != (want != "") {
			t.Errorf("with %d bytes written: %q, and %g of the p99 is delay", written, s.Untrusted(), delayed)
		}
	}
}
