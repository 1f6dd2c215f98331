package explain

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// footprint is which of the server's code has run in an experiment, and how that experiment ended.
type footprint struct {
	blocks []int
	shown  bool
	length time.Duration
}

// marker is a block of code that the runs with the violation have in common, and that most others lack.
type marker struct {
	coverage.Block
	reached, missed probe.Rate // the runs that have reached it, and the others
	chance          float64    // of so clear a difference
}

const (
	// A marker is in at least leastWith of the runs with the violation, and in at most mostWithout of the others.
	leastWith, mostWithout = .95, .3
	// If more than mostMarked functions have a marker, the runs differ too much for that to mean anything.
	mostMarked = 4
	// recoveryRuns is how many runs each of two crashes gets to show how the recoveries from them differ.
	recoveryRuns = 10
)

// noteCode gives a run its footprint, and keeps that with those of the runs that only differ from it in their seeds and their timing.
func (l *inquiry) noteCode(r *run) {
	if l.Code == nil || !r.judged {
		return
	}
	counters, err := os.ReadFile(filepath.Join(r.dir, simulation.CountersFile))
	if err != nil {
		return
	}
	r.footprints = []footprint{{l.Code.Reached(counters), r.symptom != nil, r.meta.FinalEnd}}
	plain := r.scenario
	plain.Seed, plain.Timing = 0, scenarios.Timing{}
	key := string(plain.YAML())
	l.footprints[key] = append(l.footprints[key], r.footprints...)
}

// studyCode names the code that tells the runs with the violation from the others. It needs no further runs.
func (l *inquiry) studyCode() []cause.Claim {
	for _, key := range slices.Sorted(maps.Keys(l.footprints)) {
		if found := l.markers(l.footprints[key], experiment.Significance); len(found) > 0 {
			return claimsOf(found, l.Code, "The runs with the violation reach %s, and most others don't. That code may be the cause or just a consequence.")
		}
	}
	return nil
}

// studyRecovery names the code that only runs after the harmful one of two nearly equal crashes.
func (l *inquiry) studyRecovery(harmful, harmless *arm) []cause.Claim {
	both := func() []footprint { return slices.Concat(harmful.footprints, harmless.footprints) }
	if len(l.markers(both(), anyChance)) == 0 {
		return nil
	}
	l.until += l.budget / 8
	l.fill(harmful, recoveryRuns)
	l.fill(harmless, recoveryRuns)
	return claimsOf(l.markers(both(), experiment.Significance), l.Code, "After the crash that causes the violation, runs reach %s. That code may have a recovery bug, or just react to the damage.")
}

// anyChance accepts markers that few runs support.
const anyChance = 1e9

// markers returns the clearest marker of each function, the clearest first. Among so many blocks, some go with the violation by luck, so
// chance is the probability with which any of them may.
func (l *inquiry) markers(runs []footprint, chance float64) (found []marker) {
	if !fitToCompare(runs) {
		return nil
	}
	all, with, violations := l.Code.Tally(nil), l.Code.Tally(nil), 0
	for _, r := range runs {
		if all.Add(r.blocks); r.shown {
			with.Add(r.blocks)
			violations++
		}
	}
	varying := 0
	for i, b := range l.Code.Blocks() {
		reached := probe.Rate{Shown: with.Runs[i], Runs: all.Runs[i]}
		if reached.Runs == 0 || reached.Runs == len(runs) {
			continue
		}
		varying++
		missed := probe.Rate{Shown: violations - reached.Shown, Runs: len(runs) - reached.Runs}
		if float64(reached.Shown) >= leastWith*float64(violations) && float64(reached.Runs-reached.Shown) <= mostWithout*float64(len(runs)-violations) {
			found = append(found, marker{b, reached, missed, reached.ChanceOfLead(missed)})
		}
	}
	slices.SortStableFunc(found, func(a, b marker) int { return cmp.Or(cmp.Compare(a.chance, b.chance), cmp.Compare(a.Line, b.Line)) })
	named := map[string]bool{}
	return slices.DeleteFunc(found, func(m marker) bool {
		again := named[m.Function]
		named[m.Function] = true
		return again || m.chance*float64(varying) > chance
	})
}

// fitToCompare reports whether some runs have the violation and others don't, and both kinds take about as long. A run that waits in vain for
// an answer takes longer, and so reaches the code of timers that have nothing to do with the violation.
func fitToCompare(runs []footprint) bool {
	sum, count := map[bool]time.Duration{}, map[bool]time.Duration{}
	for _, r := range runs {
		sum[r.shown] += r.length
		count[r.shown]++
	}
	return len(count) == 2 && sum[true]/count[true] <= sum[false]/count[false]*5/4
}

// claimsOf returns a claim for each marker, or none if there are too many. says has a %s for the marker's place.
func claimsOf(markers []marker, code *coverage.Code, says string) (claims []cause.Claim) {
	for i := 0; i < len(markers) && len(markers) <= mostMarked; i++ {
		m := markers[i]
		at := cause.Frame{Function: m.Function, File: m.File, Line: m.Line}
		claims = append(claims, cause.Claim{
			Kind: cause.Code, Says: fmt.Sprintf(says, at),
			Trials: []cause.Trial{trial(m.reached, "runs that reached it"), trial(m.missed, "that didn't")},
			Stacks: []cause.Stack{{Frames: []cause.Frame{at}, Source: cause.Around(code.Source(m.File), m.Line)}},
		})
	}
	return claims
}
