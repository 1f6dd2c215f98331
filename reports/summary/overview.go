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
		return "reached its limits on every key"
	case o.Alone:
		return fmt.Sprintf("was the only checker, and finds %s of %s keys linearizable", decided, keys)
	case o.Decided < o.Keys:
		return fmt.Sprintf("confirms that %s of %s keys are linearizable; the rest were beyond its limits", decided, keys)
	}
	return fmt.Sprintf("confirms that %s of %s keys are linearizable", decided, keys)
}

// Speed is the table that says how fast a run was. Its cells are ready to be shown.
type Speed struct {
	Phase  string // that the figures are of; see Summary.Typical
	Apart  bool   // the figures leave out faults, which have a row of their own
	Rows   []SpeedRow
	Faulty SpeedRow   // all operations during faults, if they are apart
	Sent   []SpeedRow // the rows again, from sending; nil = operations hardly waited to be sent
	Rarer  int        // kinds of operations that have no row
	Bounds bool       // some latencies are lower bounds
	Gaps   bool       // some have too few samples

	// FaultyByOp splits Faulty by operation; nil = they fared alike.
	FaultyByOp []SpeedRow
}

// SpeedRow has the figures of one kind of operation.
type SpeedRow struct {
	Op        string
	Rate      string
	Latencies []string // as SpeedColumns names them
}

// SpeedColumns names the latencies of a row.
var SpeedColumns = []string{"p50", "p90", "p99", "max", "mean"}

// SpeedOf returns the table of a run, with the most frequent operations.
func SpeedOf(s *Summary, mostRows int) Speed {
	r := s.Latency
	table := Speed{Phase: s.Typical(latency.All)}
	table.Apart = table.Phase == latency.Quiet && len(s.Faults) > 0
	ops := r.Ops
	if len(ops) > mostRows {
		ops, table.Rarer = ops[:mostRows-1], len(ops)-mostRows+1
	}
	rowOf := func(op, phase string, face latency.Face) SpeedRow {
		row := SpeedRow{Op: op, Rate: claims.NoFigure}
		if HasRate(s) {
			row.Rate = PerSecond(r.Rate(op, phase))
		}
		h := r.Latency(op, phase, face)
		for _, q := range []float64{.5, .9, .99, 1} {
			row.Latencies = append(row.Latencies, claims.ShowQuantile(h, q))
			table.Bounds = table.Bounds || h.Supports(q) && !h.Exact(q)
			table.Gaps = table.Gaps || !h.Supports(q)
		}
		row.Latencies = append(row.Latencies, claims.ShowMean(h))
		return row
	}
	queued := s.waitedToBeSent(table.Phase)
	for _, op := range ops {
		table.Rows = append(table.Rows, rowOf(op, table.Phase, latency.Due))
		if queued {
			table.Sent = append(table.Sent, rowOf(op, table.Phase, latency.Send))
		}
	}
	if table.Apart {
		table.Faulty = rowOf(latency.All, latency.Faulty, latency.Due)
	}
	if table.Apart && faredUnevenly(r, ops) {
		for _, op := range ops {
			table.FaultyByOp = append(table.FaultyByOp, rowOf(op, latency.Faulty, latency.Due))
		}
	}
	return table
}

// waitedToBeSent reports whether the latencies of a phase are much lower from sending, because operations waited for a free client.
func (s *Summary) waitedToBeSent(phase string) bool {
	r := s.Latency
	due, sent := r.Latency(latency.All, phase, latency.Due), r.Latency(latency.All, phase, latency.Send)
	return r.Open && r.Delayed(latency.All, phase) && (due.Mean()-r.Slips.Mean() > sent.Mean()*5/4 || due.Count() > sent.Count()*5/4)
}

// HasRate reports whether a run has a throughput to show. Less than a second says nothing about one, unless the user asked for no more.
func HasRate(s *Summary) bool {
	return s.Timed() && (s.Latency.Length >= time.Second || s.Meta.Total > 0)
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
