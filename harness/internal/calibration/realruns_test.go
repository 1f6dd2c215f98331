package calibration_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// This file scores claims and comparisons on real benchmarks; testdata/README.md says how they were recorded.

const unchanged, twiceAsBad = "unchanged", "twice as bad"

var machines = []string{"idle", "busy"}

// realRun is a recorded benchmark, summarized by today's rules.
type realRun struct {
	digest
	document summary.Document
}

// machine says whether other programs ran beside the benchmark. It goes by their CPU time, and not by the delay that verdicts depend on.
func (r realRun) machine() string {
	if r.Machine.OtherCPU > .1 {
		return "busy"
	}
	return "idle"
}

func (r realRun) summarize(t *testing.T, exprs ...string) *summary.Summary {
	passed := []checker.Result{{Checker: "activity", Verdict: checker.Pass}}
	return summary.Summarise(r.history(), passed, summary.Options{Claims: parseClaims(t, exprs), Fidelity: r.Machine})
}

// series has the runs of one store by variant, in chronological order. Runs with the same index form a round.
type series map[string][]realRun

// suffix keeps the gates on runs with faults apart from the others.
func (s series) suffix() string {
	if len(s["base"][0].Faults) > 0 {
		return ", with a kill"
	}
	return ""
}

func readSeries(t *testing.T, half string) map[string]series {
	stores := map[string]series{}
	for _, run := range readDigests(t, half) {
		r := realRun{digest: run}
		r.document = r.summarize(t).Document()
		if stores[r.Store] == nil {
			stores[r.Store] = series{}
		}
		stores[r.Store][r.Variant] = append(stores[r.Store][r.Variant], r)
	}
	return stores
}

// realGate is a kind of gate on a kind of machine.
type realGate struct{ machine, name string }

// tally counts the exit codes of each gate, for the unchanged store and for the one that is twice as bad.
type tally map[realGate]map[string][]int

func (all tally) add(machine, name, store string, exit int) {
	gate := realGate{machine, name}
	if all[gate] == nil {
		all[gate] = map[string][]int{}
	}
	all[gate][store] = append(all[gate][store], exit)
}

func (all tally) count(gate realGate, store string, exit int) int {
	return len(slices.DeleteFunc(slices.Clone(all[gate][store]), func(other int) bool { return other != exit }))
}

// table returns the tally in Markdown.
func (all tally) table() string {
	table := "| machine | gate | unchanged: passes | unchanged: blamed | twice as bad: fails |\n|---|---|--:|--:|--:|\n"
	for _, gate := range slices.SortedFunc(maps.Keys(all), func(a, b realGate) int {
		return cmp.Or(cmp.Compare(b.machine, a.machine), cmp.Compare(a.name, b.name))
	}) {
		table += fmt.Sprintf("| %s | %s | %d of %d | %d | %d of %d |\n", gate.machine, gate.name,
			all.count(gate, unchanged, summary.ExitPass), len(all[gate][unchanged]), all.count(gate, unchanged, summary.ExitClaim),
			all.count(gate, twiceAsBad, summary.ExitClaim), len(all[gate][twiceAsBad]))
	}
	return table
}

// checkWrongVerdicts allows fewer than 1 % of each kind.
func (all tally) checkWrongVerdicts(t *testing.T) {
	for store, wrongExit := range map[string]int{unchanged: summary.ExitClaim, twiceAsBad: summary.ExitPass} {
		var wrong, total int
		for gate := range all {
			wrong, total = wrong+all.count(gate, store, wrongExit), total+len(all[gate][store])
		}
		if 100*wrong >= total {
			t.Errorf("the store that is %s gets exit code %d in %d of %d cases", store, wrongExit, wrong, total)
		}
	}
}

func TestVerdictsOnRealRuns(t *testing.T) {
	tier.Slow(t, "it judges hundreds of benchmarks")
	baselines := map[string][][]compare.Run{} // by store; those of the first half also serve for the second
	for _, half := range []string{"first-half", "second-half"} {
		t.Run(half, func(t *testing.T) {
			raw := filepath.Join("testdata", "raw", half)
			if _, err := os.Stat(raw); err == nil && tier.Updating() {
				writeDigests(t, half, raw)
			}
			exits := tally{}
			for store, runs := range readSeries(t, half) {
				baselines[store] = append(baselines[store], runs.sets(unchanged, "idle")...)
				runs.scoreClaims(t, exits)
				runs.scoreInterleaved(exits)
				runs.scoreBaselines(exits, baselines[store])
			}
			t.Log("\n" + exits.table())
			exits.checkWrongVerdicts(t)
			if half == "second-half" { // the rules were fitted to the first
				tier.UpToDate(t, "../../../docs/MEASUREMENTS.md", "real runs", exits.table())
			}
		})
	}
}

// scoreClaims gives the unchanged store a limit that it beats by a factor of two, and the slower one a limit that it misses by as much.
func (s series) scoreClaims(t *testing.T, exits tally) {
	for store, allowed := range map[string]float64{unchanged: 2, twiceAsBad: .5} {
		runs := s.ofStore(store)
		var exprs []string
		times := []string{"all.p50", "all.p99", "all.mean"}
		if len(runs[0].Faults) > 0 {
			times = []string{"recovery.max"}
			exprs = append(exprs, fmt.Sprintf("error_rate < %f%%", 100*allowed*usualValue(runs, "all.error_rate")))
		}
		for _, metric := range times {
			exprs = append(exprs, fmt.Sprintf("%s < %fs", metric, allowed*usualValue(runs, metric)))
		}
		if !runs[0].Meta.Open {
			exprs = append(exprs, fmt.Sprintf("rate >= %f/s", usualValue(runs, "all.rate")/allowed))
		}
		for _, r := range runs {
			for _, c := range r.summarize(t, exprs...).Claims {
				exit, _ := summary.Exit(summary.Findings{Safety: checker.Pass, Claims: []claims.Verdict{c.Verdict}})
				exits.add(r.machine(), "limit on the "+c.Metric.Name+s.suffix(), store, exit)
			}
		}
	}
}

// usualValue returns the median of a metric on the idle machine.
func usualValue(runs []realRun, metric string) float64 {
	var values []float64
	for _, r := range runs {
		if r.machine() == "idle" {
			values = append(values, r.document.Metrics[metric])
		}
	}
	slices.Sort(values)
	return values[len(values)/2]
}

// rounds returns the numbers of the rounds in which no run was busy, or those of all others.
func (s series) rounds(machine string) (numbers []int) {
	for number := range min(len(s["base"]), len(s["unchanged"]), len(s["slower"])) {
		if min(s["base"][number].machine(), s["unchanged"][number].machine(), s["slower"][number].machine()) == machine {
			numbers = append(numbers, number)
		}
	}
	return numbers
}

// ofStore returns the runs of the unchanged or of the slower store, in chronological order.
func (s series) ofStore(store string) []realRun {
	if store == twiceAsBad {
		return s["slower"]
	}
	return slices.SortedFunc(slices.Values(slices.Concat(s["base"], s["unchanged"])), func(a, b realRun) int { return cmp.Compare(a.Meta.Run, b.Meta.Run) })
}

// sets divides a store's runs on a machine into sets of the least size that a comparison accepts.
func (s series) sets(store, machine string) [][]compare.Run {
	var runs []compare.Run
	for _, r := range s.ofStore(store) {
		if r.machine() == machine {
			runs = append(runs, compare.Run{Document: r.document})
		}
	}
	return slices.Collect(slices.Chunk(runs[:len(runs)-len(runs)%compare.LeastRuns], compare.LeastRuns))
}

// scoreBaselines compares each set of runs with every other one that can be a baseline.
func (s series) scoreBaselines(exits tally, baselines [][]compare.Run) {
	for _, machine := range machines {
		for _, store := range []string{unchanged, twiceAsBad} {
			for _, runs := range s.sets(store, machine) {
				for _, baseline := range baselines {
					if baseline[0].Document.Run != runs[0].Document.Run {
						c := compare.Compare(baseline, runs, compare.UsualTolerance)
						exits.add(machine, "comparison with an idle baseline"+s.suffix(), store, c.Exit)
					}
				}
			}
		}
	}
}

// scoreInterleaved begins a comparison at every sixth round. One that needs more rounds than follow goes on with the earlier ones.
func (s series) scoreInterleaved(exits tally) {
	for _, sides := range []struct{ base, other, store string }{
		{"base", "unchanged", unchanged}, {"unchanged", "base", unchanged}, {"base", "slower", twiceAsBad}, {"unchanged", "slower", twiceAsBad},
	} {
		for _, machine := range machines {
			rounds := s.rounds(machine)
			for first := 0; first+compare.LeastRuns <= len(rounds); first += compare.LeastRuns {
				exit := s.interleave(sides.base, sides.other, slices.Concat(rounds[first:], rounds[:first]))
				exits.add(machine, "interleaved comparison"+s.suffix(), sides.store, exit)
			}
		}
	}
}

func (s series) runs(variant string, rounds []int) (runs []compare.Run) {
	for _, number := range rounds {
		runs = append(runs, compare.Run{Document: s[variant][number].document})
	}
	return runs
}

// interleave adds pairs of runs as bench --base does, and returns the exit code.
func (s series) interleave(base, other string, rounds []int) int {
	const pairsInBudget = 30
	for pairs := compare.LeastRuns; ; pairs++ {
		c := compare.Compare(s.runs(base, rounds[:pairs]), s.runs(other, rounds[:pairs]), compare.UsualTolerance)
		c.Repeated()
		if c.Settled() || pairs == min(len(rounds), pairsInBudget) {
			return c.Exit
		}
	}
}
