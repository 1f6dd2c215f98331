package generate

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// traps repeats a run up to a rare activity, such as the creation of a file, and interrupts one of its file operations after the other. A
// fault at a random time rarely hits a window of one system call.
type traps struct {
	stateless
	origins origins // of the rare functions in this call
}

func newTraps(s *Search) Generator { return &traps{stateless{s}, origins{}} }

var trapFeature = schedule.Feature{Name: "a strike", Worth: 24, Runs: 8}

func (g *traps) Propose(rng Random) []Candidate {
	d, chosen := g.nextTrap(rng)
	if d == nil {
		return nil
	}
	c := g.candidate(d, trapFeature)
	c.Chosen = chosen
	return []Candidate{c}
}

func (g *traps) Observe(r *Run) {
	if r.Repeat {
		g.state.dropExamples(r.Scenario.Seed)
	}
	if !r.reusable() || !r.sparse() || slices.ContainsFunc(draftOf(r.Scenario).steps, nemesis.Step.HoldsCalls) {
		return
	}
	common := func(function string) bool { return g.coverage.Entered[function] > g.runs/rareOneIn }
	g.noteActivities(r, slices.DeleteFunc(slices.Clone(r.Functions), common))
}

// nextTrap returns the draft that interrupts the next operation of an activity, or nil if there is none. It has the seed of the activity's
// example and its faults up to the activity. So all strikes with one example are the same run until their operations come.
func (g *traps) nextTrap(rng Random) (_ *draft, chosen func()) {
	a := g.state.nextActivity(g.runs)
	ways := slices.DeleteFunc(slices.Clone(nemesis.TrapSteps), func(s nemesis.Step) bool { return !g.space.has(s.Fault) })
	if a == nil || len(ways) == 0 || !g.space.simulated {
		return nil, nil
	}
	if s, a := g.cutPowerEverywhere(); s != nil {
		return s, func() { a.PowerCuts = true } // also if the activity doesn't come again
	}
	operation, way := nthTrap(a.Strikes, a.Operations, len(ways))
	e, step := a.example, ways[way]
	step.Target, step.On = nemesis.Target(e.node), nemesis.CallEvent(a.File, operation)
	if operation < e.own { // other work of the member may come in between
		step.On = nemesis.CallEvent(nemesis.OnlyFile+a.File, operation)
	} else if e.own > 0 {
		step.On = nemesis.CallEvent(nemesis.AtNaming+a.File, operation)
	}
	step.At, step.For = max(0, e.at-early), rng.span(50*time.Millisecond, 400*time.Millisecond)
	if n := len(e.steps); n > 0 { // the fault that leads to the activity must not wait for this one
		step.At = max(step.At, e.steps[n-1].At)
	}
	s, over := new(e.draft), max(step.At, e.at-early)+step.For
	then := func(next nemesis.Step, pause time.Duration) {
		next.At, next.On = max(over+pause, s.end()), ""
		s.add(next)
	}
	if step.Does(history.StallsDisk) {
		g.overlapWithOther(rng, s, step, e.at)
		s.Timing.Slow = slowPlaces(rng, e.rare)
	} else if s.add(step) && len(e.steps) > 0 && rng.chance(.6) { // the member lives on for a while, and does the same again
		then(e.steps[len(e.steps)-1], rng.span(300*time.Millisecond, time.Second))
	}
	restart := oneOf(rng, nemesis.Step{Fault: "kill", Target: step.Target}, nemesis.Step{Fault: "power-loss", Target: "all"})
	if restart.For, over = 100*time.Millisecond, max(over, s.end()); rng.chance(.7) && g.space.has(restart.Fault) {
		then(restart, rng.span(0, 300*time.Millisecond))
	}
	s.Checker.PowerCuts = false
	s.setDuration(max(over, s.end()) + history.Tempo(s.Target.Election))
	return s, func() { a.Strikes++ }
}

// early is how long before its activity a strike begins to wait.
const early = 200 * time.Millisecond

// cutPowerEverywhere returns a draft that repeats the rarest activity which hasn't had the check of power cuts, or nil. That check tries all
// of an activity's operations in one run, so it comes before single strikes.
func (g *traps) cutPowerEverywhere() (*draft, *Activity) {
	names := slices.SortedStableFunc(slices.Values(slices.Sorted(maps.Keys(g.state.Activities))), func(a, b string) int {
		return cmp.Compare(g.state.Activities[a].Runs, g.state.Activities[b].Runs)
	})
	for _, name := range names {
		a := g.state.Activities[name]
		if a.PowerCuts || a.example == nil || a.File != name { // the others don't begin with a file of their own
			continue
		}
		s := new(a.example.draft)
		s.setDuration(max(a.example.at, s.end()) + history.Tempo(s.Target.Election))
		if s.Checker.PowerCuts = true; g.space.canCutPower(s) {
			return s, a
		}
	}
	return nil, nil
}

// nthTrap returns which operation of an activity is struck in its nth turn, and in which way. The first operations get all ways before
// the last ones get any, because the later an operation comes, the likelier it is to belong to other work of the member.
func nthTrap(n, operations, ways int) (operation, way int) {
	order := make([]int, operations*ways)
	for i := range order {
		order[i] = i
	}
	rank := func(i int) int { return (i/ways + 2) * (i%ways + 1) }
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(rank(a), rank(b)) })
	chosen := order[n%len(order)]
	return chosen / ways, chosen % ways
}

// overlapWithOther holds an operation of one activity, and meanwhile has the member begin another one. A member that is alone only gets faults that
// have worked on such a member.
func (g *traps) overlapWithOther(rng Random, s *draft, hold nemesis.Step, at time.Duration) {
	var causes []nemesis.Step
	for _, name := range slices.Sorted(maps.Keys(g.state.Activities)) {
		if e := g.state.Activities[name].example; e != nil && len(e.steps) > 0 && (s.Target.Nodes > 1 || e.Target.Nodes == 1) {
			cause := e.steps[len(e.steps)-1]
			if cause.Target == nemesis.Target(e.node) && cause.For < 3*time.Second && !cause.Does(history.Kills, history.Removes, history.StallsDisk) {
				causes = append(causes, cause)
			}
		}
	}
	if len(causes) == 0 {
		s.add(hold)
		return
	}
	other := oneOf(rng, causes...)
	other.At, other.Target, other.On = at+20*time.Millisecond, hold.Target, ""
	hold.For += other.At - hold.At + other.For
	if s.add(hold) {
		s.add(other)
	}
}

// slowPlaces returns slow places in some functions. Their pauses are too short for a timeout, which no fault would excuse.
func slowPlaces(rng Random, functions []string) (places []scenarios.SlowPlace) {
	for _, name := range some(rng, functions, 2) {
		places = append(places, scenarios.SlowPlace{Function: name, Pause: rng.span(10*time.Millisecond, 30*time.Millisecond)})
	}
	return places
}
