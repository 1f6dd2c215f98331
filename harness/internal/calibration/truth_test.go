package calibration

import (
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// truth is what an application sees that sends each request when it is due, to the members in turn.
type truth struct {
	length                 time.Duration
	due, refused, timedOut int             // of the requests that were due in the measured load
	answers                int             // that came during it
	latencies              []time.Duration // in ascending order; what they would have been without a timeout
}

func truthOf(m model, load scenarios.Load) truth {
	arrival := workloads.Constant(float64(load.Rate))
	if load.Arrival == "poisson" {
		arrival = workloads.Poisson(float64(load.Rate), seed.Seed(m.seed).Stream("pace", 0))
	}
	t := truth{length: load.Duration}
	start, end := load.Warmup, load.Warmup+load.Duration
	free := make([]time.Duration, m.members)
	for n := 0; arrival(n) < end; n++ {
		due, member := arrival(n), n%m.members
		latency, refused := m.fate(member, n/m.members)
		if !refused {
			admitted := max(due, free[member])
			if admitted >= m.stallFrom {
				admitted = max(admitted, m.stallFrom+m.stallFor)
			}
			free[member] = admitted + m.admission()
			latency += free[member] - due
			if answer := due + latency; answer >= start && answer < end && latency < load.Timeout {
				t.answers++
			}
		}
		if due < start {
			continue
		}
		t.due++
		if refused {
			t.refused++
			continue
		}
		t.latencies = append(t.latencies, latency)
		if latency >= load.Timeout {
			t.timedOut++
		}
	}
	slices.Sort(t.latencies)
	return t
}

func (t truth) rate() float64 { return float64(t.answers) / t.length.Seconds() }

func (t truth) offered() float64 { return float64(t.due) / t.length.Seconds() }

func (t truth) percent(count int) float64 { return 100 * float64(count) / float64(t.due) }

func (t truth) mean() (mean time.Duration) {
	for _, latency := range t.latencies {
		mean += latency
	}
	return mean / time.Duration(len(t.latencies))
}

// quantile goes by the nearest rank.
func (t truth) quantile(q float64) time.Duration {
	return t.latencies[int(math.Ceil(q*float64(len(t.latencies))))-1]
}

// servedWithin returns the share of all requests that were served in less than some time. A refused one never was.
func (t truth) servedWithin(limit time.Duration) float64 {
	served, _ := slices.BinarySearch(t.latencies, limit)
	return float64(served) / float64(t.due)
}
