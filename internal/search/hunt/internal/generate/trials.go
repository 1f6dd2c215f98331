package generate

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/storm"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// trials draws from the seeds whose storms consist of trials.
//
// It also follows up on needless elections, which the checks only report if they recur. It repeats such a trial with another seed. If the
// elections do recur, it repeats the trial with a third seed, and adds control trials.
type trials struct {
	storms
	followUp *draft // nil = none is due
}

// repetitions is how often a follow-up has its trial. If one trial in seven has needless elections by chance, half of them do so in two
// follow-ups in a row once in 70,000 times.
const repetitions = 12

func newTrials(s *Search) Generator { return &trials{storms: storms{stateless{s}, true}} }

func (g *trials) Propose(rng Random) []Candidate {
	if g.followUp == nil {
		return g.storms.Propose(rng)
	}
	d := g.followUp
	d.Seed, g.followUp = rng.seed(), nil
	return []Candidate{{Scenario: g.space.finish(d)}}
}

// Observe follows up on at most one trial of a run, so that a store with unlucky elections can't take all time from new trials. A run
// that has repeated a finding needs none.
func (g *trials) Observe(r *Run) {
	if r.Summary == nil || r.Violated() {
		return
	}
	var entries []history.Coverage
	for _, check := range r.Summary.Checks {
		entries = append(entries, check.Coverage...)
	}
	d := draftOf(r.Scenario)
	hasControls := len(storm.Trials(d.steps)) == 2*repetitions // they don't count if a burst has only taken effect in them
	for _, entry := range entries {
		needsControls := entry.Name == history.CoversControls && !hasControls
		isDrawn := entry.Name == history.CoversRepetitions && r.Scenario.Faults.Storm.Trials
		if !needsControls && !isDrawn {
			continue
		}
		round := trialEndedAt(r, d.steps, entry.At)
		if round == nil {
			continue
		}
		if needsControls {
			round = storm.WithControl(round)
		}
		d.repeatSteps(round)
		g.followUp = d
		return
	}
}

// trialEndedAt returns the steps of the trial whose progress check began at a moment of a run.
func trialEndedAt(r *Run, steps nemesis.Schedule, start time.Duration) nemesis.Schedule {
	for _, trial := range storm.Trials(steps) {
		check := trial[len(trial)-1].String()
		if slices.ContainsFunc(r.Summary.Storm, func(f history.Fault) bool { return f.Start == start && f.Step == check }) {
			return trial
		}
	}
	return nil
}

// repeatSteps replaces the steps of a draft with the repetitions of a round.
func (s *draft) repeatSteps(round nemesis.Schedule) {
	const rest = 500 * time.Millisecond
	s.steps = nil
	for range repetitions {
		s.steps = append(s.steps, storm.Shifted(round, s.end()+rest)...)
	}
	s.setDuration(s.end() + 10*time.Millisecond)
}
