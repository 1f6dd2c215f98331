package summary

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Opinion returns what Porcupine has concluded, or nil if it wasn't asked.
func Opinion(s *Summary) *verdict.Opinion {
	for _, r := range s.Checks {
		if r.Porcupine != nil {
			return r.Porcupine
		}
	}
	return nil
}

// SayOpinion says how much Porcupine has decided, to follow its name.
func SayOpinion(o *verdict.Opinion) string {
	decided, keys := claims.Thousands(int64(o.Decided)), claims.Thousands(int64(o.Keys))
	switch {
	case o.Wrong != "":
		return "finds no linearization for key " + verdict.ClipLine(o.Wrong, 60)
	case o.Decided == 0:
		return "has no opinion: every key was beyond its limits"
	case o.Alone:
		return fmt.Sprintf("was the only checker, and finds %s of %s keys linearizable", decided, keys)
	case o.Decided < o.Keys:
		return fmt.Sprintf("confirms that %s of %s keys are linearizable; the rest were beyond its limits", decided, keys)
	}
	return fmt.Sprintf("confirms that %s of %s keys are linearizable", decided, keys)
}

// Bar is a row of a latency histogram.
type Bar struct {
	Label  string  // "2–5 ms"
	Share  string  // of all operations: "12.5 %"
	Length float64 // from 0 to 1, for the longest bar
}

// HistogramOf returns the distribution of all latencies of a phase. Operations without a response have a bar of their own, and so do those
// that were never sent.
func HistogramOf(s *Summary, phase string, mostBars int) (bars []Bar) {
	h := s.Latency.Latency(latency.All, phase, latency.Due)
	var unsent int64
	s.Latency.EachUnsent(latency.Filter{Phase: phase}, func(_ int, _ time.Duration, count int64) { unsent += count })
	unanswered := h.Unanswered() - unsent
	if unanswered > 0 {
		mostBars--
	}
	if unsent > 0 {
		mostBars--
	}
	fullest := max(unanswered, unsent)
	bins := h.Bins(mostBars)
	for _, bin := range bins {
		fullest = max(fullest, bin.Count)
	}
	add := func(label string, count int64) {
		percent := 100 * float64(count) / float64(h.Count())
		bar := Bar{label, fmt.Sprintf("%.1f %%", percent), float64(count) / float64(fullest)}
		if percent > 0 && percent < .05 {
			bar.Share = "< 0.1 %"
		}
		bars = append(bars, bar)
	}
	var from time.Duration
	for _, bin := range bins {
		add(showRange(from, bin.UpTo), bin.Count)
		from = bin.UpTo
	}
	if unanswered > 0 {
		add("no answer", unanswered)
	}
	if unsent > 0 {
		add("unsent", unsent)
	}
	return bars
}

// showRange writes the range between two round durations, either of which is 0 if that side has no limit.
func showRange(from, to time.Duration) string {
	unit, name := time.Microsecond, "µs"
	if largest := max(from, to); largest >= time.Second {
		unit, name = time.Second, "s"
	} else if largest >= time.Millisecond {
		unit, name = time.Millisecond, "ms"
	}
	low, high := float64(from)/float64(unit), float64(to)/float64(unit)
	switch {
	case from == 0:
		return fmt.Sprintf("≤ %g %s", high, name)
	case to == 0:
		return fmt.Sprintf("> %g %s", low, name)
	}
	return fmt.Sprintf("%g–%g %s", low, high, name)
}
