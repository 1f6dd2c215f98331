package plots

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Rate draws the operations that ended in each second, by outcome, against what was due.
func Rate(s *summary.Summary) string {
	c := newCanvas("Throughput", s.Story, s)
	t := ThroughputOf(s)
	c.top = 1
	for _, v := range slices.Concat(t.OK, t.Fail, t.Unknown, t.Planned) {
		if !math.IsNaN(v) {
			c.top = max(c.top, v*1.05)
		}
	}
	c.faults(s)
	c.axes(showRate)
	c.steps(t.Edges, t.Planned, faint, "4 3")
	c.steps(t.Edges, t.Unknown, infoColour, "6 2")
	c.steps(t.Edges, t.Fail, failColour, "2 2")
	c.steps(t.Edges, t.OK, okColour, "")
	c.legend([3]string{"ok/s", okColour, ""}, [3]string{"unknown", infoColour, "6 2"}, [3]string{"fail", failColour, "2 2"}, [3]string{"planned", faint, "4 3"})
	return c.end()
}

// showRate writes a tick of the vertical axis, which may be a fraction of an operation per second.
func showRate(rate float64) string {
	if rate < 10 {
		return fmt.Sprintf("%.3g", rate)
	}
	return claims.Thousands(int64(math.Round(rate)))
}

// Offered is what was due in each second of the load; NaN in a closed loop, which offers nothing.
func Offered(r *latency.Recording) []float64 {
	if !r.Open {
		return slices.Repeat([]float64{math.NaN()}, len(r.Ended))
	}
	due := make([]float64, len(r.Ended))
	for i := range r.Slices {
		if r.Slices[i].Second < len(due) {
			due[r.Slices[i].Second] += float64(r.Slices[i].Count)
		}
	}
	for i, n := range r.Unsent {
		due[i] += float64(n)
	}
	for i, n := range r.Withheld {
		due[i] += n
	}
	return due
}

// Raw draws where the latencies of each second lie, darker where there are more, and marks the slowest, the failed and
// the unknown one by one.
func Raw(s *summary.Summary) string {
	c := newCanvas("Latency from the planned start", "Latency of each second's operations, on a logarithmic scale.", s)
	c.low, c.top, c.log = 1e-4, ceiling(s), true
	c.faults(s)
	c.axes(showSeconds)
	wide := max(.5, float64(c.step*(width-left-right))/c.length)
	for _, cell := range Heat(s.Latency, latency.Due, c.step) {
		fmt.Fprintf(c, `<rect x="%.1f" y="%.1f" width="%.1f" height="%.1f" fill="%s" fill-opacity="%.2f"/>`, c.x(float64(cell.Column*c.step)),
			c.y(cell.High.Seconds()), wide, max(1, c.y(cell.Low.Seconds())-c.y(cell.High.Seconds())), okColour, .12+.88*cell.Share)
	}
	for _, p := range s.Points {
		colour, at := outcomeColours[p.Outcome], s.Since(p.At).Seconds()
		fmt.Fprintf(c, `<circle cx="%.1f" cy="%.1f" r="1.5" fill="%s"/>`, c.x(at), c.y(p.Latency.Seconds()), colour)
	}
	c.legend([3]string{"ok", okColour, ""}, [3]string{"unknown", infoColour, ""}, [3]string{"fail", failColour, ""})
	return c.end()
}

// ceiling is the power of ten above the longest latency.
func ceiling(s *summary.Summary) float64 {
	longest := s.Latency.Total(latency.Filter{Outcomes: latency.Every}, latency.Due).Max()
	return max(.01, math.Pow(10, math.Ceil(math.Log10(max(1e-9, longest.Seconds())))))
}

// Quantiles draws the percentiles of each second's operations.
func Quantiles(s *summary.Summary) string {
	c := newCanvas("Latency percentiles from the planned start", "p50, p95, p99 and the maximum of each second's operations, on a logarithmic scale. An operation without a response counts with the time that its client waited, and a triangle marks a value that may therefore be higher.", s)
	c.low, c.top, c.log = 1e-4, ceiling(s), true
	c.faults(s)
	c.axes(showSeconds)
	shown := []struct{ name, colour, dash string }{{"p50", "#2F7FC4", ""}, {"p95", "#3A9A5C", "6 2"}, {"p99", "#C2410C", ""}, {"max", "#8250DF", "2 2"}}
	var entries [][3]string
	lines := PercentileLines(s.Latency, latency.Due, .5, .95, .99, 1)
	for i, q := range shown {
		c.line(lines[i].Exact, q.colour, q.dash)
		c.triangles(lines[i].AtLeast, q.colour)
		entries = append(entries, [3]string{q.name, q.colour, q.dash})
	}
	c.legend(entries...)
	return c.end()
}

// Line has the values of a percentile. Each is either exact or a lower bound, and NaN in the other list.
type Line struct{ Exact, AtLeast []float64 }

// PercentileLines has a line for each quantile, with the worst value of each column in seconds.
func PercentileLines(r *latency.Recording, face latency.Face, quantiles ...float64) (lines []Line) {
	step, bounds := Step(r), r.LowerBounds(face, quantiles...)
	for i, values := range PerSecond(r, face, quantiles...) {
		exact := Peaks(values, step)
		atLeast := slices.Repeat([]float64{math.NaN()}, len(exact))
		for column := range exact {
			if slices.Contains(bounds[i][column*step:min((column+1)*step, len(values))], true) {
				exact[column], atLeast[column] = math.NaN(), exact[column]
			}
		}
		lines = append(lines, Line{exact, atLeast})
	}
	return lines
}

// PerSecond has a line for each quantile: its value for each second's operations that were answered or given up, in seconds; NaN where
// there were none.
func PerSecond(r *latency.Recording, face latency.Face, quantiles ...float64) (lines [][]float64) {
	for _, values := range r.Quantiles(face, quantiles...) {
		line := make([]float64, len(values))
		for i, v := range values {
			if line[i] = v.Seconds(); v < 0 {
				line[i] = math.NaN()
			}
		}
		lines = append(lines, line)
	}
	return lines
}

// Cell is a rectangle of a heat map: so large a share of the fullest cell's operations took between Low and High.
type Cell struct {
	Column    int
	Row       int
	Low, High time.Duration
	Count     int64
	Share     float64 // 0 to 1, on a square root scale: few operations are visible beside many
}

// rowsPerDecade is the heat map's resolution in latency, heatLow its lower edge.
const rowsPerDecade = 10

const heatLow = 100 * time.Microsecond

// Heat sorts the operations that were answered or given up into cells that are step seconds wide, ordered by column and row.
func Heat(r *latency.Recording, face latency.Face, step int) (cells []Cell) {
	var most int64 = 1
	for rest := r.Slices; len(rest) > 0 && len(r.Ended) > 0; {
		column := rest[0].Second / step
		var waited []*latency.Slice
		for ; len(rest) > 0 && rest[0].Second/step == column; rest = rest[1:] {
			if rest[0].Outcome != history.Fail {
				waited = append(waited, &rest[0])
			}
		}
		latency.Buckets(waited, face, func(ns, count int64) {
			row := int(max(0, math.Floor(rowsPerDecade*math.Log10(float64(ns)/float64(heatLow)))))
			if n := len(cells); n == 0 || cells[n-1].Column != column || cells[n-1].Row != row {
				cells = append(cells, Cell{Column: column, Row: row, Low: edge(row), High: edge(row + 1)})
			}
			last := &cells[len(cells)-1]
			last.Count += count
			most = max(most, last.Count)
		})
	}
	for i := range cells {
		cells[i].Share = math.Sqrt(float64(cells[i].Count) / float64(most))
	}
	return cells
}

func edge(row int) time.Duration {
	return time.Duration(float64(heatLow) * math.Pow(10, float64(row)/rowsPerDecade))
}
