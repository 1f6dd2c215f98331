package hunt

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// strikeShare returns the share of scenarios that repeat an earlier one, and strike one of its activities. It is lower at first, because a
// strike tries a single thing, while any other scenario still tries many.
func (h *Hunt) strikeShare() float64 {
	if h.state.Runs < openingRuns {
		return .1
	}
	return .2
}

// strike returns the scenario that strikes the next operation of an activity, or nil if there is none. It has the seed of the activity's
// example and its faults up to the activity. So all strikes with one example are the same run until their operations come.
func (h *Hunt) strike(d dice) *scenarios.Scenario {
	a := h.state.nextActivity()
	ways := slices.DeleteFunc(slices.Clone(nemesis.TrapSteps), func(s nemesis.Step) bool { return !h.space.has(s.Fault) })
	if a == nil || len(ways) == 0 || !h.space.simulated {
		return nil
	}
	if s := h.cutEverywhere(); s != nil {
		return s
	}
	operation, way := nthStrike(a.Strikes, a.Operations, len(ways))
	a.Strikes++
	e, step := a.example, ways[way]
	step.Target, step.On = nemesis.Target(e.node), nemesis.CallEvent(a.File, operation)
	if operation < e.own { // other work of the member may come in between
		step.On = nemesis.CallEvent(nemesis.OnlyFile+a.File, operation)
	} else if e.own > 0 {
		step.On = nemesis.CallEvent(nemesis.AtNaming+a.File, operation)
	}
	step.At, step.For = max(0, e.at-200*time.Millisecond).Truncate(time.Millisecond), d.span(50*time.Millisecond, 400*time.Millisecond)
	if n := len(e.before); n > 0 { // the fault that leads to the activity must not wait for this one
		step.At = max(step.At, e.before[n-1].At)
	}
	s := e.scenario
	p := &sequel{steps: e.before, node: step.Target, at: e.at}
	if step.Does(history.StallsDisk) {
		h.meet(d, p, step, s.Target.Nodes)
		s.Timing.Slow = stretched(d, e.rare)
	} else if p.add(step) && len(e.before) > 0 && d.chance(.6) { // the member lives on for a while, and does the same again
		p.at += d.span(300*time.Millisecond, time.Second)
		p.then(e.before[len(e.before)-1])
	}
	if p.at += d.span(0, 300*time.Millisecond); d.chance(.7) {
		restart := oneOf(d, nemesis.Step{Fault: "kill", Target: p.node}, nemesis.Step{Fault: "power-loss", Target: "all"})
		if restart.For = 100 * time.Millisecond; h.space.has(restart.Fault) {
			p.then(restart)
		}
	}
	s.Faults.At, s.Checker.PowerCuts = stepsOf(p.steps), false
	lastFor(&s.Load, p.at+history.Tempo(s.Target.Election))
	if s.Validate(harness.Names()) != nil {
		return nil
	}
	return &s
}

// cutEverywhere returns a scenario that repeats the rarest activity which hasn't had the check of power cuts, or nil. That check tries all
// of an activity's operations in one run, so it comes before single strikes.
func (h *Hunt) cutEverywhere() *scenarios.Scenario {
	names := slices.SortedStableFunc(slices.Values(slices.Sorted(maps.Keys(h.state.Activities))), func(a, b string) int {
		return cmp.Compare(h.state.Activities[a].Runs, h.state.Activities[b].Runs)
	})
	for _, name := range names {
		a := h.state.Activities[name]
		if a.PowerCuts || a.example == nil || a.File != name { // the others don't begin with a file of their own
			continue
		}
		s, p := a.example.scenario, sequel{steps: a.example.before, at: a.example.at}
		s.Faults.At = stepsOf(p.steps)
		lastFor(&s.Load, p.end()+history.Tempo(s.Target.Election))
		if s.Checker.PowerCuts = h.space.canCutPower(&s); s.Checker.PowerCuts && s.Validate(harness.Names()) == nil {
			s.Checker.Timeout = h.space.Base.Checker.Timeout
			a.PowerCuts = true // also if the activity doesn't come again
			return &s
		}
	}
	return nil
}

// nthStrike returns which operation of an activity is struck in its nth turn, and in which way. The first operations get all ways before
// the last ones get any, because the later an operation comes, the likelier it is to belong to other work of the member.
func nthStrike(n, operations, ways int) (operation, way int) {
	order := make([]int, operations*ways)
	for i := range order {
		order[i] = i
	}
	rank := func(i int) int { return (i/ways + 2) * (i%ways + 1) }
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(rank(a), rank(b)) })
	chosen := order[n%len(order)]
	return chosen / ways, chosen % ways
}

// meet holds an operation of one activity, and meanwhile has the member begin another one. A member that is alone only gets faults that
// have worked on such a member.
func (h *Hunt) meet(d dice, p *sequel, hold nemesis.Step, nodes int) {
	var causes []nemesis.Step
	for _, name := range slices.Sorted(maps.Keys(h.state.Activities)) {
		if e := h.state.Activities[name].example; e != nil && len(e.before) > 0 && (nodes > 1 || e.scenario.Target.Nodes == 1) {
			cause := e.before[len(e.before)-1]
			if cause.Target == nemesis.Target(e.node) && cause.For < 3*time.Second && !cause.Does(history.Kills, history.Removes, history.StallsDisk) {
				causes = append(causes, cause)
			}
		}
	}
	if len(causes) == 0 {
		p.add(hold)
		return
	}
	other := oneOf(d, causes...)
	other.At, other.Target, other.On = p.at+20*time.Millisecond, p.node, ""
	hold.For += other.At - hold.At + other.For
	if p.add(hold) {
		p.add(other)
	}
}

// stretched returns slow places in some functions. Their pauses are too short for a timeout, which no fault would excuse.
func stretched(d dice, functions []string) (places []scenarios.SlowPlace) {
	for _, name := range some(d, functions, 2) {
		places = append(places, scenarios.SlowPlace{Function: name, Pause: d.span(10*time.Millisecond, 30*time.Millisecond)})
	}
	return places
}

// sequel adds steps to those that lead to an activity.
type sequel struct {
	steps nemesis.Schedule
	node  nemesis.Target // that has the activity
	at    time.Duration  // when the activity begins, or the last added step is over
}

// add adds a step, unless it interferes with another one.
func (p *sequel) add(step nemesis.Step) bool {
	step.At = step.At.Truncate(time.Millisecond)
	with, fits := withStep(p.steps, step)
	if !fits {
		return false
	}
	if p.steps = with; step.Trapped() { // it begins at the activity
		step.At = max(step.At, p.at-200*time.Millisecond)
	}
	p.at = max(p.at, step.At+step.For)
	return true
}

// end returns when the activity has begun, and all steps are over.
func (p *sequel) end() time.Duration {
	end := p.at
	for _, earlier := range p.steps {
		end = max(end, earlier.At+earlier.For)
	}
	return end
}

// then adds a step after all others.
func (p *sequel) then(step nemesis.Step) {
	p.at = p.end()
	step.At, step.On = p.at, ""
	p.add(step)
}

// lastFor changes the length of a load.
func lastFor(l *scenarios.Load, length time.Duration) {
	l.Duration = length.Round(10 * time.Millisecond)
	l.Mixes = slices.DeleteFunc(slices.Clone(l.Mixes), func(c scenarios.MixChange) bool { return c.T >= l.Duration })
	var sum time.Duration
	l.Stages = slices.DeleteFunc(slices.Clone(l.Stages), func(s scenarios.Stage) bool { sum += s.For; return sum > l.Duration })
}
