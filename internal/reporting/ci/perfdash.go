package ci

import (
	"encoding/json"
	"io"

	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// perfItem is a line of a diagram of perfdash. Items with the same labels of several runs make the line.
type perfItem struct {
	Data   map[string]float64 `json:"data"`
	Unit   string             `json:"unit"`
	Labels map[string]string  `json:"labels"`
}

// WritePerfdash writes the latencies in the format that Kubernetes' perfdash shows (github.com/kubernetes/perf-tests), for each
// operation and phase, and then every metric.
func WritePerfdash(w io.Writer, s *summary.Summary) error {
	items := []perfItem{}
	for _, op := range s.Latency.Ops {
		for _, phase := range []string{latency.Quiet, latency.Faulty, latency.Recovery} {
			h := s.Latency.Latency(op, phase, latency.Due)
			if h.Count() == 0 || s.Work != nil {
				continue
			}
			data := map[string]float64{}
			for name, q := range map[string]float64{"Perc50": .5, "Perc90": .9, "Perc99": .99} {
				data[name] = float64(h.Quantile(q).Microseconds()) / 1000
			}
			items = append(items, perfItem{data, "ms", map[string]string{"Scenario": s.Meta.Scenario, "Operation": op, "Phase": phase}})
		}
	}
	for _, f := range figuresOf(s) {
		value, unit := f.scaled()
		items = append(items, perfItem{map[string]float64{"Value": value}, unit, map[string]string{"Scenario": s.Meta.Scenario, "Metric": f.Name()}})
	}
	for _, item := range items {
		if level := consistencyOf(s); level != "" {
			item.Labels["Consistency"] = level
		}
	}
	e := json.NewEncoder(w)
	e.SetIndent("", "  ")
	return e.Encode(map[string]any{"version": "v1", "dataItems": items})
}
