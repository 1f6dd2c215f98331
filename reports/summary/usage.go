package summary

import (
	"math"

	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Use is a metric of the members over the whole load, in nanoseconds or bytes.
type Use struct {
	claims.Metric
	Value float64
}

// String writes the value: "45.1 MB".
func (u Use) String() string { return claims.Claim{Unit: u.Unit}.Show(u.Value) }

// usesOf returns the metrics of the members that were measured.
func usesOf(f claims.Facts) (all []Use) {
	for _, m := range claims.Metrics {
		if !m.OfMembers {
			continue
		}
		if value := m.Measure(f); !math.IsNaN(value) {
			all = append(all, Use{m, value})
		}
	}
	return all
}

// usageLine has the metrics of the members by name, in seconds or bytes; nil if there are none.
func (s *Summary) usageLine() (values map[string]float64) {
	for _, u := range s.Uses {
		if values == nil {
			values = map[string]float64{}
		}
		if values[u.Name] = u.Value; u.Unit == claims.Duration {
			values[u.Name] /= 1e9
		}
	}
	return values
}
