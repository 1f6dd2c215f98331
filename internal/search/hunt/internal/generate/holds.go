package generate

import (
	"cmp"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// holds repeats a run in which two goroutines used the same memory without a common lock, and delays the earlier one.
//
// Chance rarely brings both sides of a data race into one pause. But a run that has both sides lists them as a conflict, even if they are
// seconds apart. A hunt then repeats the run, and holds the earlier access until the later one is due. Most conflicts are in order for some
// other reason than a lock, so it begins with those that look most like a forgotten one.
type holds struct {
	stateless
	suspects suspects
}

func newHolds(s *Search) Generator { return &holds{stateless: stateless{s}} }

func (g *holds) Propose(Random) []Candidate {
	const usualWorth, runs = 4, 3
	d, worth, chosen := g.suspects.repeat()
	if d == nil {
		return nil
	}
	c := g.candidate(d, schedule.Feature{Name: "a hold", Worth: usualWorth * worth, Runs: runs})
	c.Chosen = chosen
	return []Candidate{c}
}

func (g *holds) Observe(r *Run) {
	if !r.sparse() {
		return
	}
	for _, seen := range r.Summary.Symptoms {
		g.suspects.settle(seen.Title)
	}
	if !r.reusable() || len(r.Scenario.Checks) > 0 { // a run with holds would get these checks, too, and fail them
		return
	}
	var conflicts []simulation.Conflict
	if jsonfile.Read(r.file(simulation.ConflictsFile), &conflicts) == nil { // only a search for races leaves one
		g.suspects.add(r.Scenario, conflicts)
	}
}

const (
	maxGap          = 4 * time.Second // between the accesses of a conflict that is worth a hold
	maxHolds        = 6               // in one run
	minSuspectWorth = 1.5             // of a suspect that gets a hold
)

// suspects are the conflicts of one call's runs, with one entry for each order of two functions.
type suspects struct {
	all         []*suspect // in the order in which they were first seen
	byFunctions map[[2]string]*suspect
}

type suspect struct {
	simulation.Conflict
	scenario *scenarios.Scenario // of the run with that conflict; nil = the run was repeated, and no other has had it since
	tries    float64
}

func (ss *suspects) add(s *scenarios.Scenario, conflicts []simulation.Conflict) {
	if ss.byFunctions == nil {
		ss.byFunctions = map[[2]string]*suspect{}
	}
	for _, c := range conflicts {
		functions := [2]string{c.Earlier.Function, c.Later.Function}
		known := ss.byFunctions[functions]
		if known == nil {
			known = &suspect{}
			ss.all, ss.byFunctions[functions] = append(ss.all, known), known
		}
		if gap(c) <= maxGap && (known.scenario == nil || raceLikelihood(c) > raceLikelihood(known.Conflict)) {
			known.Conflict, known.scenario = c, s
		}
	}
}

// settle ends the tries for the two functions that the title of a finding names.
func (ss *suspects) settle(title string) {
	words := strings.Fields(title)
	named := func(function string) bool {
		function, _, _ = strings.Cut(path.Base(function), ".func") // a title leaves out the numbers of function literals
		return slices.Contains(words, function)
	}
	for _, s := range ss.all {
		if named(s.Earlier.Function) && named(s.Later.Function) {
			s.tries = math.Inf(1)
		}
	}
}

func gap(c simulation.Conflict) time.Duration { return c.Later.At - c.Earlier.At }

// raceLikelihood rates the chance that a hold turns a conflict into a race.
func raceLikelihood(c simulation.Conflict) float64 {
	promise := 1 / (1 + gap(c).Seconds())
	if c.Earlier.NearLock || c.Later.NearLock {
		promise *= 6
	}
	if c.Earlier.Exclusive { // the other goroutine may need that lock on its way
		promise /= 2
	}
	if c.Earlier.Main { // it usually sets things up before other goroutines start
		promise /= 5
	}
	return promise
}

// worth is highest for functions that come in both orders. Otherwise, the first one often only initializes the memory, or hands it over.
func (ss *suspects) worth(s *suspect) float64 {
	worth := raceLikelihood(s.Conflict) * math.Pow(.25, s.tries)
	if ss.byFunctions[[2]string{s.Later.Function, s.Earlier.Function}] != nil {
		worth *= 8
	}
	return worth
}

// repeat returns a draft with holds and the worth of its first suspect, or nil if none is worth a run.
func (ss *suspects) repeat() (_ *draft, worth float64, taken func()) {
	ranked := slices.DeleteFunc(slices.Clone(ss.all), func(s *suspect) bool { return s.scenario == nil || ss.worth(s) < minSuspectWorth })
	slices.SortStableFunc(ranked, func(a, b *suspect) int { return cmp.Compare(ss.worth(b), ss.worth(a)) })
	if len(ranked) == 0 {
		return nil, 0, nil
	}
	// The run stays the same up to its first hold. After that, it only resembles the earlier one, so further holds need some leeway.
	const exact, leeway = 2 * time.Millisecond, 300 * time.Millisecond
	first := ranked[0]
	s, tries := draftOf(first.scenario), map[*suspect]float64{first: 1}
	s.Timing.Holds = []scenarios.Hold{holdOf(first.Conflict, exact)}
	for _, other := range ranked[1:] {
		if other.Earlier.Function == first.Earlier.Function || other.Later.Function == first.Later.Function {
			tries[other] += .5 // whatever orders one of them probably orders both
		}
		if other.scenario == first.scenario && other.Earlier.At > first.Later.At+2*leeway && len(s.Timing.Holds) < maxHolds {
			s.Timing.Holds = append(s.Timing.Holds, holdOf(other.Conflict, leeway))
			tries[other] += .25
		}
	}
	return s, ss.worth(first), func() {
		first.scenario = nil
		for suspect, more := range tries {
			suspect.tries += more
		}
	}
}

// holdOf returns a hold of a conflict's earlier access. It lasts well beyond the later one, which the hold itself may delay.
func holdOf(c simulation.Conflict, leeway time.Duration) scenarios.Hold {
	return scenarios.Hold{
		Access: c.Earlier.Access, Member: c.Member,
		From: max(0, c.Earlier.At-leeway).Round(time.Millisecond), Until: (c.Later.At + leeway).Round(time.Millisecond),
		Pause: (gap(c)*3/2 + 500*time.Millisecond).Round(10 * time.Millisecond),
	}
}
