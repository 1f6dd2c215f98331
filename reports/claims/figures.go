package claims

import (
	"math"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// ParseName reads the name of a figure, which is a claim without its comparison: "read.p99{quiet}". Its error is an *Error.
func ParseName(name string) (Claim, error) { return parse(name, (*parser).metric, (*parser).phase) }

// Name returns the canonical name of the figure that a claim is about.
func (c Claim) Name() string {
	name := c.Metric.Name
	if c.Metric.PerOp {
		name = c.Op + "." + name
	}
	var scope []string
	if c.Phase != latency.All && !c.Metric.WholeRun {
		scope = append(scope, c.Phase)
	}
	if c.To > 0 {
		scope = append(scope, units.FormatDuration(c.From)+".."+units.FormatDuration(c.To))
	}
	if c.Member != "" {
		scope = append(scope, memberPrefix+string(c.Member))
	}
	if c.Workload != "" {
		scope = append(scope, workloadPrefix+c.Workload)
	}
	if scope == nil {
		return name
	}
	return name + "{" + strings.Join(scope, ",") + "}"
}

// storedPercentiles are those that every run stores, if it has enough samples for them.
var storedPercentiles = []string{"50", "75", "90", "95", "99", "99.9", "99.99"}

// Subjects returns a claim without a comparison for each figure that a run with these operations can have, in the table's order.
func Subjects(ops []string) (all []Claim) {
	for _, op := range slices.Concat(latency.Groups, ops, []string{""}) {
		for _, m := range Metrics {
			if m.PerOp != (op != "") || m.Unit == Truth {
				continue
			}
			for _, variant := range m.variants() {
				all = append(all, Claim{Metric: variant, Unit: m.Unit, Op: op, Phase: latency.All})
			}
		}
	}
	return all
}

// variants returns the metrics that a row of the table stands for, and that have no row of their own.
func (m Metric) variants() (all []Metric) {
	switch {
	case m.isMedian():
		for _, digits := range storedPercentiles {
			percentile, _ := find(m.family() + digits) // they are all valid
			if percentile.isMedian() || !slices.Contains(Metrics, percentile) {
				all = append(all, percentile)
			}
		}
	case m.Counted:
		counted, _ := work.Find(m.Name) // the table is made of those
		for _, counted.Role = range work.Roles {
			all = append(all, workMetric(counted))
		}
	default:
		all = []Metric{m}
	}
	return all
}

// Figures measures every metric of a run, and whatever else its claims are about. It returns them by name. Phases only have figures of
// their own if the run had faults.
func Figures(f Facts, stated []Claim) map[string]units.Quantity {
	if f.Recording.Untimed {
		return nil
	}
	phases := []string{latency.All}
	if (Claim{}).coversFault(f.Recording) {
		phases = append(phases, latency.Quiet, latency.Faulty, latency.Recovery)
	}
	figures := map[string]units.Quantity{}
	add := func(c Claim, f Facts) {
		if quantity, measured := c.figure(f); measured {
			figures[c.Name()] = quantity
		}
	}
	for _, c := range stated {
		add(c, f)
	}
	for _, member := range f.Recording.Members {
		own := Claim{Metric: Metric{OfMembers: true}, Member: member.Node}.narrow(f) // selecting its statuses once saves time
		own.histograms = map[[2]string]*latency.Histogram{}
		for _, c := range memberSubjects(member.Node, phases) {
			add(c, own)
		}
	}
	for _, workload := range f.Recording.Workloads {
		own := f
		own.histograms = map[[2]string]*latency.Histogram{}
		for _, c := range workloadSubjects(workload) {
			add(c, own)
		}
	}
	f.histograms = map[[2]string]*latency.Histogram{}
	measuredAs := map[string]string{} // for a set of operations, the first name that stood for it
	for _, c := range Subjects(f.Recording.Ops) {
		twin := c
		if c.Metric.PerOp {
			ops := strings.Join(latency.Included(c.Op, f.Recording.Ops), " ")
			if ops == "" {
				continue
			}
			if f.Recording.OmitsConflicts(c.Op) {
				ops += " without conflicts"
			}
			if measuredAs[ops] == "" {
				measuredAs[ops] = c.Op
				clear(f.histograms) // they are large
			}
			twin.Op = measuredAs[ops]
		}
		for _, phase := range phases {
			c.Phase, twin.Phase = phase, phase
			if quantity, known := figures[twin.Name()]; known {
				figures[c.Name()] = quantity
			} else if twin.Op == c.Op {
				add(c, f)
			}
		}
	}
	return figures
}

// memberSubjects returns the figures that each member has of its own. Only those of its operations are also measured by phase.
func memberSubjects(member history.NodeID, phases []string) (all []Claim) {
	stored := []string{"rate", "error_rate", "p50", "p90", "p99", "max", "mean", "unavailable.max"}
	for _, c := range Subjects(nil) {
		c.Member = member
		switch {
		case c.Op == latency.All && slices.Contains(stored, c.Metric.Name):
			for _, c.Phase = range phases {
				all = append(all, c)
			}
		case c.Op == "" && (c.Metric.OfMembers || slices.Contains(stored, c.Metric.Name)):
			all = append(all, c)
		}
	}
	return all
}

// figure measures what a claim is about, with the function that also judges it.
func (c Claim) figure(f Facts) (quantity units.Quantity, measured bool) {
	m := c.Metric
	unmeasured := c.Workload != "" && f.findWorkload(c.Workload) == nil
	if unmeasured || m.Unit == Truth || f.Work != nil && !m.Counted && !m.Timeless {
		return quantity, false
	}
	f = c.narrow(f)
	j := c.measure(f)
	j.omitted.withheld = j.withheldShare(f)
	j.markWithheld(f)
	quantity = m.Unit.Quantity(j.Value)
	quantity.AtLeast, quantity.AtMost = j.AtLeast, j.AtMost
	// A high percentile of a few faults is just their maximum.
	redundant := c.Expr == "" && m.WholeRun && m.Timeless && m.Quantile > .5 && m.Quantile < 1 && float64(j.N)*(1-m.Quantile) < .999
	meaningless := j.unsupported || j.AtLeast && m.Unit == Duration && !m.Gap && j.Value < float64(LeastBound)
	return quantity, !redundant && !meaningless && !math.IsNaN(j.Value) && !math.IsInf(j.Value, 0)
}

// measure finds the value of a claim's metric in facts that are already narrowed, and doesn't judge it.
func (c Claim) measure(f Facts) Judged {
	c.Unit, c.Sign, c.Limit = c.Metric.Unit, "", 0
	j := Judged{Claim: c, Value: math.NaN(), part: 1, observed: true}
	c.Metric.measurer()(&j, f)
	return j
}

// valueOnly reports whether there is no limit to judge the value by.
func (j *Judged) valueOnly() bool { return j.Sign == "" }
