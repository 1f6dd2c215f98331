package compare

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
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
	a, b := valuesIn(base, machine), valuesIn(other, machine)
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

// undelayed returns the runs as they might have been without the delay that the machine has caused; see metric.quantity.
func undelayed(runs []Run) []Run {
	runs = slices.Clone(runs)
	for i := range runs {
		runs[i].undelayed = runs[i].disturbed() != ""
	}
	return runs
}

// doubt returns why the machine, and not the code, may have decided a verdict about speed, or "". slower is that verdict, and holds says
// whether other runs lead to it, too.
//
// A busy machine only makes runs slower. So it can fake a regression if it has delayed the new runs, and hide one if it has delayed the base
// more. The verdict stands if it holds without that delay, or without the delayed runs.
func (c *Comparison) doubt(slower bool, change float64, holds func(base, other []Run) bool) string {
	if c.machines != "" {
		return c.machines
	}
	if c.equallyBusy(change) {
		return ""
	}
	dependsOn := func(side []Run, holds func([]Run) bool) bool {
		calm := undisturbed(side)
		return len(calm) < len(side) && !holds(undelayed(side)) && !(len(calm) >= LeastRuns/2 && holds(calm))
	}
	switch {
	case slower && dependsOn(c.New, func(other []Run) bool { return holds(c.Base, other) }):
		return busy("new", c.New)
	case !slower && c.baseWasBusier() && dependsOn(c.Base, func(base []Run) bool { return holds(base, c.New) }):
		return busy("base", c.Base)
	}
	return ""
}

func (c *Comparison) interleaved() bool {
	return interleaved(chronological(c.Base), chronological(c.New))
}

// equallyBusy reports whether the machine has delayed both sides alike. Taking turns ensures that, unless the delay has followed the turns.
// Otherwise, both must have lost as much time. Queues make that a rough match, so it only counts for a gross change.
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
	const grossFactor = 1.5
	base, other := medianOf(c.Base, lostShare), medianOf(c.New, lostShare)
	return min(base, other) > 0 && max(base, other) <= similarDelay*min(base, other) && max(1+change, 1/(1+change)) >= grossFactor
}

// calmerThan reports whether a run has escaped what disturbed another.
func (r Run) calmerThan(other Run) bool {
	own, theirs := lostShare(r.Document), lostShare(other.Document)
	return r.disturbed() == "" && other.disturbed() != "" && (own == 0 || theirs > similarDelay*own)
}

// baseWasBusier reports whether the machine or the load generator has clearly delayed the base more than the new runs.
func (c *Comparison) baseWasBusier() bool {
	exceeds := func(figure func(summary.Document) float64) bool {
		return medianOf(c.Base, figure) > similarDelay*medianOf(c.New, figure)
	}
	return len(undisturbed(c.New)) == len(c.New) || exceeds(lostShare) || exceeds(func(d summary.Document) float64 { return d.Fidelity.SlipP99 })
}

// similarDelay is the factor within which two delays count as equal.
const similarDelay = 1.25

// lostShare returns the share of a run's load that was lost to its machine. Older releases only recorded the causes.
func lostShare(d summary.Document) float64 {
	if f := d.Fidelity; f.Delay == 0 && f.Busy != "" {
		processors, _ := strconv.ParseFloat(d.Env["processors"], 64) // 0 = not known
		return f.CPUOthers/max(1, processors) + f.CPUSteal
	}
	return d.Fidelity.Delay
}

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
