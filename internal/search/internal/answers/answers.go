// Package answers compares what two sides answer to one program: two builds, or a program and its twin.
//
// Two runs can differ by chance, for example if a timer fires between two steps. So a difference only counts if each side
// gives its own answer with every timing that is tried. If chance decides between two answers, it does that for both sides
// with a probability of at most 2·4⁻ⁿ after n timings each, which is 1 in 8,000 for the seven that Confirm has in the end.
// A field that varies between the timings of one side is learned in this way, and needs no written exception.
package answers

import (
	"fmt"
	"regexp"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Of returns the transcript of a job, or nil if it had no run or no program, or if its run can't be read.
func Of(root string, r campaign.Result) program.Transcript {
	if r.Summary == nil || len(r.Scenario.Load.Program) == 0 {
		return nil
	}
	run, err := store.Open(root, r.Summary.Meta.Run)
	if err != nil {
		return nil
	}
	h, err := run.History()
	if err != nil {
		return nil
	}
	return program.TranscriptOf(h)
}

// Complete reports whether a transcript has the steps of a scenario's program, each with a reply.
func Complete(t program.Transcript, s *scenarios.Scenario) bool {
	unanswered := slices.ContainsFunc(t, func(e program.Entry) bool { return len(e.Replies) == 0 })
	return !unanswered && slices.Equal(program.Lines(t.Steps()), s.Load.Program)
}

// Spelled returns a scenario with the steps and the settings that its run has drawn, so that another seed only changes the timing.
func Spelled(s *scenarios.Scenario, chosen []string, t program.Transcript) *scenarios.Scenario {
	spelled, _ := settings.SpellOut(s, chosen) // otherwise, it stays as it is
	return With(spelled, t.Steps())
}

// With returns a scenario with another program.
func With(s *scenarios.Scenario, steps []program.Step) *scenarios.Scenario {
	other := *s
	other.Load.Program = program.Lines(steps)
	return &other
}

// StepsOf returns the program of a valid scenario.
func StepsOf(s *scenarios.Scenario) []program.Step {
	steps, _ := program.ParseAll(s.Load.Program, s.Target.Nodes)
	return steps
}

// Difference is a field in which the answers to one step differ.
type Difference struct {
	Step       int // its place
	Path       string
	Own, Other *program.Entry
}

var numbers = regexp.MustCompile(`\d+`)

// Kind is the same for the differences that are reported as one: the topic, and for an error both reasons.
func (d Difference) Kind() string {
	kind := program.Topic(d.Own.Step, d.Path)
	if d.Path == program.Error {
		kind += numbers.ReplaceAllString(fmt.Sprint(": ", d.Other.Answer().Value(d.Path), " -> ", d.Own.Answer().Value(d.Path)), "N")
	}
	return kind
}

// Sides runs a program on both of them.
type Sides struct {
	Lab  *lab.Lab
	Root string // the directory of all runs
	// Profile is that of the store.
	Profile profile.Profile
	// Base gives a scenario the other build; nil = the other side is the twin.
	Base func(*scenarios.Scenario)
	// Known reports whether a kind of difference needs no second look.
	Known func(kind string) bool

	seeds int // that have been used for further timings
}

// Own runs a scenario as it is.
func (p *Sides) Own(s *scenarios.Scenario) program.Transcript {
	return Of(p.Root, p.Lab.Try(campaign.Job{Scenario: s, Fleeting: true}))
}

// Other runs a scenario on the other side. It also returns why the run didn't start, or "".
func (p *Sides) Other(s *scenarios.Scenario) (_ program.Transcript, refusal string) {
	other := new(*s)
	if p.Base == nil {
		other = With(s, program.Twin(StepsOf(s)))
	} else {
		p.Base(other)
	}
	r := p.Lab.Try(campaign.Job{Scenario: other, Fleeting: true})
	if r.Exit() == reports.ExitEnvironment || r.Exit() == reports.ExitUsage {
		refusal = r.Reason()
	}
	return Of(p.Root, r), refusal
}

// Differences returns the first field of each step whose answers differ. It ends at the first known one that may have
// changed the store, because all later answers may follow from that. A twin has one cause at most, so any known one ends it.
func (p *Sides) Differences(own, other program.Transcript) (all []Difference, known []string) {
	for i := range min(len(own), len(other)) {
		paths := own[i].Answer().Differences(other[i].Answer(), p.Base != nil)
		if len(paths) == 0 {
			continue
		}
		d := Difference{i, paths[0], &own[i], &other[i]}
		if !p.Known(d.Kind()) {
			all = append(all, d)
			continue
		}
		if known = append(known, d.Kind()); !d.Own.Reads || p.Base == nil {
			break
		}
	}
	return all, known
}

// Confirm runs both sides with some further timings, and returns the differences that all of them have.
func (p *Sides) Confirm(s *scenarios.Scenario, all []Difference, timings int) []Difference {
	all = slices.Clone(all)
	keep := func(t program.Transcript, side func(Difference) *program.Entry) {
		all = slices.DeleteFunc(all, func(d Difference) bool {
			return d.Step >= len(t) || t[d.Step].Answer().Value(d.Path) != side(d).Answer().Value(d.Path)
		})
	}
	for round := 0; round < timings && len(all) > 0; round++ {
		p.seeds++
		again := campaign.Nth(With(s, StepsOf(s)[:all[len(all)-1].Step+1]), p.seeds)
		again.Timing.Calm = false
		if keep(p.Own(again), func(d Difference) *program.Entry { return d.Own }); len(all) > 0 {
			other, _ := p.Other(again)
			keep(other, func(d Difference) *program.Entry { return d.Other })
		}
	}
	return all
}

// Shrink returns a smaller scenario with a difference of the same kind, as far as more allows.
func (p *Sides) Shrink(s *scenarios.Scenario, d Difference, more func() bool) (*scenarios.Scenario, Difference) {
	s, kind := With(s, StepsOf(s)[:d.Step+1]), d.Kind()
	r := &reduce.Reducer{Lab: p.Lab, Best: reduce.Failure{Case: reduce.CaseOf(s)}, Profile: p.Profile, More: more}
	r.Match = func(result campaign.Result) *symptom.Symptom {
		smaller, own := result.Scenario, Of(p.Root, result)
		last := len(smaller.Load.Program) - 1
		hasTwin := p.Base != nil || slices.ContainsFunc(StepsOf(smaller), program.Step.Disturbs)
		if !hasTwin || last >= len(own) || d.Path == program.Error && own[last].Answer().Value(d.Path) != d.Own.Answer().Value(d.Path) {
			return nil // which saves the other run
		}
		other, _ := p.Other(smaller)
		found, _ := p.Differences(own, other)
		n := len(found)
		if n == 0 || found[n-1].Step != last || found[n-1].Kind() != kind {
			return nil
		}
		d = found[n-1]
		return &symptom.Symptom{} // a difference only gets a real one when it is proven
	}
	r.Run(reduce.Faults, reduce.Settings, reduce.Requests)
	return r.Best.Build(), d
}

// Prove returns the run of a scenario that ends with a difference, and expects the other side's answer.
func (p *Sides) Prove(s *scenarios.Scenario, d Difference) campaign.Result {
	expectation := program.Step{Verb: program.Expect, Field: d.Path, Value: d.Other.Answer().Value(d.Path)}
	if p.Base == nil {
		expectation.Verb = program.Undisturbed
	}
	proof := With(s, append(StepsOf(s)[:d.Step+1], expectation))
	proof.Timing.Calm = false
	return p.Lab.Try(campaign.Job{Scenario: proof})
}
