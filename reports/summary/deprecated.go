package summary

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file has the parts of results that the fixed tables have replaced. Earlier releases exported them.

// BriefScope is Scope.
//
// Deprecated: Use [Summary.Scope].
func BriefScope(s *Summary) []Scope { return s.Scope() }

// BriefObserved is Observed.
//
// Deprecated: Use [Summary.Observed].
func BriefObserved(s *Summary) []Scope { return s.Observed() }

// LateOutage says when the slowest fault's outage began, if that was well after the fault began; "" = it wasn't. There must be a fault.
//
// Deprecated: Use [Summary.Unavailable].
func (s *Summary) LateOutage() string {
	f := s.SlowestFault()
	start := max(f.Start, s.Meta.LoadStart)
	if f.Does(history.Storms) {
		start = f.Heal
	}
	if f.episode.Length() < leastSilence || f.episode.From-start < shortestOutage {
		return ""
	}
	return "the outage began at " + s.Moment(f.episode.From)
}

// ShowShare writes the median and the 99th percentile of a member's operations, or why there are none.
//
// Deprecated: Use [Document.Measure] with a name such as "p99{quiet,n1}".
func ShowShare(share latency.Share) string {
	switch {
	case share.Sent == 0:
		return "no load"
	case share.Latency == nil:
		return "all refused"
	}
	return claims.ShowQuantile(share.Latency, .5) + " / " + claims.ShowQuantile(share.Latency, .99)
}

// Speed is the table that says how fast a run was. Its cells are ready to be shown.
type Speed struct {
	Phase  string // that the figures are of; see Summary.Typical
	Apart  bool   // the figures leave out faults, which have a row of their own
	Rows   []SpeedRow
	Faulty SpeedRow   // all operations during faults, if they are apart
	Sent   []SpeedRow // the rows again, from sending; nil = the load was a closed loop
	Rarer  int        // kinds of operations that have no row
	Bounds bool       // some latencies are lower bounds
	Gaps   bool       // some have too few samples

	// FaultyByOp splits Faulty by operation; nil = faults aren't apart.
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
//
// Deprecated: Use [Document.Measure].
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
	for _, op := range ops {
		table.Rows = append(table.Rows, rowOf(op, table.Phase, latency.Due))
		if r.Open {
			table.Sent = append(table.Sent, rowOf(op, table.Phase, latency.Send))
		}
		if table.Apart {
			table.FaultyByOp = append(table.FaultyByOp, rowOf(op, latency.Faulty, latency.Due))
		}
	}
	if table.Apart {
		table.Faulty = rowOf(latency.All, latency.Faulty, latency.Due)
	}
	return table
}

// HasRate reports whether a run has a throughput to show. Less than a second says nothing about one, unless the user asked for no more.
//
// Deprecated: Use [Summary.Timed].
func HasRate(s *Summary) bool {
	return s.Timed() && (s.Latency.Length >= time.Second || s.Meta.Total > 0)
}
