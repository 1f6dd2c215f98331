package ci

import (
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// benchItem is a line in a chart of github-action-benchmark.
type benchItem struct {
	Name  string  `json:"name"`
	Unit  string  `json:"unit"`
	Value float64 `json:"value"`
}

// WriteBenchJSON writes a run for github-action-benchmark's tool "customSmallerIsBetter". Smaller is better for every figure in it, so
// the throughput is there as the time per answer.
func WriteBenchJSON(w io.Writer, s *summary.Summary) error {
	items := []benchItem{}
	add := func(name string, value float64, unit string) {
		name = scenarioName(s) + " " + name
		if !slices.ContainsFunc(items, func(item benchItem) bool { return item.Name == name }) {
			items = append(items, benchItem{name, unit, value})
		}
	}
	if s.Timed() {
		addTimes(s, func(name string, d time.Duration) { add(name, float64(d)/float64(time.Millisecond), "ms") })
	}
	for i := 0; s.Work != nil && i < len(work.Kinds); i++ {
		kind := work.Kinds[i]
		metric := work.Metric{Kind: kind.Kind, Role: work.All}
		if value, known := s.Work.Value(metric); known {
			add(metric.Name(), value, benchUnit(kind.Kind, kind.Name))
		}
	}
	for _, f := range figuresOf(s) {
		value, unit := f.scaled()
		switch {
		case !f.claimed: // the action raises an alert for any item, and most metrics vary too much for that
		case !f.Metric.Higher:
			add(f.Name(), value, unit)
		case f.Quantity.Unit == units.Share:
			add("100 % - "+f.Name(), 100-value, unit)
		case value > 0:
			add("1 / "+f.Name(), 1000/value, "ms")
		}
	}
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(items)
}

// addTimes names its figures as claims do. It only has the latencies that stand for an operation, because those of faults vary too much
// for an alert.
func addTimes(s *summary.Summary, add func(name string, d time.Duration)) {
	if rate := s.Throughput(); rate > 0 {
		add("time per answer", time.Duration(float64(time.Second)/rate))
	}
	for _, op := range s.Latency.Ops {
		phase := s.Typical(op)
		if h := s.Latency.Latency(op, phase, latency.Due); h.Count() > 0 {
			add(fmt.Sprintf("%s.p50{%s}", op, phase), h.Quantile(.5))
			add(fmt.Sprintf("%s.p99{%s}", op, phase), h.Quantile(.99))
			add(fmt.Sprintf("%s.mean{%s}", op, phase), h.Mean())
		}
	}
	if len(s.Faults) > 0 && s.SlowestFault().Resumed != summary.Never {
		add("recovery.max", s.SlowestFault().Resumed)
	}
}
