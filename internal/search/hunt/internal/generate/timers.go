package generate

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/simulation/inventory"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// timers makes one fault last a little less or a little more than a timer that the server has set. Only Go's timers are seen, and not a
// deadline that the server compares with the clock.
type timers struct {
	*Search
	setters map[time.Duration][]string // the faults of the runs in which timers of each length were set
}

func newTimers(s *Search) Generator { return &timers{s, map[time.Duration][]string{}} }

var timerFeature = schedule.Feature{Name: "a timer", Worth: 16, Runs: 5}

func (g *timers) Propose(rng Random) []Candidate { return g.aimed(rng, timerFeature, g.outlast) }

func (g *timers) Observe(r *Run) {
	if r.sparse() {
		var seen inventory.Observed
		_ = jsonfile.Read(r.file(inventory.ObservedFile), &seen) // the hunt then only learns less
		g.noteTimers(r, seen.Timers)
	}
}

// Ordinary faults outlast the timers below minTimer.
const minTimer, maxTimers = 3 * time.Second, 64

// maxSetters limits the faults that are kept for one length of timers.
const maxSetters = 64

// noteTimers takes those that the members of a run have set, and the faults that it had.
func (g *timers) noteTimers(r *Run, timers map[string]time.Duration) {
	s, had := g.state, []string(nil)
	for i := range r.Summary.Faults {
		if f := &r.Summary.Faults[i]; f.TookEffect && f.Error == "" {
			s.LongestFault, had = max(s.LongestFault, f.Heal-f.Active), union(had, []string{f.Name})
		}
	}
	if s.Timers == nil {
		s.Timers = map[string]time.Duration{}
	}
	for _, function := range slices.Sorted(maps.Keys(timers)) {
		if _, known := s.Timers[function]; !known && timers[function] >= minTimer && len(s.Timers) < maxTimers {
			s.Timers[function] = timers[function]
		}
		if after, known := s.Timers[function]; known && len(g.setters[after]) < maxSetters {
			g.setters[after] = append(g.setters[after], had...)
		}
	}
}

// Notes returns a row about the timers that no fault has outlasted.
func (g *timers) Notes() [][]string {
	s := g.state
	var longer []string
	for _, function := range slices.Sorted(maps.Keys(s.Timers)) {
		if after := s.Timers[function]; after >= s.LongestFault {
			longer = append(longer, fmt.Sprintf("%s in %s", units.FormatDuration(after), function))
		}
	}
	if len(s.Timers) == 0 {
		return nil
	}
	text := fmt.Sprintf("faults have outlasted %d of the %d timers that the server has set", len(s.Timers)-len(longer), len(s.Timers))
	if len(longer) > 0 {
		text += "; the longer ones: " + strings.Join(longer, ", ")
	}
	return [][]string{{"timers", text}}
}

// outlast returns a draft with one fault that lasts a little less or a little more than one of the server's timers, and the feature of trying
// that; nil = there is none. The load then goes on for as long again, because a timer that the fault's end has set must run out, too.
func (g *timers) outlast(rng Random) (*draft, schedule.Feature) {
	sp := g.space
	lengths := slices.DeleteFunc(slices.Compact(slices.Sorted(maps.Values(g.state.Timers))), func(t time.Duration) bool { return t > inventory.LongestTimer })
	s := sp.randomDraft(rng)
	if s.Target.Nodes == 1 && sp.Nodes == 0 { // most timers are about other members
		s = sp.randomDraft(rng)
	}
	lasting := slices.DeleteFunc(sp.shortFaults(s.Target.Nodes), func(f nemesis.Fault) bool {
		return !nemesis.Step{Fault: f.Name}.Does(history.Kills, history.Freezes, history.CutsLinks, history.Hides, history.Slows)
	})
	open := slices.DeleteFunc(slices.Clone(sp.Workloads), isClosed)
	if len(lengths) == 0 || len(lasting) == 0 || len(open) == 0 {
		return nil, schedule.Feature{}
	}
	timer, fault := oneOf(rng, lengths...), oneOf(rng, lasting...)
	if setters := g.setters[timer]; len(setters) > 0 && rng.chance(.7) { // it may only be set during one kind of fault
		name := oneOf(rng, setters...)
		if i := slices.IndexFunc(lasting, func(f nemesis.Fault) bool { return f.Name == name }); i >= 0 {
			fault = lasting[i]
		}
	}
	if timer > 30*time.Second { // idle members then cost less, and such a timer hardly depends on the election timeout
		sp.use(rng, s, profile.SlowElections)
	}
	step, _ := fault.Draw(rng.Rand, s.Target.Nodes)
	tempo, how := history.Tempo(sp.electionOf(s)), oneOf(rng, "more", "more", "less")
	// A timer may only be set once the other members have noticed the fault, which can take an election.
	if step.At, step.For = tempo, timer+rng.span(2*tempo, 4*tempo); how == "less" {
		step.For = timer - rng.span(50*time.Millisecond, min(tempo, timer/4))
	}
	if step.Target == "all" && s.Target.Nodes > 1 && step.Does(history.Kills, history.Freezes) { // no timer would run
		step.Target = "one"
	}
	s.steps, s.Timing, s.Checker.PowerCuts = nil, scenarios.Timing{}, false
	if step, possible := sp.fit(rng, step, s.Target.Nodes); !possible || step.HoldsCalls() || !s.add(step) {
		return nil, schedule.Feature{}
	}
	const operations, fewest = 200, 2 // a second
	l := &s.Load
	l.Duration, l.Stages, l.Timeout = s.end()+timer+2*tempo, nil, time.Second
	l.Rate = units.Rate(max(fewest, int(operations/l.Duration.Seconds())))
	s.send(rng, oneOf(rng, open...))
	s.forced = s.cost() / 2 // or the long timers would never get their turn
	aim := schedule.Feature{Name: fmt.Sprintf("%s for %s than %v", fault.Name, how, timer), Worth: 2, Runs: 1}
	// Most long timers wait for a member that is gone, so that comes first. A refused connection takes other code than a silent one.
	if how == "more" && step.Does(history.Kills, history.Isolates) {
		gone := map[bool]string{true: "down", false: "cut off"}[step.Does(history.Kills)]
		aim = schedule.Feature{Name: fmt.Sprintf("a member that is %s for more than %v", gone, timer), Worth: 24, Runs: 1}
	}
	return s, aim
}
