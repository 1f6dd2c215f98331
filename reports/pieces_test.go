package reports_test

import (
	"bytes"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// A history that is read in tiny pieces has the same reports, byte for byte, as the whole one.
func TestPieces(t *testing.T) {
	tier.Slow(t, "it reads a history in tiny pieces")
	var opts reports.Options
	for _, expr := range []string{
		"read.p99 < 20ms", "all.p90{recovery} < 5ms", "write.p50{quiet, 1500ms..32s} < 5ms", "all.rate{10s..30s} > 10/s", "all.sustained{quiet} > 50/s",
		"all.unknown_rate < 1%", "recovery.max < 3s", "unavailable.max{faulty} < 1s", "unavailable.max{recovery} < 1s", "unavailable.max{quiet} < 1s",
		"watch.lag.p99 < 1s", "slip.p99 < 1ms",
	} {
		c, err := claims.Parse(expr)
		if err != nil {
			t.Fatal(err)
		}
		opts.Claims = append(opts.Claims, c)
	}
	stall := func(from, to time.Duration) []example.Stall {
		return []example.Stall{{From: example.LoadStart + from, To: example.LoadStart + to}}
	}
	killed := example.Run(example.Options{Seed: 5, Rate: 80, Faults: true})
	killed.Meta.LoadEnd, killed.Faults[2].Heal, killed.Faults[2].End = 0, 0, 0
	for name, h := range map[string]*history.History{
		"faults":      example.Run(example.Options{Seed: 1, Rate: 80, Faults: true}),
		"a backlog":   example.Run(example.Options{Seed: 2, Rate: 80, Faults: true, Stalls: stall(24*time.Second, 47*time.Second)}),
		"a slow rate": example.Run(example.Options{Seed: 3, Rate: 80, Faults: true, Slow: 400}),
		"closed loop": example.Run(example.Options{Seed: 4, Length: 12 * time.Second, Closed: true, Slow: 200}),
		"killed":      killed,
	} {
		watch(h)
		whole := reports.Summarise(h, example.Passed(h), opts)
		tally := summary.NewTally(h.Pieces(7), opts.Claims)
		if err := tally.Read(t.Context()); err != nil {
			t.Fatal(err)
		}
		pieces := tally.Summarise(example.Passed(h), opts)
		for _, format := range reports.Formats {
			var want, got bytes.Buffer
			if format.Write(&want, whole) != nil || format.Write(&got, pieces) != nil || !bytes.Equal(got.Bytes(), want.Bytes()) {
				t.Errorf("%s: %s differs", name, format.File)
			}
		}
	}
}

// watch adds a watch that delivers every write a little after its answer.
func watch(h *history.History) {
	w := history.Watch{Node: "n1", Purpose: "observer", Resumes: -1}
	for _, op := range h.Ops {
		if op.Result.Outcome == history.OK && !op.Request.ReadOnly() {
			w.Closed = max(w.Closed, op.Return+time.Millisecond)
			event := history.Event{KV: history.KV{Key: op.Request.Key, Mod: op.Result.Header.Revision}}
			w.Responses = append(w.Responses, history.WatchResponse{At: w.Closed, Events: []history.Event{event}})
		}
	}
	h.Watches = append(h.Watches, w)
}

// Two clocks can put centuries between two operations. The reports then have the totals, and say why they have no series.
func TestCenturies(t *testing.T) {
	h, err := history.ParseHistory(`
		p1 n1 [1ms 3ms] put x 1 -> ok rev=2
		p1 n1 [2000000h 2000000h0m0.002s] put x 2 -> ok rev=3
		fault 0 [1s 1s 1000000h 1000000h] kill leader nodes=(n2) took-effect`)
	if err != nil {
		t.Fatal(err)
	}
	s := reports.Summarise(h, example.Passed(h), reports.Options{})
	if s.Operations() != 2 || len(s.Warnings) != 1 || s.Latency.Latency("write", "all", 0).Max().Round(time.Millisecond) != 2*time.Millisecond {
		t.Errorf("%d operations, warnings %q", s.Operations(), s.Warnings)
	}
	for _, format := range reports.Formats {
		var out bytes.Buffer
		if err := format.Write(&out, s); err != nil || out.Len() > 300<<10 {
			t.Errorf("%s: %d bytes (%v)", format.File, out.Len(), err)
		}
	}
}
