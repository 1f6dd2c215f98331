package plots

import (
	"math"

	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Columns is the most points that a chart has along time: a longer run is merged, so that files stay small.
const Columns = 600

// Step is the number of seconds in a column.
func Step(r *latency.Recording) int {
	wide := Columns * r.Step
	return r.Step * max(1, (len(r.Ended)+wide-1)/wide)
}

// ended returns how many operations ended per second in each column, by outcome.
func ended(r *latency.Recording, step int) (ok, fail, unknown []float64) {
	for _, e := range r.Ended {
		ok, fail, unknown = append(ok, float64(e.OK)), append(fail, float64(e.Fail)), append(unknown, float64(e.Unknown))
	}
	return Averages(ok, step), Averages(fail, step), Averages(unknown, step)
}

// Averages merges the values of seconds into columns.
func Averages(values []float64, step int) []float64 {
	return merge(values, step, func(part []float64) float64 {
		sum := 0.0
		for _, v := range part {
			sum += v
		}
		return sum / float64(len(part))
	})
}

// Peaks keeps the worst of each column: a merged chart must not hide what a full one shows.
func Peaks(values []float64, step int) []float64 {
	return merge(values, step, func(part []float64) float64 {
		worst := math.NaN()
		for _, v := range part {
			if !(v <= worst) && !math.IsNaN(v) {
				worst = v
			}
		}
		return worst
	})
}

func merge(values []float64, step int, of func([]float64) float64) []float64 {
	out := make([]float64, 0, len(values)/step+1)
	for i := 0; i < len(values); i += step {
		out = append(out, of(values[i:min(i+step, len(values))]))
	}
	return out
}
