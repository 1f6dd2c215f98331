package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/reports/summary"
)

// hardware are the entries of a run's environment that say how fast its machine is. The host's name isn't among them, because a CI system
// gives a new one to each of its equal machines.
var hardware = []string{"platform", "processors", "cpu"}

// otherMachines says how the machines of two sides differ, or returns "". It only compares the entries that all runs have.
func otherMachines(base, other []Run) string {
	all := slices.Concat(base, other)
	known := slices.DeleteFunc(slices.Clone(hardware), func(name string) bool {
		return slices.ContainsFunc(all, func(r Run) bool { return r.Document.Env[name] == "" })
	})
	machine := func(d summary.Document) string {
		var words []string
		for _, name := range known {
			if words = append(words, d.Env[name]); name == "processors" {
				words = append(words, name)
			}
		}
		return strings.Join(words, " ")
	}
	a, b := distinct(base, machine), distinct(other, machine)
	if len(a) == 0 || len(b) == 0 || slices.Equal(a, b) {
		return ""
	}
	return fmt.Sprintf("the runs used different machines: %s vs. %s", list(a), list(b))
}

// disturbed returns why a run may have been slower than its store, or "".
func (r Run) disturbed() string {
	return cmp.Or(r.Document.Fidelity.Busy, r.Document.Fidelity.Untrusted)
}

func undisturbed(runs []Run) []Run {
	return slices.DeleteFunc(slices.Clone(runs), func(r Run) bool { return r.disturbed() != "" })
}

// doubt returns why the machine, and not the code, may have decided a verdict about speed, or "". slower is that verdict, and holds says
// whether other runs lead to it, too.
//
// A busy machine only makes runs slower. So it can fake a regression if the new runs were disturbed, and hide one if the base was
// disturbed more.
func (c *Comparison) doubt(slower bool, change float64, holds func(base, other []Run) bool) string {
	if c.machines != "" {
		return c.machines
	}
	if c.equallyBusy(change) {
		return ""
	}
	base, other := undisturbed(c.Base), undisturbed(c.New)
	enough := func(runs []Run) bool { return len(runs) >= LeastRuns/2 }
	switch {
	case slower && len(other) < len(c.New) && !(enough(other) && holds(c.Base, other)):
		return busy("new", c.New)
	case !slower && len(base) < len(c.Base) && (len(other) == len(c.New) || c.baseWasBusier()) && !(enough(base) && holds(base, c.New)):
		return busy("base", c.Base)
	}
	return ""
}

func (c *Comparison) interleaved() bool {
	return interleaved(chronological(c.Base), chronological(c.New))
}

// equallyBusy reports whether the machine has disturbed both sides alike. Taking turns ensures that, unless the disturbance has followed
// the turns. Otherwise, other programs must have used as much CPU time, and the load generator must have waited as long for a CPU: the
// first of these alone stops growing once the machine is full. That is only a rough match, so it only counts for a gross change.
func (c *Comparison) equallyBusy(change float64) bool {
	if c.interleaved() {
		base, other, difference := chronological(c.Base), chronological(c.New), 0
		for i := range base {
			switch {
			case base[i].calmerThan(other[i]):
				difference++
			case other[i].calmerThan(base[i]):
				difference--
			}
		}
		return 2*max(difference, -difference) <= len(c.Base)
	}
	for _, sign := range contentionSigns {
		base, other := medianOf(c.Base, sign), medianOf(c.New, sign)
		if min(base, other) <= 0 || max(base, other) > similarContention*min(base, other) {
			return false
		}
	}
	const grossFactor = 1.5
	return max(1+change, 1/(1+change)) >= grossFactor
}

// calmerThan reports whether a run is known to have escaped what disturbed another. A load may be too short to measure other programs,
// and the same amount of them may only count as busy beside a build that needs more CPU time.
func (r Run) calmerThan(other Run) bool {
	const shortLoad = 3 // seconds
	own, theirs := r.Document.Fidelity.CPUOthers, other.Document.Fidelity.CPUOthers
	unmeasured := own == 0 && r.Document.Seconds > 0 && r.Document.Seconds < shortLoad
	alike := own > 0 && theirs <= similarContention*own && other.Document.Fidelity.Untrusted == ""
	return r.disturbed() == "" && other.disturbed() != "" && !unmeasured && !alike
}

// baseWasBusier reports whether the base shows clearly more contention than the new runs.
func (c *Comparison) baseWasBusier() bool {
	return slices.ContainsFunc(contentionSigns, func(sign contentionSign) bool {
		return medianOf(c.Base, sign) > similarContention*medianOf(c.New, sign)
	})
}

// contentionSign is a figure of a run that grows with the load on its machine.
type contentionSign = func(summary.Document) float64

var contentionSigns = []contentionSign{
	func(d summary.Document) float64 { return d.Fidelity.CPUOthers + d.Fidelity.CPUSteal },
	func(d summary.Document) float64 { return d.Fidelity.SlipP99 },
}

// similarContention is the factor within which such figures count as equal.
const similarContention = 1.25

func medianOf(runs []Run, figure func(summary.Document) float64) float64 {
	var values []float64
	for _, r := range runs {
		values = append(values, figure(r.Document))
	}
	return median(values)
}

// busy describes the disturbed runs of a side that has some.
func busy(side string, runs []Run) string {
	first := runs[slices.IndexFunc(runs, func(r Run) bool { return r.disturbed() != "" })]
	return fmt.Sprintf("the machine was busy in %d of the %d %s runs (%s)", len(runs)-len(undisturbed(runs)), len(runs), side, first.disturbed())
}
