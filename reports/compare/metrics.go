package compare

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// metric is something that runs are compared by.
type metric struct {
	claims.Metric
	name  string
	value func(Run) (units.Quantity, bool)
}

// rowUnit returns the unit of a metric's row, and the factor that converts a quantity to it.
func (m metric) rowUnit() (name string, scale float64) {
	switch m.Unit {
	case claims.Duration:
		return "ms", 1000
	case claims.Rate:
		return "/s", 1
	case claims.Share:
		return "%", 100
	case claims.Bytes:
		return "bytes", 1
	}
	return "count", 1
}

// values returns what the runs have measured, in the row's unit.
func (m metric) values(runs []Run) (all []float64) {
	_, scale := m.rowUnit()
	for _, r := range runs {
		if quantity, known := m.value(r); known {
			all = append(all, quantity.Value*scale)
		}
	}
	return all
}

// mostlyLowerBounds reports whether the median of the runs may be higher than they show.
func (m metric) mostlyLowerBounds(runs []Run) bool {
	bounds := 0
	for _, r := range runs {
		if quantity, known := m.value(r); known && quantity.AtLeast {
			bounds++
		}
	}
	return bounds > 0 && 2*bounds >= len(m.values(runs))
}

// isSpeed reports whether the metric is a rate or a latency of operations.
func (m metric) isSpeed() bool { return m.PerOp && m.Unit != claims.Share }

// decides reports whether the metric counts without a claim about it.
func (m metric) decides() bool { return m.isSpeed() || m.Negligible > 0 }

// metricsOf returns those that get a row: p50, p99, and the rate of each operation, the error rate, and those of the whole cluster.
func metricsOf(base, other []Run) (all []metric) {
	ops := map[string]bool{}
	for _, r := range slices.Concat(base, other) {
		for op := range r.Document.Latency {
			ops[op] = true
		}
	}
	for _, op := range slices.Sorted(maps.Keys(ops)) {
		worked := !slices.ContainsFunc(base, func(r Run) bool { return r.Document.Ops[op].OK == 0 })
		for _, statistic := range []string{"p50", "p99", "rate"} {
			all = append(all, typicalMetric(op, statistic, worked))
		}
	}
	for _, c := range claims.Subjects(nil) {
		m := c.Metric
		ofCluster := !m.PerOp && !m.Counted && (m.OfMembers || strings.HasSuffix(m.Name, ".max") || m.Unit == claims.Number)
		if ofCluster || c.Op == latency.All && m.Negligible > 0 {
			all = append(all, claimedMetric(c))
		}
	}
	return all
}

// typicalMetric is a statistic of an operation in the quiet phase, or in the whole load if there was none. If the operation worked in the
// base, never succeeding counts as a rate of 0.
func typicalMetric(op, statistic string, worked bool) metric {
	c, _ := claims.ParseName(statistic) // the callers' are valid
	return metric{c.Metric, op + " " + statistic, func(r Run) (units.Quantity, bool) {
		set := r.Document.Latency[op]
		if statistic == "rate" {
			return c.Unit.Quantity(set.PerSecond), set.PerSecond > 0 || worked && neverSucceeds(r.Document.Ops[op])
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
	return metric{c.Metric, c.Name(), func(r Run) (units.Quantity, bool) {
		quantity, known := r.Document.Measure(c.Name())
		if known || !c.Metric.PerOp || c.Metric.Unit != claims.Duration {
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
