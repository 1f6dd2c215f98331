package claims

import (
	"maps"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Used is what one member used in a second of the load.
type Used struct {
	Second int
	Node   history.NodeID
	*history.Usage
}

// UsedIn returns what members used in the seconds of a recording. A measurement counts for the second that has its middle.
func UsedIn(r *latency.Recording, statuses []history.Status) (all []Used) {
	for i := range statuses {
		s := &statuses[i]
		if s.Usage == nil {
			continue
		}
		if middle := (s.Usage.From+s.Usage.To)/2 - r.Start; middle >= 0 && middle < r.Length {
			all = append(all, Used{int(middle / time.Second), s.Node, s.Usage})
		}
	}
	return all
}

// Sum is the number of all timings in a list of history.Usage.
func Sum(counts []int64) (n int64) {
	for _, count := range counts {
		n += count
	}
	return n
}

func (j *Judged) unmeasured() { j.unknown("it was not measured in %s", j.place()) }

// inPhase returns the measurements of all seconds that the claim's phase has a part of.
func (j *Judged) inPhase(r *latency.Recording, used []Used) []Used {
	seconds := r.Seconds(j.Phase, false)
	return slices.DeleteFunc(used, func(u Used) bool {
		_, found := slices.BinarySearch(seconds, u.Second)
		return !found
	})
}

// peak is the highest value of any member.
func peak(of func(Used) int64) measure {
	return func(j *Judged, f Facts) {
		r, used := f.Recording, UsedIn(f.Recording, f.Statuses)
		var most int64
		var node history.NodeID
		for _, u := range j.inPhase(r, used) {
			if j.N++; of(u) > most {
				most, node = of(u), u.Node
			}
		}
		if most == 0 {
			j.unmeasured()
			return
		}
		j.exactly(float64(most))
		j.Why = string(node)
	}
}

// database is the largest of the sizes that the members reported last in the claim's phase, or near the end of the load.
func (j *Judged) database(f Facts) {
	const lag = 500 * time.Millisecond // until the last writes are committed, and a poll has seen that
	r, sizes := f.Recording, map[history.NodeID]int64{}
	for i := range f.Statuses {
		s := &f.Statuses[i]
		counts := s.At >= r.Start+r.Length*9/10 // a short load may end between two polls
		if j.Phase != latency.All {
			counts = history.PhaseAt(r.Phases, s.At) == j.Phase
		}
		if counts && s.DBBytes > 0 && s.At <= r.Start+r.Length+lag {
			sizes[s.Node] = s.DBBytes
		}
	}
	if j.N = int64(len(sizes)); j.N == 0 {
		j.unmeasured()
		return
	}
	j.exactly(float64(slices.Max(slices.Collect(maps.Values(sizes)))))
}

// quotient is what all members used in the full seconds of the phase, divided by a count; nil = that of answered operations.
// Operations are counted even if usage was lost, so a second is left out unless every member's usage is complete.
func quotient(amount, count func(Used) int64) measure {
	return func(j *Judged, f Facts) {
		r, used := f.Recording, UsedIn(f.Recording, f.Statuses)
		var members []history.NodeID
		for i := range f.Statuses {
			members = distinct.Append(members, f.Statuses[i].Node)
		}
		bySecond, reported, incomplete := map[int]second{}, map[int][]history.NodeID{}, map[int]bool{}
		for _, u := range used {
			s := bySecond[u.Second]
			if s.part += amount(u); count != nil {
				s.total += count(u)
			} else {
				s.total = r.Answered(latency.All, u.Second)
				reported[u.Second] = distinct.Append(reported[u.Second], u.Node)
				incomplete[u.Second] = incomplete[u.Second] || u.Incomplete
			}
			bySecond[u.Second] = s
		}
		var s sample
		for _, n := range r.Seconds(j.Phase, true) {
			complete := count != nil || len(reported[n]) == len(members) && !incomplete[n]
			if measured, ok := bySecond[n]; ok && complete {
				s = append(s, measured)
				j.N += measured.total
			}
		}
		if j.N == 0 || !slices.ContainsFunc(used, func(u Used) bool { return amount(u) > 0 }) {
			j.unmeasured()
			return
		}
		j.estimate(s, func(batch sample) float64 {
			if part, total := batch.sums(); total > 0 {
				return part / total
			}
			return math.NaN() // nothing to divide by
		})
	}
}

// bucket is a quantile of the slowest member. Members only count timings by powers of two, so the interval is the bucket that has it.
func bucket(of func(Used) []int64) measure {
	return func(j *Judged, f Facts) {
		r, used := f.Recording, UsedIn(f.Recording, f.Statuses)
		sums := map[history.NodeID][]int64{}
		for _, u := range j.inPhase(r, used) {
			for i, n := range of(u) {
				if i == len(sums[u.Node]) {
					sums[u.Node] = append(sums[u.Node], 0)
				}
				sums[u.Node][i] += n
				j.N += n
			}
		}
		if j.N == 0 {
			j.unmeasured()
			return
		}
		j.Value = -1
		for _, counts := range sums {
			if value, lo, hi := bucketOf(counts, j.Metric.Quantile); value > j.Value {
				j.Value, j.Lo, j.Hi = value, lo, hi
			}
		}
	}
}

// bucketOf returns a quantile in nanoseconds, as Prometheus estimates it, and the bounds of its bucket.
func bucketOf(counts []int64, q float64) (value, lo, hi float64) {
	rank := q * float64(Sum(counts))
	hi = float64(time.Millisecond)
	for _, n := range counts {
		if n > 0 && rank <= float64(n) {
			return lo + (hi-lo)*rank/float64(n), lo, hi
		}
		rank, lo, hi = rank-float64(n), hi, 2*hi
	}
	return 0, 0, 0
}

// Measure returns the value of a metric of the members over the whole load, in nanoseconds or bytes; NaN if it wasn't measured.
func (m Metric) Measure(f Facts) float64 {
	return Judge(Claim{Metric: m, Unit: m.Unit, Phase: latency.All, Sign: ">="}, f).Value
}
