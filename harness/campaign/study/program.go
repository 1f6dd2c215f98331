package study

import (
	"fmt"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/internal/answers"
	"github.com/whitewater-kv/whitewater/harness/campaign/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// programSteps are those for a violation in a program. What is left of that says what it takes, and has no timing to explain.
var programSteps = []step{
	{"program", .8, unshrunk, (*study).shrinkProgram},
	{"seeds", 1, func(s *study) bool { return s.Seeds < otherSeeds }, (*study).tryOtherSeeds},
}

func (c *Case) steps() []step {
	if c.Steps > 0 {
		return programSteps
	}
	return steps
}

func (s *study) shrinkProgram(l *lab.Lab) {
	ran := answers.Read(s.Root, s.Run)
	if len(ran) > 0 {
		s.scenario = answers.Spelled(s.scenario, s.Chosen, ran)
	}
	shows := func(smaller *scenarios.Scenario) bool { return s.keepIfShown(l.Try(campaign.Job{Scenario: smaller})) }
	// Shrinking keeps the last step, so the program first ends where it goes wrong.
	steps := answers.StepsOf(s.scenario)
	for low, high := 1, len(steps); low < high && s.inTime(); {
		if middle := (low + high) / 2; shows(answers.With(s.scenario, steps[:middle])) {
			high = middle
		} else {
			low = middle + 1
		}
	}
	s.scenario = answers.Shrink(s.scenario, s.inTime, shows)
	s.Settle(!s.cut)
}

// Settle notes that the program of a case is shrunk, and takes its conditions from what is left. sure says that all was tried.
func (c *Case) Settle(sure bool) {
	s, err := c.Parse()
	if err != nil {
		return
	}
	t := &Conditions{Sure: sure}
	for _, step := range answers.StepsOf(s) {
		if text := fmt.Sprint("the step ", step.Verb); program.LifeOf(step.Verb).Verb != "" && !slices.Contains(t.Faults, text) {
			t.Faults = append(t.Faults, text)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Target.Args)) {
		t.Settings = append(t.Settings, name+"="+s.Target.Args[name])
	}
	if s.Target.SnapshotCount > 0 {
		t.Settings = append(t.Settings, fmt.Sprint("snapshot-count=", s.Target.SnapshotCount))
	}
	if s.Target.AuthToken != "" {
		t.Settings = append(t.Settings, "auth-token="+s.Target.AuthToken)
	}
	for _, name := range slices.Sorted(maps.Keys(s.Target.Variables)) {
		t.Limits = append(t.Limits, fmt.Sprint(name, "=", s.Target.Variables[name]))
	}
	c.Shrunk, c.Takes = true, t
}
