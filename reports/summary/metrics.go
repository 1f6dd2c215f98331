package summary

import (
	"maps"
	"slices"
	"strconv"

	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// FiguresFile has all the Figures of a run. verdict.json only has room for the main ones.
const FiguresFile = "metrics.json"

// Figures are the values of a run's metrics, by the names that claims use. They are in seconds, bytes, operations per second, or shares
// from 0 to 1.
type Figures struct {
	Metrics     map[string]float64 `json:"metrics,omitempty"`
	LowerBounds []string           `json:"lower_bounds,omitempty"` // the metrics whose true values may be higher
	UpperBounds []string           `json:"upper_bounds,omitempty"` // the metrics whose true values may be lower
}

// FiguresOf returns all figures of a run, with nine significant digits.
func FiguresOf(s *Summary) (f Figures) {
	for _, name := range slices.Sorted(maps.Keys(s.figures)) {
		quantity := s.figures[name]
		quantity.Value, _ = strconv.ParseFloat(strconv.FormatFloat(quantity.Value, 'g', 9, 64), 64) // it is a number
		f.add(name, quantity)
	}
	return f
}

func (f *Figures) add(name string, quantity units.Quantity) {
	if f.Metrics == nil {
		f.Metrics = map[string]float64{}
	}
	f.Metrics[name] = quantity.Value
	if quantity.AtLeast && !slices.Contains(f.LowerBounds, name) {
		f.LowerBounds = append(f.LowerBounds, name)
	}
	if quantity.AtMost && !slices.Contains(f.UpperBounds, name) {
		f.UpperBounds = append(f.UpperBounds, name)
	}
}

// lookUp returns the figure with a canonical name, without its unit.
func (f Figures) lookUp(name string) (units.Quantity, bool) {
	value, known := f.Metrics[name]
	return units.Quantity{Value: value, AtLeast: slices.Contains(f.LowerBounds, name), AtMost: slices.Contains(f.UpperBounds, name)}, known
}

// mainFigures returns the claimed figures, and those of the whole load that no other field of verdict.json has.
func (d Document) mainFigures() (main Figures) {
	names := d.ClaimedMetrics()
	for _, c := range claims.Subjects(nil) {
		m := c.Metric
		if c.Op == latency.All || m.Name == "availability" || !m.PerOp && !m.OfMembers && !m.Counted {
			names = append(names, c.Name())
		}
	}
	for _, name := range names {
		if quantity, known := d.lookUp(name); known {
			main.add(name, quantity)
		}
	}
	return main
}

// Measure returns a figure of the run, such as "read.p99{quiet}".
func (d Document) Measure(name string) (units.Quantity, bool) {
	c, err := claims.ParseName(name)
	if err != nil {
		return units.Quantity{}, false
	}
	if _, known := d.Metrics[c.Name()]; !known && c.Phase == latency.Quiet && d.FaultCount() == 0 {
		c.Phase = latency.All
	}
	quantity, known := d.lookUp(c.Name())
	quantity.Unit = c.Unit.Quantity(0).Unit
	if !known && !c.Partial() && !d.Untimed {
		quantity.Value, quantity.AtLeast, known = d.derive(c)
	}
	return quantity, known
}

// MetricNames lists the run's figures for the whole load, in the order of the metrics table.
func (d Document) MetricNames() (names []string) {
	for _, c := range claims.Subjects(slices.Sorted(maps.Keys(d.Ops))) {
		if _, known := d.Measure(c.Name()); known {
			names = append(names, c.Name())
		}
	}
	return names
}

// ClaimedMetrics lists the figures that the run's claims are about.
func (d Document) ClaimedMetrics() (names []string) {
	for _, line := range d.Claims {
		if c, err := claims.Parse(line.Expr); err == nil && c.Unit != claims.Truth && !slices.Contains(names, c.Name()) {
			names = append(names, c.Name())
		}
	}
	return names
}
