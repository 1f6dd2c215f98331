package claims

import (
	"fmt"
	"math"
	"strconv"
	"time"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Show writes a number of a claim's unit as a person would: "4.6 ms", "2,400/s".
func (c Claim) Show(v float64) string {
	if math.IsNaN(v) || math.IsInf(v, 0) {
		return "–"
	}
	if m, counted := work.Find(c.Metric.Name); counted && c.Unit == c.Metric.Unit {
		return m.Kind.Show(v)
	}
	switch c.Unit {
	case Elections:
		return strconv.FormatFloat(v, 'f', 2, 64) + " elections"
	case Ratio:
		return strconv.FormatFloat(100*v, 'f', 0, 64) + " %"
	}
	return c.Unit.Quantity(v).String()
}

// ShowValue writes the value: "4.6 ms", or "≥ 4.6 ms" or "≤ 4.6 ms" where it is only a bound.
func (j Judged) ShowValue() string {
	if j.unsupported || math.IsNaN(j.Value) {
		return NoFigure
	}
	if j.withheld && !math.IsInf(j.Hi, 1) {
		return j.Show(j.Lo) + " – " + j.Show(j.Hi)
	}
	if j.AtMost && !j.AtLeast && j.Verdict == Missed && !math.IsNaN(j.Lo) { // an upper bound alone wouldn't show why
		return j.Show(j.Lo) + " – " + j.Show(j.Value)
	}
	return units.BoundMark(j.AtLeast, j.AtMost) + j.Show(j.Value)
}

// Interval is the confidence interval in words, "4.3 ms – 5.0 ms", and "" where the value is exact or there is none.
func (j Judged) Interval() string {
	switch {
	case math.IsNaN(j.Lo) || math.IsNaN(j.Hi) || j.Confidence == 1:
		return ""
	case math.IsInf(j.Hi, 1):
		return "at least " + j.Show(j.Lo)
	}
	return j.Show(j.Lo) + " – " + j.Show(j.Hi)
}

// NoFigure stands for a figure that has too few samples.
const NoFigure = "–"

// ShowQuantile writes a quantile of latencies, with ≥ before one that is a lower bound.
func ShowQuantile(h *latency.Histogram, q float64) string {
	at := h.Quantile(q)
	if q == 1 {
		at = h.Max()
	}
	switch {
	case !h.Supports(q):
		return NoFigure
	case h.Exact(q):
		return ShowDuration(at)
	case at < LeastBound:
		return "unknown"
	}
	return "≥ " + ShowDuration(at)
}

// ShowMean writes the average of latencies, with ≥ before it if some operations got no answer.
func ShowMean(h *latency.Histogram) string {
	switch {
	case h.Count() == 0:
		return NoFigure
	case h.Unanswered() == 0:
		return ShowDuration(h.Mean())
	case h.Mean() < LeastBound:
		return "unknown"
	}
	return "≥ " + ShowDuration(h.Mean())
}

// LeastBound is the least lower bound of a latency that says anything. Operations that were due in the last second of a load, and never
// sent, are only known to have waited longer than zero.
const LeastBound = 10 * time.Microsecond

// Advice says how to come to a decision, or "".
func (j Judged) Advice() string {
	switch {
	case j.Verdict != Inconclusive || j.Longer <= 0:
		return ""
	case j.Longer >= time.Hour:
		return "run more than 1 h longer, or change the threshold"
	}
	return fmt.Sprintf("run ~%d s longer", int(j.Longer.Seconds()))
}

// ShowDuration writes a duration with two or three significant digits and a space before the unit: "4.6 ms".
func ShowDuration(d time.Duration) string { return units.ShowDuration(d) }

// ShowBytes writes a size with three significant digits: "45.1 MB".
func ShowBytes(bytes float64) string { return units.ShowBytes(bytes) }

// Thousands writes a count with commas.
func Thousands(n int64) string { return units.Thousands(n) }

func round(v float64) int64 { return int64(math.Round(v)) }
