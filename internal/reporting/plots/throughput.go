package plots

import (
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Throughput has the operations per second in each column of a chart, by how they ended. A rate is an average over its whole column, so
// charts draw steps, and don't interpolate.
type Throughput struct {
	Edges             []float64 // of the columns, in seconds since the load's start; one more than there are columns
	OK, Fail, Unknown []float64
	Planned           []float64 // NaN in a closed loop
}

// ThroughputOf divides a load into columns. Those of a small load are narrow, to show each operation at its time.
func ThroughputOf(s *summary.Summary) Throughput {
	r := s.Latency
	if len(r.Ended) == 0 {
		return Throughput{}
	}
	t := bySeconds(r)
	if isSmall(s) {
		return t.refined(s)
	}
	return t
}

// bySeconds has columns of whole seconds. A short remainder belongs to the last one, because its few operations could look like an outage.
func bySeconds(r *latency.Recording) (t Throughput) {
	step, length := Step(r), r.Length.Seconds()
	ok, fail, unknown := ended(r, 1)
	planned := Offered(r)
	columns := max(1, int(math.Round(length/float64(step))))
	for column := range columns {
		first, next := column*step, (column+1)*step
		if column == columns-1 {
			next = len(r.Ended)
		}
		rate := func(counts []float64) float64 {
			sum := 0.0
			for _, count := range counts[first:next] {
				sum += count
			}
			return sum / (min(float64(next), length) - float64(first))
		}
		t.Edges = append(t.Edges, float64(first))
		t.OK = append(t.OK, rate(ok))
		t.Fail = append(t.Fail, rate(fail))
		t.Unknown = append(t.Unknown, rate(unknown))
		t.Planned = append(t.Planned, rate(planned))
	}
	t.Edges = append(t.Edges, length)
	return t
}

// fineColumns is how many columns a small load has at most.
const fineColumns = 200

// isSmall reports whether a summary has a point for every operation, and an average over a second would hide too much: a fault, or the
// fact that there are only a few operations.
func isSmall(s *summary.Summary) bool {
	const few = 30
	operations := s.Latency.Count(latency.Filter{Outcomes: latency.Every})
	complete := int64(len(s.Points)) == operations
	short := s.Latency.Length < fineColumns*time.Second
	return complete && short && (len(s.Faults) > 0 || operations < few)
}

// refined counts the summary's points in narrow columns. The planned rate stays that of the wide ones.
func (t Throughput) refined(s *summary.Summary) Throughput {
	length := s.Latency.Length.Seconds()
	columns := int(length / niceStep(length/fineColumns))
	width := length / float64(columns)
	fine := Throughput{OK: make([]float64, columns), Fail: make([]float64, columns), Unknown: make([]float64, columns)}
	for column := range columns {
		from := float64(column) * width
		fine.Edges = append(fine.Edges, from)
		fine.Planned = append(fine.Planned, t.Planned[min(int(from), len(t.Planned)-1)])
	}
	fine.Edges = append(fine.Edges, length)
	rates := [...][]float64{history.OK: fine.OK, history.Fail: fine.Fail, history.Unknown: fine.Unknown}
	for _, p := range s.Points {
		if ended := s.Since(p.At + p.Latency).Seconds(); ended >= 0 && ended <= length {
			rates[p.Outcome][min(int(ended/width), columns-1)] += 1 / width
		}
	}
	return fine
}
