package summary

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// derive computes a figure from the other fields of verdict.json. Runs and baselines of releases up to 0.4.0 only have those.
func (d Document) derive(c claims.Claim) (value float64, atLeast, known bool) {
	switch m := c.Metric; {
	case m.Counted:
		counted, _ := work.Find(m.Name) // the parser has found it
		value, known = d.Work.Value(counted)
	case d.Work != nil: // its times are simulated
	case c.Op == latency.Writes && d.Yield.Conflicts > d.Yield.Retries: // the other fields count conflicts among their operations
	case m.Name == "rate":
		value, known = d.deriveRate(c)
	case m.PerOp && m.Unit == claims.Duration:
		return d.deriveLatency(c)
	case m.Name == "recovery.max":
		return d.deriveRecovery()
	case c.Phase != latency.All:
	case m.OfMembers:
		value, known = d.Members[m.Name]
	case m.Unit == claims.Share:
		n := d.outcomes(c.Op)
		count := map[string]int64{"availability": n.OK, "error_rate": n.Fail + n.Info, "fail_rate": n.Fail, "unknown_rate": n.Info}[m.Name]
		total := n.OK + n.Fail + n.Info
		value, known = float64(count)/float64(max(1, total)), total > 0
	case m.Name == "leader_changes" && d.Elections != nil:
		value, known = float64(d.Elections.LeaderChanges), true
	}
	return value, false, known
}

func (d Document) outcomes(selector string) (sum OpLine) {
	for op, n := range d.Ops {
		if latency.Includes(selector, op) {
			sum = OpLine{sum.OK + n.OK, sum.Fail + n.Fail, sum.Info + n.Info}
		}
	}
	return sum
}

// latencySets returns those of a claim's operations, or nil if any is about another phase. Without faults, the whole load is quiet.
func (d Document) latencySets(c claims.Claim) (sets []LatencySet) {
	for _, op := range latency.Included(c.Op, slices.Sorted(maps.Keys(d.Latency))) {
		set := d.Latency[op]
		if set.Phase != c.Phase && (c.Phase != latency.All || d.FaultCount() > 0) {
			return nil
		}
		sets = append(sets, set)
	}
	return sets
}

func (d Document) deriveRate(c claims.Claim) (rate float64, known bool) {
	sets := d.latencySets(c)
	for _, set := range sets {
		rate += set.PerSecond
	}
	if n := d.outcomes(c.Op); sets == nil && c.Phase == latency.All && d.Seconds > 0 {
		return float64(n.OK) / d.Seconds, n != OpLine{}
	}
	return rate, sets != nil
}

func (d Document) deriveLatency(c claims.Claim) (seconds float64, atLeast, known bool) {
	sets, name := d.latencySets(c), c.Metric.Name
	if len(sets) != 1 || sets[0].PerSecond == 0 {
		return 0, false, false
	}
	set := sets[0]
	if d.Metrics != nil && c.Metric.Quantile > .5 && float64(set.Count)*(1-c.Metric.Quantile) < latency.LeastBeyond {
		return 0, false, false
	}
	seconds = map[string]float64{"p50": set.P50, "p99": set.P99, "p99.9": set.P999, "mean": set.Mean, "max": set.Max}[name] / 1000
	atLeast = slices.Contains(strings.Fields(set.AtLeast), name) || name == "mean" && set.Unanswered > 0
	return seconds, atLeast, seconds > 0 && (!atLeast || seconds >= claims.LeastBound.Seconds())
}

func (d Document) deriveRecovery() (seconds float64, atLeast, known bool) {
	atLeast = d.FaultCount() > len(d.Faults)
	for _, f := range d.Faults {
		if took := cmp.Or(f.Resumed, f.ResumedAtLeast, f.FirstOK); took != nil {
			seconds, known = max(seconds, *took), true
		}
		atLeast = atLeast || f.Resumed == nil
	}
	return seconds, atLeast, known
}
