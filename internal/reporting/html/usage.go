package html

import (
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/plots"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// usageChart shows one thing that members use over time, with a line for each member.
type usageChart struct {
	Title string           `json:"title"` // a key of words
	Unit  string           `json:"unit"`
	Nodes []history.NodeID `json:"nodes"`
	Lines [][]*float64     `json:"lines"`
}

// usageKinds are the charts. A value of NaN wasn't measured.
var usageKinds = []struct {
	title, unit string
	value       func(claims.Used) float64
	merge       func(values []float64, step int) []float64
}{
	{"memory", "bytes", func(u claims.Used) float64 { return float64(u.Memory) }, plots.Peaks},
	{"heap", "bytes", func(u claims.Used) float64 { return float64(u.Heap) }, plots.Peaks},
	{"processor", "cores", func(u claims.Used) float64 { return u.CPU.Seconds() / (u.To - u.From).Seconds() }, plots.Averages},
	{"written", "bytes", func(u claims.Used) float64 { return float64(u.Written) / (u.To - u.From).Seconds() }, plots.Averages},
	{"fsync", "seconds", func(u claims.Used) float64 { return mean(u.FsyncTime, u.Fsyncs) }, plots.Peaks},
	{"commit", "seconds", func(u claims.Used) float64 { return mean(u.CommitTime, u.Commits) }, plots.Peaks},
}

func mean(sum time.Duration, counts []int64) float64 {
	return sum.Seconds() / float64(claims.Sum(counts))
}

// usageCharts returns the charts of which anything was measured.
func usageCharts(s *summary.Summary) (charts []usageChart) {
	if len(s.Used) == 0 {
		return nil
	}
	for _, kind := range usageKinds {
		chart, measured := usageChart{Title: kind.title, Unit: kind.unit, Nodes: s.Meta.Nodes}, false
		for _, node := range s.Meta.Nodes {
			line := slices.Repeat([]float64{math.NaN()}, len(s.Latency.Ended))
			for _, u := range s.Used {
				if value := kind.value(u); u.Node == node && u.Second < len(line) && u.Memory > 0 && !math.IsInf(value, 0) {
					line[u.Second], measured = value, measured || value > 0
				}
			}
			chart.Lines = append(chart.Lines, nullable(kind.merge(line, plots.Step(s.Latency))))
		}
		if measured {
			charts = append(charts, chart)
		}
	}
	return charts
}
