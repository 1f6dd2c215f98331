package generate

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/corpus"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// directed steers a hunt toward a change. Its hunks take turns, and most turns go to those with lines that haven't run. If a hunk is in code
// that few runs reach, the turn varies a run that came closest. Otherwise, the run is disturbed at that hunk.
type directed struct {
	stateless
	examples map[int][]*draft // by the blocks of hunks and their callers: the last runs that passed and reached them
	attempts map[goal]int     // the turns that each goal has had

	turn, ordinaryTurns int
}

// goal is a hunk with some lines that haven't run. Once another of them has, the rest are a new goal.
type goal struct {
	site        *gate.Site
	missedLines int
}

// Goals get all but one of every few turns. Some lines can't be reached, so a goal only gets a limited number of them.
const turnsPerOrdinaryTurn, maxAttempts = 4, 12

func newDirected(s *Search) Generator {
	g := &directed{stateless: stateless{s}, examples: map[int][]*draft{}, attempts: map[goal]int{}}
	if s.change == nil {
		return g
	}
	for _, site := range s.change.sites {
		for _, block := range slices.Concat(site.Around, s.change.callers[site]) {
			g.examples[block] = nil
		}
	}
	return g
}

var closeFeature = schedule.Feature{Name: "a run that came close to the change", Runs: 1}

// change is where the hunks of a change are in the server's code.
type change struct {
	sites   []*gate.Site
	callers map[*gate.Site][]int  // their blocks
	near    map[string][]nearness // by the names of functions
	tally   *coverage.Tally
}

// nearness is what an entry of the corpus is worth to a hunk for entering a function.
type nearness struct {
	site  *gate.Site
	worth float64
}

// An entry of the corpus is worth this much more if it has entered a changed function, or a caller of one. That puts it before all others, once.
const changedWorth, callerWorth = 2000, 500

// missedPriority is how many times as much a hunk counts while some of its lines haven't run.
const missedPriority = 5

func newChange(g *gate.Gate, sites []*gate.Site, tally *coverage.Tally) *change {
	a := &change{sites: sites, callers: map[*gate.Site][]int{}, near: map[string][]nearness{}, tally: tally}
	for _, s := range sites {
		var functions []string
		functions, a.callers[s] = g.Callers(s)
		for _, name := range functions {
			a.near[name] = append(a.near[name], nearness{s, callerWorth})
		}
		for _, name := range s.Functions {
			a.near[name] = append(a.near[name], nearness{s, changedWorth})
		}
	}
	return a
}

// priority returns how much a hunk counts now.
func (a *change) priority(site *gate.Site) float64 {
	if site.MissedLines(a.tally.Runs) > 0 {
		return missedPriority
	}
	return 1
}

// worthOf returns what the change adds to the worth of an entry of the corpus. a may be nil.
func (a *change) worthOf(e *corpus.Entry) (worth float64) {
	if a == nil {
		return 0
	}
	for _, function := range e.Functions {
		for _, n := range a.near[function] {
			worth = max(worth, n.worth*a.priority(n.site))
		}
	}
	return worth
}

// words returns those of one hunk, for a program that is about it. a may be nil.
func (a *change) words(rng Random) []string {
	const most = 12
	if a == nil || len(a.sites) == 0 {
		return nil
	}
	weights := make([]float64, len(a.sites))
	for i, site := range a.sites {
		weights[i] = a.priority(site)
	}
	names, text := a.sites[program.Weighted(rng.Rand, weights)].Names()
	words := slices.Concat(program.Words(names), some(rng, program.Words(text), most))
	return slices.DeleteFunc(union(words), func(word string) bool { return word == "about" || word == "without" })
}

// closeness is higher if some sorted blocks are in or around the change, and few runs have reached those. a may be nil.
func (a *change) closeness(blocks, runs []int) (sum float64) {
	if a == nil {
		return 0
	}
	for _, site := range a.sites {
		priority := a.priority(site)
		for weight, near := range [][]int{a.callers[site], site.Around, site.Changed} {
			for _, block := range near {
				if _, reached := slices.BinarySearch(blocks, block); reached {
					sum += priority * float64(1+4*weight*weight) / float64(runs[block]*runs[block]*len(near))
				}
			}
		}
	}
	return sum
}

func (g *directed) Observe(r *Run) {
	const examplesOfBlock = 3
	if g.change == nil || !r.reusable() {
		return
	}
	d := draftOf(r.Scenario)
	d.Timing = scenarios.Timing{}
	for _, block := range r.Blocks {
		if last, wanted := g.examples[block]; wanted {
			g.examples[block] = append(last[max(0, len(last)+1-examplesOfBlock):], d)
		}
	}
}

// Propose returns the candidate that the next hunk's turn makes of the one that the hunt would try anyway.
func (g *directed) Propose(rng Random) []Candidate {
	if g.change == nil || len(g.change.sites) == 0 {
		return nil
	}
	usual, found := g.best(schedule.Scenarios, rng)
	if !found {
		return nil
	}
	reachesChange := slices.ContainsFunc(usual.Features, func(f schedule.Feature) bool {
		return f.Worth >= callerWorth && strings.HasPrefix(f.Name, corpus.KeptPrefix)
	})
	if reachesChange || len(usual.Scenario.Timing.Holds) > 0 {
		return []Candidate{usual}
	}
	site, isGoal := g.nextTurn()
	c := g.disturb(rng, site, usual, isGoal)
	if !valid(c.Scenario) {
		c = usual
	}
	return []Candidate{c}
}

// nextTurn returns the hunk whose turn it is, and whether the turn is for its lines that haven't run.
func (g *directed) nextTurn() (site *gate.Site, isGoal bool) {
	var goals []goal
	for _, s := range g.change.sites {
		candidate := goal{s, s.MissedLines(g.coverage.Tally.Runs)}
		if candidate.missedLines > 0 && g.attempts[candidate] < maxAttempts {
			goals = append(goals, candidate)
		}
	}
	g.turn++
	if len(goals) > 0 && g.turn%turnsPerOrdinaryTurn != 0 {
		next := slices.MinFunc(goals, func(a, b goal) int { return cmp.Compare(g.attempts[a], g.attempts[b]) })
		g.attempts[next]++
		return next.site, true
	}
	site = g.change.sites[g.ordinaryTurns%len(g.change.sites)]
	g.ordinaryTurns++
	return site, false
}

// disturb returns a run that came close to a hunk, or else the usual candidate, with a disturbance at that hunk. For a goal, it doesn't
// repeat a run with only another timing, because that seldom reaches other lines.
func (g *directed) disturb(rng Random, site *gate.Site, usual Candidate, isGoal bool) Candidate {
	closest, rare := g.closest(rng, site)
	sweeps := site.UsesFiles && closest != nil && rng.chance(.4)
	d, keepsUsual := draftOf(usual.Scenario), !rare && !sweeps
	if !keepsUsual {
		d = new(*closest)
		d.Seed = rng.seed()
	}
	switch {
	case sweeps:
		g.space.sweep(rng, d)
	case rare && (isGoal || rng.chance(.6)):
		g.space.mutate(rng, d, g.space.grow(rng, oneOf(rng, withoutStorms(g.seeds)...)))
	case !isGoal && rng.chance(.3) && closest != nil:
		d, keepsUsual = new(*closest), false
		holdAt(rng, d, oneOf(rng, site.Lines...))
	default:
		d.Timing.Slow, d.Timing.Races = slowPlaces(rng, functionsOf(site)), rng.chance(.5) && !d.Checker.PowerCuts
	}
	if !keepsUsual {
		return g.candidate(d, closeFeature)
	}
	usual.Scenario = g.space.finish(d)
	return usual
}

// closest returns a run that came close to a hunk, or nil, and whether few runs do. The rarer a block is, the likelier its runs are chosen.
// While a part of the hunk hasn't run, the rest of its functions count, too, and while none of those has, their callers.
func (g *directed) closest(rng Random, s *gate.Site) (_ *draft, rare bool) {
	runs := g.coverage.Tally.Runs
	unknown := func(block int) bool { return len(g.examples[block]) == 0 }
	blocks := s.Changed
	if slices.ContainsFunc(blocks, unknown) {
		blocks = s.Around
	}
	if blocks = slices.DeleteFunc(slices.Clone(blocks), unknown); len(blocks) == 0 {
		blocks = slices.DeleteFunc(slices.Clone(g.change.callers[s]), unknown)
	}
	chosen, sum := -1, 0.0
	for _, block := range blocks {
		weight := 1 / float64(runs[block]*runs[block])
		if sum += weight; rng.chance(weight / sum) {
			chosen = block
		}
	}
	if chosen < 0 {
		return nil, false
	}
	return oneOf(rng, g.examples[chosen]...), 2*runs[chosen] <= g.runs
}

func functionsOf(s *gate.Site) []string {
	functions := map[string]bool{}
	for _, line := range s.Lines {
		functions[line.Function] = true
	}
	return slices.Sorted(maps.Keys(functions))
}

// holdAt has goroutines wait at a line for a part of the run, and at the next few, which a lock that was removed used to protect.
func holdAt(rng Random, s *draft, at scenarios.Access) {
	const lines = 4
	from, pause := rng.span(time.Second, s.Load.Duration+time.Second), rng.span(10*time.Millisecond, 100*time.Millisecond)
	s.Seed, s.Timing.Races, s.Checker.PowerCuts = rng.seed(), true, false
	for range lines {
		s.Timing.Holds = append(s.Timing.Holds, scenarios.Hold{Access: at, From: from, Until: from + s.Load.Duration/2, Pause: pause})
		at.Line++
	}
}

// sweep replaces the faults of a draft by an error or a crash at each kind of file operation, or by a power cut at every moment.
func (sp *Space) sweep(rng Random, s *draft) {
	if s.Checker.PowerCuts = rng.chance(.3); s.Checker.PowerCuts && sp.canCutPower(s) {
		return
	}
	step := oneOf(rng, nemesis.Step{Fault: "disk", Shape: nemesis.EachError}, nemesis.Step{Fault: "power-loss", Shape: nemesis.EachCall})
	if s.Checker.PowerCuts = false; !sp.has(step.Fault) || !sp.has("power-loss") {
		return
	}
	// Other members would make up for what one has lost.
	tempo := history.Tempo(sp.electionOf(s))
	step.Target, step.At, step.For = oneOf[nemesis.Target](rng, "n1", "all"), tempo, 12*tempo
	s.steps, s.Load.Stages = nemesis.Schedule{step}, nil
	s.setDuration(step.At + step.For + tempo)
	s.limitWork(maxWorkWithPowerCuts)
}
