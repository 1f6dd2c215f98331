package explain

import (
	"cmp"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
)

// mostParts is how many requests and faults a scenario may have so that each is left out in turn.
const mostParts = 12

// studyLogic names the rare code behind a violation that every seed shows. There are no runs without it to compare with, so it makes some:
// each lacks one request or one fault. The code that none of them reaches only runs if all parts come together.
func (l *inquiry) studyLogic(plain *arm) []cause.Claim {
	if plain == nil || len(plain.footprints) == 0 {
		return nil
	}
	neighbors := reduce.CaseOf(&plain.Scenario).WithoutEachPart()
	if len(neighbors) == 0 || len(neighbors) > mostParts {
		return nil
	}
	l.extend(.2)
	var misses []footprint
	for _, c := range neighbors {
		if near := l.fill(l.armOf(*c.Build()), 2); near.Shown == 0 {
			misses = append(misses, near.footprints...)
		}
	}
	if len(misses) == 0 || !l.more() { // code that a missing run would have reached isn't rare
		return nil
	}
	return l.rareCode(plain.footprints, misses)
}

// rareCode returns a claim for each function with code that all of some runs reach, and none of some others. If there are many, it only names
// the rare branches in functions that the others reach, too. Whole functions mostly follow from those.
func (l *inquiry) rareCode(shown, misses []footprint) []cause.Claim {
	with, without := l.Code.Tally(nil), l.Code.Tally(nil)
	for _, r := range shown {
		with.Add(r.blocks)
	}
	for _, r := range misses {
		without.Add(r.blocks)
	}
	var first []marker
	reached, missed := probe.Rate{Shown: len(shown), Runs: len(shown)}, probe.Rate{Runs: len(misses)}
	common, named := map[string]bool{}, map[string]bool{}
	for i, b := range l.Code.Blocks() {
		common[b.Function] = common[b.Function] || without.Runs[i] > 0
		if with.Runs[i] == len(shown) && without.Runs[i] == 0 && !named[b.Function] {
			first, named[b.Function] = append(first, marker{Block: b, reached: reached, missed: missed}), true
		}
	}
	if len(first) > mostMarked {
		first = slices.DeleteFunc(first, func(m marker) bool { return !common[m.Function] })
	}
	slices.SortStableFunc(first, func(a, b marker) int { return cmp.Compare(a.File, b.File) })
	return claimsOf(first, l.Code, "Only the runs with all requests and faults reach %s. That code may be the cause or just a consequence.")
}
