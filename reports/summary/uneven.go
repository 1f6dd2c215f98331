package summary

import (
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/reports/latency"
)

// faultImpact is how one type of operation fared during faults.
type faultImpact struct {
	sent, succeeded float64
	median          time.Duration // 0 = all were refused
}

// faredUnevenly reports whether faults hit some of these operations much harder than others, which a row for all of them would hide.
func faredUnevenly(r *latency.Recording, ops []string) bool {
	const leastSent = 10
	var impacts []faultImpact
	for _, op := range ops {
		impact := faultImpact{
			sent:      float64(r.Count(latency.Filter{Op: op, Phase: latency.Faulty, Outcomes: latency.Every})),
			succeeded: float64(r.Count(latency.Filter{Op: op, Phase: latency.Faulty})),
			median:    r.Latency(op, latency.Faulty, latency.Due).Quantile(.5),
		}
		if impact.sent < leastSent {
			continue
		}
		for _, other := range impacts {
			if impact.differsInErrors(other) || impact.differsInLatency(other) {
				return true
			}
		}
		impacts = append(impacts, impact)
	}
	return false
}

// differsInErrors asks for success rates that are five percentage points and three standard errors apart.
func (a faultImpact) differsInErrors(b faultImpact) bool {
	pooled := (a.succeeded + b.succeeded) / (a.sent + b.sent)
	standardError := math.Sqrt(pooled * (1 - pooled) * (1/a.sent + 1/b.sent))
	return math.Abs(a.succeeded/a.sent-b.succeeded/b.sent) > max(.05, 3*standardError)
}

// differsInLatency detects operations that wait out a fault while others are answered at once.
func (a faultImpact) differsInLatency(b faultImpact) bool {
	fast, slow := min(a.median, b.median), max(a.median, b.median)
	return fast > 0 && slow > max(10*fast, 100*time.Millisecond)
}
