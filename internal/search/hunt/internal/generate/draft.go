package generate

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// draft is a scenario in the making. It shares maps and lists with others, so those are replaced instead of changed.
type draft struct {
	scenarios.Scenario
	steps nemesis.Schedule // in place of Faults.At
	// forced is the part of its cost that comes from the store's default settings. It doesn't count against the draft, or a hunt that is
	// limited to those would hardly ever get as far as a snapshot.
	forced float64
}

func draftOf(s *scenarios.Scenario) *draft {
	d := &draft{Scenario: *s, steps: harness.ExactSchedule(s).Sorted()}
	d.Faults.Storm, d.Faults.Repeat = scenarios.Storm{}, scenarios.Repeat{} // their steps are among the others
	return d
}

// add adds a step, unless it interferes with another one.
func (s *draft) add(step nemesis.Step) bool {
	step.At = step.At.Truncate(time.Millisecond)
	with := append(slices.Clone(s.steps), step).Sorted()
	overlapsFreely := step.Storm && len(s.steps) > 0 && s.steps[0].Storm // checking all of a storm's steps for each would take long
	if !overlapsFreely && with.Check() != nil {
		return false
	}
	s.steps = with
	return true
}

// timedFaults returns the steps as a scenario has them.
func (s *draft) timedFaults() (all []scenarios.Step) {
	for _, step := range s.steps {
		all = append(all, harness.StepOf(step))
	}
	return all
}

// end returns when all steps are over.
func (s *draft) end() (end time.Duration) {
	for _, step := range s.steps {
		end = max(end, step.At+step.For)
	}
	return end
}

// setDuration changes the length of the load.
func (s *draft) setDuration(length time.Duration) {
	l := &s.Load
	l.Duration = length.Round(10 * time.Millisecond)
	l.Mixes = slices.DeleteFunc(slices.Clone(l.Mixes), func(c scenarios.MixChange) bool { return c.T >= l.Duration })
	stages, left := l.Stages, l.Duration
	for l.Stages = nil; len(stages) > 0 && left > 0; stages = stages[1:] {
		l.Stages = append(l.Stages, scenarios.Stage{For: min(stages[0].For, left), Rate: stages[0].Rate})
		left -= stages[0].For
	}
}

// stretch changes each gap between two moments at which something begins or ends. All of them keep their order.
func (s *draft) stretch(change func(gap time.Duration) time.Duration) {
	l := &s.Load
	s.steps, l.Stages, l.Mixes = slices.Clone(s.steps), slices.Clone(l.Stages), slices.Clone(l.Mixes)
	each := func(move func(time.Duration) time.Duration) {
		l.Duration, s.Faults.Storm.T = move(l.Duration), move(s.Faults.Storm.T)
		for i, step := range s.steps {
			s.steps[i].At, s.steps[i].For = move(step.At), move(step.At+step.For)-move(step.At)
		}
		var at time.Duration
		for i, stage := range l.Stages {
			l.Stages[i].For, at = move(at+stage.For)-move(at), at+stage.For
		}
		for i := range l.Mixes {
			l.Mixes[i].T = move(l.Mixes[i].T)
		}
	}
	moved := map[time.Duration]time.Duration{0: 0}
	each(func(t time.Duration) time.Duration { moved[t] = 0; return t })
	moments := slices.Sorted(maps.Keys(moved))
	for i, t := range moments[1:] {
		moved[t] = moved[moments[i]] + max(time.Millisecond, change(t-moments[i]).Round(10*time.Millisecond))
	}
	each(func(t time.Duration) time.Duration { return moved[t] })
}

// scaleRates multiplies the rates of the load.
func (s *draft) scaleRates(factor float64) {
	l := &s.Load
	times := func(r units.Rate) units.Rate { return max(min(r, 1), units.Rate(int(float64(r)*factor))) } // only 0 stays 0
	l.Rate, l.Stages = times(l.Rate), slices.Clone(l.Stages)
	for i := range l.Stages {
		l.Stages[i].Rate = times(l.Stages[i].Rate)
	}
}

// work is how many operations the members carry out together, if all are writes.
func (s *draft) work() float64 {
	return plans.MeanRate(s.Load) * s.Load.Duration.Seconds() * float64(s.Target.Nodes)
}

// These limits of work keep every finding quick to replay, even one that is too rare to be shrunk.
const maxWork, maxWorkWithPowerCuts = 18_000, 4_000

func (s *draft) limitWork(most float64) {
	if work := s.work(); work > most {
		s.scaleRates(most / work)
	}
}

// choices returns those of a preset that the hunt allows. None may replace a flag of the user's.
func (sp *Space) choices(preset string) []profile.Settings {
	return slices.DeleteFunc(slices.Clone(sp.profile().Choices(preset)), func(c profile.Settings) bool {
		return sp.DefaultSettings && c.Release == "" || intersects(slices.Collect(maps.Keys(c.Args)), slices.Collect(maps.Keys(sp.Base.Target.Args)))
	})
}

// use gives a draft the presets with some names, as far as the store has them.
func (sp *Space) use(rng Random, s *draft, presets ...string) {
	for _, name := range presets {
		if choices := sp.choices(name); len(choices) > 0 {
			if err := settings.Apply(&s.Scenario, oneOf(rng, choices...)); err != nil {
				panic("hunt: the store's profile has an invalid preset " + name + ": " + err.Error())
			}
		}
	}
	sp.applyUserSettings(s)
}

// drawSettings gives a draft each of the store's presets by its share, and one of the file systems.
func (sp *Space) drawSettings(rng Random, s *draft) {
	var drawn []string
	for _, preset := range sp.profile().Presets {
		if rng.chance(preset.Share) {
			drawn = append(drawn, preset.Name)
		}
	}
	s.Target.FileSystem = oneOf(rng, sp.fileSystems()...)
	sp.use(rng, s, drawn...)
}

// fileSystems returns those that scenarios may have. That is only "" if nothing in the hunt would show a difference.
func (sp *Space) fileSystems() []string {
	if given := sp.Base.Target.FileSystem; given != "" || !sp.UsesDisks() {
		return []string{given}
	}
	return sp.profile().FileSystems()
}

// applyUserSettings has the user's choice of the store and of its settings replace what a draft says.
func (sp *Space) applyUserSettings(s *draft) {
	given, drawn, t := sp.Base.Target, s.Target, &s.Target
	*t = given
	t.Nodes, t.Upgrades, t.FileSystem = cmp.Or(sp.Nodes, drawn.Nodes), drawn.Upgrades, drawn.FileSystem
	if sp.Unknown {
		t.Election = sp.election()
	}
	if sp.DefaultSettings {
		for name := range sp.profile().Own.Args {
			if _, chosen := given.Args[name]; !chosen && len(t.Upgrades) == 0 { // another release may lack the flag
				_ = settings.Apply(&s.Scenario, profile.Settings{Args: map[string]string{name: sp.profile().Defaults.Args[name]}})
			}
		}
		return
	}
	if t.Heartbeat == 0 && t.Election == 0 && !sp.Unknown { // these must go together
		t.Heartbeat, t.Election = drawn.Heartbeat, drawn.Election
	}
	t.SnapshotCount, t.AuthToken, t.Front = cmp.Or(t.SnapshotCount, drawn.SnapshotCount), cmp.Or(t.AuthToken, drawn.AuthToken), cmp.Or(t.Front, drawn.Front)
	t.Vary, t.Assertions, t.TLS, t.Args = t.Vary || drawn.Vary, t.Assertions || drawn.Assertions, t.TLS || drawn.TLS, drawn.Args
	_ = settings.Apply(&s.Scenario, profile.Settings{Args: given.Args}) // only fields can be invalid
	if sp.simulated && !sp.BlackBox && len(t.Variables) == 0 {
		t.Variables = drawn.Variables
	}
}

// overtime is how long a run may go on for its faults, in multiples of history.Tempo. It allows for a patient stop, which can take a minute.
const overtime = 90

// checkTimeout ends a hopeless search for an order, which would otherwise cost as much as twenty runs. Only power cuts need more time.
const checkTimeout = 12 * time.Second

// finish holds a draft to the limits of the hunt, and returns its scenario. Doing that again changes nothing.
func (sp *Space) finish(s *draft) *scenarios.Scenario {
	base, l := sp.Base, &s.Load
	sp.applyUserSettings(s)
	if s.steps.Needs(nemesis.Messages) || slices.ContainsFunc(s.steps, func(step nemesis.Step) bool { return isMessage(step.On) }) {
		s.Target.TLS = false // faults can't read encrypted messages
	}
	if s.Target.Fronted() && sp.runs(*l, hasWatches) { // a proxy with its own code for watches has bugs that would take the members' time
		s.Target.Front = "gateway"
	}
	if !sp.simulated || sp.BlackBox {
		s.Timing = base.Timing
	}
	s.Name, s.Doc, s.Expect, s.Hunt, s.Checks, s.Claims, s.Abort = history.HuntScenario, base.Doc, base.Expect, scenarios.Hunting{}, base.Checks, base.Claims, base.Abort
	l.Level, l.Consistency, l.Judge, l.Warmup = base.Load.Level, base.Load.Consistency, base.Load.Judge, 0
	sp.limitRate(l)
	// The size of values that the hunt draws for its loads doesn't limit the last write, but the user's does, and so does a target file's max-value.
	s.Faults.LastWrite = cmp.Or(base.Faults.LastWrite, base.Load.Keys.ValSize, scenarios.DefaultLastWrite)
	l.Keys.ValSize = min(l.Keys.ValSize, s.Faults.LastWrite)
	s.Faults.Overtime, s.Faults.Random, s.Faults.At = overtime*history.Tempo(s.Target.Election), nil, s.timedFaults()
	s.Faults.Repeat, s.Finding = scenarios.Repeat{}, scenarios.Finding{}
	for _, step := range s.steps {
		if step.Shape == nemesis.LostRename {
			s.Target.FileSystem = history.SurvivesPOSIX
		}
	}
	cuts := s.Checker.PowerCuts && sp.canCutPower(s)
	if s.Checker = base.Checker; !cuts && base.Checker.Timeout == scenarios.Default().Checker.Timeout {
		s.Checker.Timeout = checkTimeout
	}
	s.Checker.PowerCuts, s.Checker.Leaks = cuts, sp.simulated && !sp.BlackBox && len(s.Timing.Holds) == 0
	if s.Faults.HasStorm() { // a storm spends its time on elections
		s.Checker.PowerCuts, s.Checker.Leaks, s.Timing.Races = false, false, len(s.Timing.Holds) > 0
	}
	if !sp.Cancels {
		l.GiveUp = 0
	}
	return &s.Scenario
}

// isMessage reports whether an event is a message between members.
func isMessage(event string) bool {
	ofAnyStore := event == nemesis.OnNewLeader || event == nemesis.OnAcknowledged || nemesis.Step{On: event}.AwaitsSave()
	return event != "" && !strings.Contains(event, ":") && !ofAnyStore
}

// largeValue is the size from which values decide what a scenario costs, and how soon its store is full.
const largeValue = 16 << 10

// canCutPower reports whether a scenario can have the check of power cuts, and is small enough for it. That check may never come to a
// verdict with a store whose files can't be read, because each cut then takes a start of the cluster.
func (sp *Space) canCutPower(s *draft) bool {
	return sp.PowerCuts && (sp.learned == nil || !sp.learned.PowerCuts.futile()) && s.work() <= maxWorkWithPowerCuts && s.Load.Keys.ValSize <= 2*largeValue &&
		!s.Target.TLS && !s.steps.Needs(nemesis.Disks, nemesis.Files, nemesis.Upkeep, nemesis.Releases)
}
