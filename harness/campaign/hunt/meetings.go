package hunt

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/overlap"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// meetings is what a call of a hunt knows about the unusual requests, so that it can have them meet other rare things.
type meetings struct {
	senders map[string]sender // by the names of package meeting; nil = they haven't been looked for
	runs    int
	entered counts // in how many of those runs each function was entered
}

// sender is an operation of a workload that sends a request.
type sender struct {
	workload, operation string
	runs                int      // in which the request has met anything
	always              []string // the functions that all of them have entered
}

// observed returns what a run has seen of its members.
func (h *Hunt) observed(r campaign.Result) (seen overlap.Observed) {
	if r.Summary != nil {
		_ = jsonfile.Read(h.opts.Store.fileOf(r.Summary.Meta.Run, overlap.File), &seen) // the hunt then only learns less
	}
	return seen
}

// noteMeetings takes the pairs that have met in a run, and the functions that it has entered.
func (h *Hunt) noteMeetings(met, entered []string) {
	h.state.Met = union(h.state.Met, met)
	m := &h.meetings
	m.runs++
	m.entered.add(entered...)
	for name, s := range h.senders() {
		if !slices.ContainsFunc(met, func(pair string) bool { return slices.Contains(strings.Split(pair, " + "), name) }) {
			continue
		}
		if s.runs++; s.runs == 1 {
			s.always = slices.Clone(entered)
		}
		s.always = slices.DeleteFunc(s.always, func(function string) bool { _, has := slices.BinarySearch(entered, function); return !has })
		m.senders[name] = s
	}
}

// senders finds out which operations send unusual requests, by answering the first requests of each as if they had succeeded.
func (h *Hunt) senders() map[string]sender {
	if h.meetings.senders != nil {
		return h.meetings.senders
	}
	all, most := map[string]sender{}, map[string]int{}
	for _, w := range h.space.Workloads {
		for _, operation := range slices.Sorted(maps.Keys(w.Params.Mix)) {
			p, sent := w.Defaults(w.Params), map[string]int{}
			p.Mix = map[string]int{operation: 1}
			var shared any
			if w.Share != nil {
				shared = w.Share(p)
			}
			next, last := w.New(p, 0, shared, diceOf(1, 1).Rand), history.Op{}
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
	h.meetings.senders = all
	return all
}

// ownCode returns the functions that seem to serve a request: its runs always enter them, and most others don't.
func (m *meetings) ownCode(s sender) []string {
	return slices.DeleteFunc(slices.Clone(s.always), func(function string) bool { return 5*(m.entered[function]-s.runs) > 3*(m.runs-s.runs) })
}

// pairs returns those that the hunt can aim at. The first of each is a request or an activity. Strikes already have activities meet each other.
func (h *Hunt) pairs() (all [][2]string) {
	var activities, faults []string
	for _, name := range slices.Sorted(maps.Keys(h.state.Activities)) {
		if h.state.Activities[name].File == name {
			activities = append(activities, overlap.Activity+name)
		}
	}
	for _, f := range h.space.shortFaults(max(h.space.Nodes, 3)) {
		faults = append(faults, overlap.Fault+f.Name)
	}
	requests := slices.Sorted(maps.Keys(h.senders()))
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

// meetingNotes returns a row about the pairs that have met.
func (h *Hunt) meetingNotes() [][]string {
	all := h.pairs()
	if len(h.state.Met) == 0 || len(all) == 0 {
		return nil
	}
	missing := slices.DeleteFunc(slices.Clone(all), h.state.hasMet)
	return [][]string{{"overlapped", fmt.Sprintf("%d of %d pairs of rare events, such as a backup and a snapshot, have happened at once on one member", len(all)-len(missing), len(all))}}
}

// arrange returns a draft in which a pair meets, and the feature of trying that; nil = there is none. Most pairs are of a request and an
// activity, which chance hardly ever brings together. Once all have met, they meet again with other timings.
func (h *Hunt) arrange(d dice) (*draft, feature) {
	all := h.pairs()
	if d.chance(.7) {
		all = slices.DeleteFunc(all, func(pair [2]string) bool { return !strings.HasPrefix(pair[1], overlap.Activity) })
	}
	if missing := slices.DeleteFunc(slices.Clone(all), h.state.hasMet); len(missing) > 0 && d.chance(.7) {
		all = missing
	}
	if len(all) == 0 || !h.space.simulated {
		return nil, feature{}
	}
	pair := oneOf(d, all...)
	s, node, at := h.draftFor(d, pair)
	if s == nil {
		return nil, feature{}
	}
	for _, name := range pair {
		if fault, is := strings.CutPrefix(name, overlap.Fault); is {
			f, _ := nemesis.Find(fault)
			if f.Least > s.Target.Nodes {
				return nil, feature{}
			}
			step, _ := f.Draw(d.Rand, s.Target.Nodes)
			step.Target, step.At, step.For = nemesis.Target(node), at+20*time.Millisecond, d.span(100*time.Millisecond, time.Second)
			if step, possible := h.space.fit(d, step, s.Target.Nodes); !possible || !s.add(step) {
				return nil, feature{}
			}
		}
	}
	s.lastFor(max(at, s.end()) + history.Tempo(s.Target.Election))
	h.sendOften(d, s, pair)
	return s, feature{name: "the meeting of " + overlap.Pair(pair[0], pair[1]), worth: 1, runs: 1}
}

// draftFor returns a draft, a member, and a moment for a pair. If one of the two is an activity, that is a run with it, in which one of its
// file operations may be held for a while.
func (h *Hunt) draftFor(d dice, pair [2]string) (_ *draft, node history.NodeID, at time.Duration) {
	for _, name := range pair {
		name, is := strings.CutPrefix(name, overlap.Activity)
		if !is {
			continue
		}
		a := h.state.Activities[name]
		if a.example == nil || a.example.delicate() {
			return nil, "", 0
		}
		s, e := new(a.example.draft), a.example
		hold := nemesis.TrapSteps[slices.IndexFunc(nemesis.TrapSteps, func(step nemesis.Step) bool { return step.Does(history.StallsDisk) })]
		hold.Target, hold.On = nemesis.Target(e.node), nemesis.CallEvent(a.File, d.IntN(1+min(a.Operations, 6)))
		if hold.At, hold.For = max(0, e.at-early), d.span(50*time.Millisecond, 300*time.Millisecond); h.space.has(hold.Fault) && d.chance(.5) {
			s.add(hold)
		}
		s.Seed, s.Checker.PowerCuts = d.seed(), false
		return s, e.node, e.at
	}
	s := h.space.ordinary(d)
	s.steps, s.Load.Stages = nil, nil
	return s, "n1", history.Tempo(s.Target.Election)
}

// sendOften has most clients of a draft send the requests of a pair, and slows down the code that serves those.
func (h *Hunt) sendOften(d dice, s *draft, pair [2]string) {
	const rate, clientsOfMember, mostPlaces = 100, 4, 24
	l := &s.Load
	l.Mix, l.Mixes, s.Timing.Slow = maps.Clone(l.Mix), nil, nil
	for _, name := range pair {
		by, is := h.senders()[name]
		if !is || len(l.Mix) == 0 {
			continue
		}
		if !slices.Contains(l.Workloads, by.workload) {
			l.Workloads, l.Clients = union(l.Workloads, []string{by.workload}), units.Count{N: (len(l.Workloads) + 1) * clientsOfMember * s.Target.Nodes}
			s.speedUp(1 + rate/max(float64(l.Rate), leastRate))
		}
		l.Mix[by.operation], l.Timeout = 200, max(l.Timeout, 500*time.Millisecond)
		pause := d.span(10*time.Millisecond, 60*time.Millisecond)
		for _, function := range some(d, h.meetings.ownCode(by), mostPlaces-len(s.Timing.Slow)) {
			s.Timing.Slow = append(s.Timing.Slow, scenarios.SlowPlace{Function: function, Pause: pause})
		}
	}
	s.limitWork(mostWorkWithPowerCuts * 2)
}
