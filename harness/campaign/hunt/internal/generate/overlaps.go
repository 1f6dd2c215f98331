package generate

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/overlap"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// overlaps brings two rare things together on one member: unusual requests, faults, and activities. For a request, most clients send it,
// and the code that only its runs have entered is slowed down.
type overlaps struct {
	*Search
	bySender map[string]sender // by the names of package overlap; nil = they haven't been looked for
	observed int               // runs
	entered  map[string]int    // in how many of those each function was entered
}

func newOverlaps(s *Search) Generator { return &overlaps{Search: s, entered: map[string]int{}} }

var overlapFeature = schedule.Feature{Name: "a meeting", Worth: 16, Runs: 5}

func (g *overlaps) Propose(rng Random) []Candidate { return g.aimed(rng, overlapFeature, g.arrange) }

func (g *overlaps) Observe(r *Run) {
	if r.sparse() {
		g.noteOverlaps(r.observed().Met, r.Functions)
	}
}

// sender is an operation of a workload that sends a request.
type sender struct {
	workload, operation string
	runs                int      // in which the request has met anything
	always              []string // the functions that all of them have entered
}

// observed returns what a run has seen of its members.
func (r *Run) observed() (seen overlap.Observed) {
	_ = jsonfile.Read(r.file(overlap.File), &seen) // the hunt then only learns less
	return seen
}

// noteOverlaps takes the pairs that have met in a run, and the functions that it has entered.
func (g *overlaps) noteOverlaps(met, entered []string) {
	g.state.Met = union(g.state.Met, met)
	g.observed++
	for _, function := range entered {
		g.entered[function]++
	}
	for name, s := range g.senders() {
		if !slices.ContainsFunc(met, func(pair string) bool { return slices.Contains(strings.Split(pair, " + "), name) }) {
			continue
		}
		if s.runs++; s.runs == 1 {
			s.always = slices.Clone(entered)
		}
		s.always = slices.DeleteFunc(s.always, func(function string) bool { _, has := slices.BinarySearch(entered, function); return !has })
		g.bySender[name] = s
	}
}

// senders finds out which operations send unusual requests, by answering the first requests of each as if they had succeeded.
func (g *overlaps) senders() map[string]sender {
	if g.bySender != nil {
		return g.bySender
	}
	all, most := map[string]sender{}, map[string]int{}
	for _, w := range g.space.Workloads {
		for _, operation := range slices.Sorted(maps.Keys(w.Params.Mix)) {
			p, sent := w.Defaults(w.Params), map[string]int{}
			p.Mix = map[string]int{operation: 1}
			var shared any
			if w.Share != nil {
				shared = w.Share(p)
			}
			next, last := w.New(p, 0, shared, newRandom(1, "hunt", 1).Rand), history.Op{}
			for range 100 {
				last.Request, _ = next(last)
				last.Result = history.Result{Outcome: history.OK, Lease: 1, TTL: 1}
				name := overlap.OfRequest(&last.Request)
				if sent[name]++; name != "" && sent[name] > most[name] {
					all[name], most[name] = sender{workload: w.Name, operation: operation}, sent[name]
				}
			}
		}
	}
	g.bySender = all
	return all
}

// ownCode returns the functions that seem to serve a request: its runs always enter them, and most others don't.
func (g *overlaps) ownCode(s sender) []string {
	return slices.DeleteFunc(slices.Clone(s.always), func(function string) bool { return 5*(g.entered[function]-s.runs) > 3*(g.observed-s.runs) })
}

// pairs returns those that the hunt can aim at. The first of each is a request or an activity. Traps already have activities meet each other.
func (g *overlaps) pairs() (all [][2]string) {
	var activities, faults []string
	for _, name := range slices.Sorted(maps.Keys(g.state.Activities)) {
		if g.state.Activities[name].File == name {
			activities = append(activities, overlap.Activity+name)
		}
	}
	for _, f := range g.space.shortFaults(max(g.space.Nodes, 3)) {
		faults = append(faults, overlap.Fault+f.Name)
	}
	requests := slices.Sorted(maps.Keys(g.senders()))
	for i, first := range slices.Concat(requests, activities) {
		others := faults
		if i < len(requests) {
			others = slices.Concat(activities, faults, requests[:i])
		}
		for _, second := range others {
			all = append(all, [2]string{first, second})
		}
	}
	return all
}

func (s *State) hasMet(pair [2]string) bool {
	_, has := slices.BinarySearch(s.Met, overlap.Pair(pair[0], pair[1]))
	return has
}

// Notes returns a row about the pairs that have met.
func (g *overlaps) Notes() [][]string {
	all := g.pairs()
	if len(g.state.Met) == 0 || len(all) == 0 {
		return nil
	}
	missing := slices.DeleteFunc(slices.Clone(all), g.state.hasMet)
	return [][]string{{"overlapped", fmt.Sprintf("%d of %d pairs of rare events, such as a backup and a snapshot, have happened at once on one member", len(all)-len(missing), len(all))}}
}

// arrange returns a draft in which a pair meets, and the feature of trying that; nil = there is none. Most pairs are of a request and an
// activity, which chance hardly ever brings together. Once all have met, they meet again with other timings.
func (g *overlaps) arrange(rng Random) (*draft, schedule.Feature) {
	all := g.pairs()
	if rng.chance(.7) {
		all = slices.DeleteFunc(all, func(pair [2]string) bool { return !strings.HasPrefix(pair[1], overlap.Activity) })
	}
	if missing := slices.DeleteFunc(slices.Clone(all), g.state.hasMet); len(missing) > 0 && rng.chance(.7) {
		all = missing
	}
	if len(all) == 0 || !g.space.simulated {
		return nil, schedule.Feature{}
	}
	pair := oneOf(rng, all...)
	s, node, at := g.draftFor(rng, pair)
	if s == nil {
		return nil, schedule.Feature{}
	}
	for _, name := range pair {
		if fault, is := strings.CutPrefix(name, overlap.Fault); is {
			f, _ := nemesis.Find(fault)
			if f.Least > s.Target.Nodes {
				return nil, schedule.Feature{}
			}
			step, _ := f.Draw(rng.Rand, s.Target.Nodes)
			step.Target, step.At, step.For = nemesis.Target(node), at+20*time.Millisecond, rng.span(100*time.Millisecond, time.Second)
			if step, possible := g.space.fit(rng, step, s.Target.Nodes); !possible || !s.add(step) {
				return nil, schedule.Feature{}
			}
		}
	}
	s.setDuration(max(at, s.end()) + history.Tempo(s.Target.Election))
	g.sendOften(rng, s, pair)
	return s, schedule.Feature{Name: "the meeting of " + overlap.Pair(pair[0], pair[1]), Worth: 1, Runs: 1}
}

// draftFor returns a draft, a member, and a moment for a pair. If one of the two is an activity, that is a run with it, in which one of its
// file operations may be held for a while.
func (g *overlaps) draftFor(rng Random, pair [2]string) (_ *draft, node history.NodeID, at time.Duration) {
	for _, name := range pair {
		name, is := strings.CutPrefix(name, overlap.Activity)
		if !is {
			continue
		}
		a := g.state.Activities[name]
		if a.example == nil || a.example.immutable() {
			return nil, "", 0
		}
		s, e := new(a.example.draft), a.example
		hold := nemesis.TrapSteps[slices.IndexFunc(nemesis.TrapSteps, func(step nemesis.Step) bool { return step.Does(history.StallsDisk) })]
		hold.Target, hold.On = nemesis.Target(e.node), nemesis.CallEvent(a.File, rng.IntN(1+min(a.Operations, 6)))
		if hold.At, hold.For = max(0, e.at-early), rng.span(50*time.Millisecond, 300*time.Millisecond); g.space.has(hold.Fault) && rng.chance(.5) {
			s.add(hold)
		}
		s.Seed, s.Checker.PowerCuts = rng.seed(), false
		return s, e.node, e.at
	}
	s := g.space.randomDraft(rng)
	s.steps, s.Load.Stages = nil, nil
	return s, "n1", history.Tempo(s.Target.Election)
}

// sendOften has most clients of a draft send the requests of a pair, and slows down the code that serves those.
func (g *overlaps) sendOften(rng Random, s *draft, pair [2]string) {
	const rate, clientsOfMember, maxPlaces = 100, 4, 24
	l := &s.Load
	l.Mix, l.Mixes, s.Timing.Slow = maps.Clone(l.Mix), nil, nil
	for _, name := range pair {
		by, is := g.senders()[name]
		if !is || len(l.Mix) == 0 {
			continue
		}
		if !slices.Contains(l.Workloads, by.workload) {
			l.Workloads, l.Clients = union(l.Workloads, []string{by.workload}), units.Count{N: (len(l.Workloads) + 1) * clientsOfMember * s.Target.Nodes}
			s.scaleRates(1 + rate/max(float64(l.Rate), minRate))
		}
		l.Mix[by.operation], l.Timeout = 200, max(l.Timeout, 500*time.Millisecond)
		pause := rng.span(10*time.Millisecond, 60*time.Millisecond)
		for _, function := range some(rng, g.ownCode(by), maxPlaces-len(s.Timing.Slow)) {
			s.Timing.Slow = append(s.Timing.Slow, scenarios.SlowPlace{Function: function, Pause: pause})
		}
	}
	s.limitWork(maxWorkWithPowerCuts * 2)
}
