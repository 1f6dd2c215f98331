package claims

import (
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file limits a claim to one workload.

const workloadPrefix = "workload="

// Workload has the facts that differ between the workloads of a load. Its fields are those of Facts.
type Workload struct {
	Name        string
	Planned     func(op string, from, to time.Duration) float64
	FewClients  string
	Congested   bool
	ManyClients bool
}

func (p *parser) workload(text string, at int) *Error {
	wrong := &Error{At: at, Len: len(text), Allowed: "one workload, for a metric of operations, such as read.p99{workload=reads}"}
	switch name := strings.TrimPrefix(text, workloadPrefix); {
	case name == "":
		wrong.Problem = "the workload has no name"
	case !p.claim.Metric.PerOp:
		wrong.Problem = p.claim.Metric.Name + " is measured for all workloads together"
	case p.claim.Workload != "":
		wrong.Problem = "a claim can only name one workload"
	default:
		p.claim.Workload = name
		return nil
	}
	return wrong
}

// findWorkload returns the facts of a workload, or nil if the history doesn't tell it apart.
func (f Facts) findWorkload(name string) *Workload {
	if at := slices.IndexFunc(f.Workloads, func(w Workload) bool { return w.Name == name }); at >= 0 {
		return &f.Workloads[at]
	}
	return nil
}

// narrowToWorkload returns the facts of the claim's workload. Without one, a claim about operations that only open loops have sent is
// judged by those loops, so that a closed loop beside them casts no doubt on it.
func (c Claim) narrowToWorkload(f Facts) Facts {
	switch w := f.findWorkload(c.Workload); {
	case c.Workload == "" && c.HeldRate:
		f.Recording = f.Recording.Paced()
	case c.Workload == "" && c.Metric.PerOp:
		f.Recording = f.Recording.For(c.Op)
	case w != nil && f.OfMember != nil:
		f.Recording, f.FewClients, f.Congested, f.ManyClients = f.OfMember(c.window()), w.FewClients, w.Congested, w.ManyClients
		if c.Member == "" {
			f.Planned = w.Planned
		}
	}
	return f
}

// doubtWorkload notes that the claim's workload wasn't measured, if that is so.
func (j *Judged) doubtWorkload(f Facts) {
	if j.Workload == "" || f.findWorkload(j.Workload) != nil {
		return
	}
	var names []string
	for _, w := range f.Workloads {
		names = append(names, w.Name)
	}
	if len(names) == 0 {
		j.unknown("the history doesn't say which workload sent each operation")
		return
	}
	j.unknown("there is no workload %s, only %s", j.Workload, strings.Join(names, ", "))
}

// workloadSubjects returns the figures that each of several workloads has of its own. Those of single phases are only measured for claims.
func workloadSubjects(w latency.Workload) (all []Claim) {
	stored := []string{"rate", "error_rate", "p50", "p90", "p99", "p99.9", "p99.99", "max", "mean"}
	for _, c := range Subjects(w.Ops) {
		c.Workload = w.Name
		if slices.Contains(stored, c.Metric.Name) && (c.Op == latency.All || slices.Contains(w.Ops, c.Op)) {
			all = append(all, c)
		}
	}
	return all
}
