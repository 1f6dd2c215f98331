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
		return "finds no linearization for key " + Clip(o.Wrong, 60)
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
	Label  string  // "≤ 5 ms"
	Share  string  // of all operations: "12.5 %"
	Length float64 // from 0 to 1, for the longest bar
}

// HistogramOf returns the distribution of all latencies of a phase. Operations without an answer have a bar of their own.
func HistogramOf(s *Summary, phase string, mostBars int) (bars []Bar) {
	h := s.Latency.Latency(latency.All, phase, latency.Due)
	fullest := h.Unanswered()
	if fullest > 0 {
		mostBars--
	}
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
	for i, bin := range bins {
		if bin.UpTo == 0 {
			add("> "+showRound(bins[i-1].UpTo), bin.Count)
		} else {
			add("≤ "+showRound(bin.UpTo), bin.Count)
		}
	}
	if h.Unanswered() > 0 {
		add("no answer", h.Unanswered())
	}
	return bars
}

// showRound writes a round duration without trailing zeros.
func showRound(d time.Duration) string {
	switch {
	case d >= time.Second:
		return fmt.Sprintf("%g s", d.Seconds())
	case d >= time.Millisecond:
		return fmt.Sprintf("%g ms", float64(d)/float64(time.Millisecond))
	}
	return fmt.Sprintf("%g µs", float64(d)/float64(time.Microsecond))
}
