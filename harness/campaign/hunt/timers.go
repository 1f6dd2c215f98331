package hunt

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/simulation/inventory"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Ordinary faults outlast the timers below shortestTimer.
const shortestTimer, mostTimers = 3 * time.Second, 64

// mostSetters limits the faults that are kept for one length of timers.
const mostSetters = 64

// noteTimers takes those that the members of a run have set, and the faults that it had.
func (h *Hunt) noteTimers(r campaign.Result, timers map[string]time.Duration) {
	if r.Summary == nil {
		return
	}
	s, had := h.state, []string(nil)
	for i := range r.Summary.Faults {
		if f := &r.Summary.Faults[i]; f.TookEffect && f.Error == "" {
			s.LongestFault, had = max(s.LongestFault, f.Heal-f.Active), union(had, []string{f.Name})
		}
	}
	if s.Timers == nil {
		s.Timers = map[string]time.Duration{}
	}
	for _, function := range slices.Sorted(maps.Keys(timers)) {
		if _, known := s.Timers[function]; !known && timers[function] >= shortestTimer && len(s.Timers) < mostTimers {
			s.Timers[function] = timers[function]
		}
		if after, known := s.Timers[function]; known && len(h.setters[after]) < mostSetters {
			h.setters[after] = append(h.setters[after], had...)
		}
	}
}

// timerNotes returns a row about the timers that no fault has outlasted.
func (s *State) timerNotes() [][]string {
	const shown = 5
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
		text += "; the longer ones: " + strings.Join(spelling.FirstFew(longer, shown, "and %d more"), ", ")
	}
	return [][]string{{"timers", text}}
}

// outlast returns a draft with one fault that lasts a little less or a little more than one of the server's timers, and the feature of trying
// that; nil = there is none. The load then goes on for as long again, because a timer that the fault's end has set must run out, too.
func (h *Hunt) outlast(d dice) (*draft, feature) {
	sp := h.space
	lengths := slices.DeleteFunc(slices.Compact(slices.Sorted(maps.Values(h.state.Timers))), func(t time.Duration) bool { return t > inventory.LongestTimer })
	s := sp.ordinary(d)
	if s.Target.Nodes == 1 && sp.Nodes == 0 { // most timers are about other members
		s = sp.ordinary(d)
	}
	lasting := slices.DeleteFunc(sp.shortFaults(s.Target.Nodes), func(f nemesis.Fault) bool {
		return !nemesis.Step{Fault: f.Name}.Does(history.Kills, history.Freezes, history.CutsLinks, history.Hides, history.Slows)
	})
	open := slices.DeleteFunc(slices.Clone(sp.Workloads), isClosed)
	if len(lengths) == 0 || len(lasting) == 0 || len(open) == 0 {
		return nil, feature{}
	}
	timer, fault := oneOf(d, lengths...), oneOf(d, lasting...)
	if setters := h.setters[timer]; len(setters) > 0 && d.chance(.7) { // it may only be set during one kind of fault
		name := oneOf(d, setters...)
		if i := slices.IndexFunc(lasting, func(f nemesis.Fault) bool { return f.Name == name }); i >= 0 {
			fault = lasting[i]
		}
	}
	if timer > 30*time.Second { // idle members then cost less, and such a timer hardly depends on the election timeout
		sp.use(d, s, profile.SlowElections)
	}
	step, _ := fault.Draw(d.Rand, s.Target.Nodes)
	tempo, how := history.Tempo(sp.electionOf(s)), oneOf(d, "more", "more", "less")
	// A timer may only be set once the other members have noticed the fault, which can take an election.
	if step.At, step.For = tempo, timer+d.span(2*tempo, 4*tempo); how == "less" {
		step.For = timer - d.span(50*time.Millisecond, min(tempo, timer/4))
	}
	if step.Target == "all" && s.Target.Nodes > 1 && step.Does(history.Kills, history.Freezes) { // no timer would run
		step.Target = "one"
	}
	s.steps, s.Timing, s.Checker.PowerCuts = nil, scenarios.Timing{}, false
	if step, possible := sp.fit(d, step, s.Target.Nodes); !possible || step.HoldsCalls() || !s.add(step) {
		return nil, feature{}
	}
	const operations, fewest = 200, 2 // a second
	l := &s.Load
	l.Duration, l.Stages, l.Timeout = s.end()+timer+2*tempo, nil, time.Second
	l.Rate = units.Rate(max(fewest, int(operations/l.Duration.Seconds())))
	s.send(d, oneOf(d, open...))
	s.forced = s.cost() / 2 // or the long timers would never get their turn
	aim := feature{name: fmt.Sprintf("%s for %s than %v", fault.Name, how, timer), worth: 2, runs: 1}
	// Most long timers wait for a member that is gone, so that comes first. A refused connection takes other code than a silent one.
	if how == "more" && step.Does(history.Kills, history.Isolates) {
		gone := map[bool]string{true: "down", false: "cut off"}[step.Does(history.Kills)]
		aim = feature{name: fmt.Sprintf("a member that is %s for more than %v", gone, timer), worth: 24, runs: 1}
	}
	return s, aim
}
