package compare

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/reports/summary"
)

// This file keeps a difference between the scenarios of two sides from being taken for one between their stores.

// concludeScenarios leaves a comparison undecided if its sides share a run, or if they got different loads or faults and the user hasn't
// chosen them for that.
func (c *Comparison) concludeScenarios() {
	if len(c.Rows) == 0 { // it is undecided anyway
		return
	}
	if difference := otherScenario(c.Base, c.New); difference != "" {
		c.Exit = summary.ExitUnknown
		c.Reason = fmt.Sprintf("undecided: the sides differ in %s, so the figures don't compare the stores; "+
			"measure both with one scenario, or select the sides by that setting", difference)
	}
	if shared := sharedRun(c.Base, c.New); shared != "" && !c.sameRuns && c.Exit == summary.ExitPass {
		c.Exit, c.Reason = summary.ExitUnknown, fmt.Sprintf("undecided: run %s is on both sides", shared)
	}
}

// sharedRun returns the ID of a run that both sides have, or "".
func sharedRun(base, other []Run) string {
	for _, run := range other {
		d := run.Document
		if d.Run != "" && slices.ContainsFunc(base, func(r Run) bool { return r.Document.Run == d.Run }) {
			return d.Run
		}
	}
	return ""
}

// otherScenario names what differs in the loads and faults of two sides, apart from the fields that have selected them; "" = nothing does.
func otherScenario(base, other []Run) string {
	before, after := settingsOf(base), settingsOf(other)
	if len(before) == 0 || len(after) == 0 { // only the name is known
		name := func(d summary.Document) string { return d.Scenario }
		if !slices.Equal(valuesIn(base, name), valuesIn(other, name)) {
			return "their scenarios"
		}
		return ""
	}
	var chosen, unchosen []string
	for _, path := range Varying(slices.Concat(before, after)) {
		selects := func(r Run) bool { return slices.Contains(r.SelectedBy, path) }
		switch {
		case valuesOf(before, path) == valuesOf(after, path):
		case slices.ContainsFunc(base, selects) || slices.ContainsFunc(other, selects):
			chosen = append(chosen, path)
		case isAskedOfStore(path):
			unchosen = append(unchosen, path)
		}
	}
	switch {
	case slices.Contains(chosen, "name"), slices.Contains(chosen, "load.workload"): // other fields follow from these
		return ""
	case len(unchosen) == 0 && !slices.ContainsFunc(chosen, isAskedOfStore):
		return list(slices.Concat(onlySentIn(base, other), onlySentIn(other, base)))
	}
	return list(unchosen)
}

// isAskedOfStore reports whether a field describes the load, the faults, or the network. Limits that adapt a run to its machine don't.
func isAskedOfStore(path string) bool {
	section, _, _ := strings.Cut(path, ".")
	adapts := slices.Contains([]string{"faults.overtime", "load.max-rate", "load.adaptive", "load.judge"}, path)
	return slices.Contains([]string{"load", "faults", "sites", "timing"}, section) && !adapts
}

// onlySentIn names the types of operations that are common in all runs of one side, and that the other never sent. A run leaves out
// those that its client lacks, without a trace in its settings.
func onlySentIn(side, other []Run) (names []string) {
	for _, op := range slices.Sorted(maps.Keys(side[0].Document.Ops)) {
		isRare := func(r Run) bool { return sent(r.Document.Ops[op]) < commonOperations }
		mayHaveSent := func(r Run) bool { return len(r.Document.Ops) == 0 || sent(r.Document.Ops[op]) > 0 }
		if !slices.ContainsFunc(side, isRare) && !slices.ContainsFunc(other, mayHaveSent) {
			names = append(names, "the operation "+op)
		}
	}
	return names
}

// commonOperations is how many operations of a type a run must have, so that another run with the same load can't lack it by chance.
const commonOperations = 20

func sent(n summary.OpLine) int64 { return int64(n.OK + n.Fail + n.Info) }
