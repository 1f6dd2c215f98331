package summary

import (
	"fmt"
	"math"

	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Operations is the run's count of operations, the same in every report: those that the load sent, whatever their outcome. Total also has
// the warm-up, the faults' probes, and the final reads; reports call these "recorded operations". Of a history that wasn't measured, all count.
func (s *Summary) Operations() int {
	if !s.Measured() {
		return s.Total
	}
	return int(s.Latency.Count(latency.Filter{Outcomes: latency.Every}))
}

// Measured reports whether anything is known about the load's operations. It isn't if they were counted and not kept, or if there were none.
func (s *Summary) Measured() bool {
	return !s.Counted && s.Latency != nil && s.Latency.Count(latency.Filter{Outcomes: latency.Every})+s.Latency.LeftCount() > 0
}

// Timed reports whether the run has a throughput and latencies. One that has counted work shows that instead.
func (s *Summary) Timed() bool { return s.Measured() && !s.Latency.Untimed && s.Work == nil }

// Throughput is the run's throughput, the same in every report: successful answers per second over the whole load, faults included.
func (s *Summary) Throughput() float64 { return s.Latency.Rate(latency.All, latency.All) }

// PerSecond writes a rate: "1,200/s".
func PerSecond(rate float64) string {
	if rate < 10 { // rounding could turn a slow load into none
		return fmt.Sprintf("%.2g/s", rate)
	}
	return claims.Thousands(int64(math.Round(rate))) + "/s"
}
