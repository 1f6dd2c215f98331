package compare

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// metric is something that runs are compared by.
type metric struct {
	claims.Metric
	name     string // as in a claim
	id       string // Row.Metric, if that isn't the name
	op       string // "" = it isn't about an operation
	workload string // "" = it is about all of them
	figure   string // its key in summary.Document.Delayed
	value    func(Run) (units.Quantity, bool)
	// claimed says that the runs' own scenario has a claim about it.
	claimed bool
	// disturbed marks a rate or a latency during or after faults, which varies too much between runs for the usual rules.
	disturbed bool
	// ungated marks a metric that only has a row because of such a claim, but rests on too few events to decide.
	ungated bool
}

// rowUnits has the unit of a row for each unit of a quantity, and the factor that converts to it.
var rowUnits = map[units.Unit]rowUnit{
	units.Time: {"ms", 1000}, units.PerSecond: {"/s", 1}, units.Share: {"%", 100}, units.Bytes: {"bytes", 1}, units.Number: {"count", 1},
}

type rowUnit struct {
	name  string
	scale float64
}

func (m metric) rowUnit() rowUnit { return rowUnits[m.Unit.Quantity(0).Unit] }

// values returns what the runs have measured, in the row's unit.
func (m metric) values(runs []Run) (all []float64) {
	for _, r := range runs {
		if quantity, known := m.quantity(r); known {
			all = append(all, quantity.Value*m.rowUnit().scale)
		}
	}
	return all
}

// quantity returns what a run has measured, or what it might have measured if it is undelayed.
func (m metric) quantity(r Run) (units.Quantity, bool) {
	quantity, known := m.value(r)
	if !r.undelayed {
		return quantity, known
	}
	const least = .001 // so that ratios stay finite
	own := max(least, 1-m.delayedShare(r.Document))
	if m.Higher {
		own = 1 / own
	}
	quantity.Value *= own
	return quantity, known
}

// delayedShare returns how much of the metric the machine may have caused in a run. For a rate or a latency that the run says nothing
// about, the largest share of the others stands in. Any other metric may be all delay.
func (m metric) delayedShare(d summary.Document) float64 {
	name := strings.TrimSuffix(m.figure, "{"+latency.Quiet+"}")
	if share, measured := d.Delayed[name]; measured {
		return share
	}
	if !m.isSpeed() || len(d.Delayed) == 0 {
		return 1
	}
	largest := 0.0
	for op := range d.Latency {
		for _, statistic := range typicalStatistics {
			largest = max(largest, d.Delayed[op+"."+statistic])
		}
	}
	return largest
}

var typicalStatistics = []string{"p50", "p99", "mean", "rate"}

// mostlyLowerBounds reports whether the median of the runs may be higher than they show.
func (m metric) mostlyLowerBounds(runs []Run) bool {
	return m.mostly(runs, func(q units.Quantity) bool { return q.AtLeast })
}

// markOfMedian returns what stands before the median of the runs if it is only a bound.
func (m metric) markOfMedian(runs []Run) string {
	return units.BoundMark(m.mostlyLowerBounds(runs), m.mostly(runs, func(q units.Quantity) bool { return q.AtMost }))
}

// mostly reports whether at least half of the runs that have the metric have a kind of value.
func (m metric) mostly(runs []Run, is func(units.Quantity) bool) bool {
	count := 0
	for _, r := range runs {
		if quantity, known := m.value(r); known && is(quantity) {
			count++
		}
	}
	return count > 0 && 2*count >= len(m.values(runs))
}

// isSpeed reports whether the metric is a rate or a latency of operations.
func (m metric) isSpeed() bool { return m.PerOp && m.Unit != claims.Share }

// decides reports whether the metric counts without a claim about it.
func (m metric) decides() bool { return !m.ungated && (m.isSpeed() || m.Negligible > 0 || m.claimed) }

// metricsOf returns those that get a row: p50, p99, the mean, and the rate of each operation in each phase, the error rate, those of the
// whole cluster, and those that the scenario's claims are about.
func metricsOf(base, other []Run) (all []metric) {
	ops := map[string]summary.LatencySet{}
	faulty := false
	for _, r := range slices.Concat(base, other) {
		maps.Copy(ops, r.Document.Latency)
		faulty = faulty || r.Document.FaultCount() > 0
	}
	for _, op := range slices.Sorted(maps.Keys(ops)) {
		worked := !slices.ContainsFunc(base, func(r Run) bool { return r.Document.Ops[op].OK == 0 })
		for _, statistic := range typicalStatistics {
			m := typicalMetric(op, statistic, worked)
			if faulty && ops[op].Phase == latency.Quiet {
				m.name += "{" + latency.Quiet + "}"
			}
			all = append(all, m)
		}
	}
	for _, c := range claims.Subjects(nil) {
		m := c.Metric
		ofCluster := !m.PerOp && !m.Counted && (m.OfMembers || strings.HasSuffix(m.Name, ".max") || m.Unit == claims.Number)
		if ofCluster || m.Negligible > 0 && (!m.PerOp || c.Op == latency.All) {
			all = append(all, claimedMetric(c))
		}
	}
	if len(other) == 0 {
		return all
	}
	all = withClaimed(all, other[0].Document)
	for _, m := range slices.Backward(disturbedMetrics(slices.Sorted(maps.Keys(ops)))) {
		// Runs may have no recovery phase, or too few operations in a phase for a p99.
		measured := min(len(m.values(base)), len(m.values(other))) >= LeastRuns
		if measured && !slices.ContainsFunc(all, func(claimed metric) bool { return claimed.name == m.name }) {
			all = slices.Insert(all, len(ops)*len(typicalStatistics), m) // after those of the quiet phase
		}
	}
	return all
}

// disturbedMetrics returns the typical statistics of operations during and after faults. The rate of a recovery isn't among them: it is
// higher for a store that has built up a longer backlog.
func disturbedMetrics(ops []string) (all []metric) {
	for _, phase := range []string{latency.Faulty, latency.Recovery} {
		for _, op := range ops {
			for _, statistic := range typicalStatistics {
				c, err := claims.ParseName(op + "." + statistic + "{" + phase + "}")
				if err != nil || c.Unit == claims.Rate && phase == latency.Recovery {
					continue
				}
				m := claimedMetric(c)
				m.disturbed, m.value = true, func(r Run) (units.Quantity, bool) { return r.Document.Measure(m.name) }
				all = append(all, m)
			}
		}
	}
	return all
}

// withClaimed adds the metrics that a run's scenario has claims about, and lets them decide. Counts and longest times don't, because they
// rest on single events, and neither do shares, for which the error rate stands.
func withClaimed(all []metric, d summary.Document) []metric {
	for _, name := range d.ClaimedMetrics() {
		c, _ := claims.ParseName(name) // the names are canonical
		longest := c.Unit == claims.Duration && strings.HasSuffix(c.Metric.Name, "max")
		gated := !longest && c.Unit != claims.Number && c.Unit != claims.Share
		typical := !c.Partial() && (c.Phase == latency.Quiet || d.FaultCount() == 0)
		at := slices.IndexFunc(all, func(m metric) bool { return m.name == name || typical && m.id == c.Op+" "+c.Metric.Name })
		if at < 0 {
			at, all = len(all), append(all, claimedMetric(c))
			all[at].ungated = !gated
		}
		all[at].claimed = gated
	}
	return all
}

// typicalMetric is a statistic of an operation in the quiet phase, or in the whole load if there was none. If the operation worked in the
// base, never succeeding counts as a rate of 0.
func typicalMetric(op, statistic string, worked bool) metric {
	c, _ := claims.ParseName(statistic) // the callers' are valid
	name := op + "." + statistic
	return metric{Metric: c.Metric, name: name, id: op + " " + statistic, op: op, figure: name, value: func(r Run) (units.Quantity, bool) {
		set := r.Document.Latency[op]
		if statistic == "rate" {
			return c.Unit.Quantity(set.PerSecond), set.PerSecond > 0 || worked && neverSucceeds(r.Document.Ops[op])
		}
		if statistic == "mean" { // a few unanswered operations are left to the error rate
			return units.Quantity{Unit: units.Time, Value: set.Mean / 1000, AtLeast: lowerBound(set, "p99")}, set.PerSecond > 0 && set.Mean > 0
		}
		milliseconds := set.P50
		if statistic == "p99" {
			milliseconds = set.P99
		}
		quantity := units.Quantity{Unit: units.Time, Value: milliseconds / 1000, AtLeast: lowerBound(set, statistic)}
		return quantity, set.PerSecond > 0 && !(quantity.AtLeast && millis(milliseconds) < claims.LeastBound)
	}}
}

// claimedMetric is what a claim is about. A latency that a run hasn't stored is read from its histogram log.
func claimedMetric(c claims.Claim) metric {
	return metric{Metric: c.Metric, name: c.Name(), op: c.Op, workload: c.Workload, figure: c.Name(), value: func(r Run) (units.Quantity, bool) {
		quantity, known := r.Document.Measure(c.Name())
		if known || c.Partial() || !c.Metric.PerOp || c.Metric.Unit != claims.Duration {
			return quantity, known
		}
		h := r.Histogram(c.Op, c.Phase)
		took := h.Quantile(cmp.Or(c.Metric.Quantile, 1))
		switch c.Metric.Name {
		case "mean":
			took = h.Mean()
		case "stddev":
			took = h.StdDev()
		}
		return units.Quantity{Unit: units.Time, Value: took.Seconds()}, h.Count() > 0
	}}
}
