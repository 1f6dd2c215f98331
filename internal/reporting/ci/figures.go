package ci

import (
	"slices"

	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// figure is a value from the metrics table.
type figure struct {
	claims.Claim
	units.Quantity
	claimed bool
}

// figuresOf returns a run's figures for the whole load, and those that its claims are about. A group with only one kind of operation
// is left out.
func figuresOf(s *summary.Summary) (all []figure) {
	d := s.Document()
	claimed := d.ClaimedMetrics()
	others := slices.DeleteFunc(d.MetricNames(), func(name string) bool { return slices.Contains(claimed, name) })
	for i, name := range slices.Concat(claimed, others) {
		c, _ := claims.ParseName(name) // the names are canonical
		duplicate := slices.Contains(latency.Groups, c.Op) && len(latency.Included(c.Op, s.Latency.Ops)) == 1 && !s.Latency.OmitsConflicts(c.Op)
		if quantity, known := d.Measure(name); known && (i < len(claimed) || !duplicate) {
			all = append(all, figure{c, quantity, i < len(claimed)})
		}
	}
	return all
}

// scaled returns the figure in a unit that suits a chart.
func (f figure) scaled() (value float64, unit string) {
	switch f.Quantity.Unit {
	case units.Time:
		return 1000 * f.Value, "ms"
	case units.Share:
		return 100 * f.Value, "%"
	case units.PerSecond:
		return f.Value, "ops/s"
	}
	return f.Value, string(f.Quantity.Unit)
}
