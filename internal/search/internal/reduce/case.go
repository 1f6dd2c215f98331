package reduce

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Case is a test case in the form that passes edit. It shares maps and lists with other cases, so those are replaced instead of changed.
type Case struct {
	// Scenario has a load that is long enough for one round. Steps takes the place of its random and timed faults, and of its storm.
	scenarios.Scenario
	Steps nemesis.Schedule
	// Rounds is how often the steps are injected, and Rest is the time between two rounds. 0 rounds means one.
	Rounds int
	Rest   time.Duration
}

// CaseOf returns the test case of a scenario without random faults.
func CaseOf(s *scenarios.Scenario) Case {
	c, repeat := Case{Scenario: *s}, s.Faults.Repeat
	c.Faults.Repeat = scenarios.Repeat{}
	c.Steps = harness.ExactSchedule(&c.Scenario).Sorted()
	if repeat.Times > 1 && len(c.Steps) > 0 {
		c.Rounds, c.Rest = repeat.Times, repeat.Every-c.span()
		c.Load.Duration -= repeat.Delay()
	}
	return c
}

// CaseOfRun returns the test case of a run, with the random faults that its seed has drawn. Routine work and scripts stay fields of the scenario.
func CaseOfRun(s *scenarios.Scenario, schedule nemesis.Schedule) Case {
	if len(s.Faults.Random) == 0 && s.Faults.Repeat.Times > 1 {
		return CaseOf(s)
	}
	steps := slices.DeleteFunc(slices.Clone(schedule), func(step nemesis.Step) bool { return step.Beside || step.Fault == scriptFault })
	return Case{Scenario: *s, Steps: steps}
}

// scriptFault is the fault of the steps that run a scenario's script.
const scriptFault = "script"

// Build returns the case as a scenario whose file alone describes the run.
func (c Case) Build() *scenarios.Scenario {
	s := c.Scenario
	s.Finding = scenarios.Finding{}
	s.Faults.Random, s.Faults.Variants, s.Faults.At = nil, nil, nil
	s.Faults.Storm, s.Faults.Repeat = scenarios.Storm{}, scenarios.Repeat{}
	for _, step := range c.Steps {
		fault, _ := nemesis.Find(step.Fault) // an unknown one has no shapes
		if step.KeepsLoad && step.Shape == "" && slices.Contains(fault.Shapes, faultnames.Graceful) {
			step.Shape = fault.Shapes[0] // in a scenario, no shape would mean the graceful one
		}
		if step.At+step.For <= s.Load.Duration {
			s.Faults.At = append(s.Faults.At, harness.StepOf(step))
		}
	}
	if c.Rounds > 1 && len(s.Faults.At) > 0 {
		s.Faults.Repeat = scenarios.Repeat{Times: c.Rounds, Every: c.period()}
		s.Load.Duration += s.Faults.Repeat.Delay()
	}
	s.Load = withoutLateChanges(s.Load)
	return &s
}

// clone returns a copy whose steps can be edited.
func (c Case) clone() Case {
	c.Steps = slices.Clone(c.Steps)
	return c
}

// valid reports whether the case can be run.
func (c Case) valid() bool {
	s := c.Build()
	return s.Validate(harness.Names()) == nil && harness.ExactSchedule(s).Sorted().Check() == nil
}

// end returns when the last step of the first round is healed.
func (c Case) end() (end time.Duration) {
	for _, step := range c.Steps {
		end = max(end, step.At+step.For)
	}
	return end
}

// span returns the length of one round of steps. There must be at least one step.
func (c Case) span() time.Duration { return c.end() - c.Steps[0].At }

// period returns the time from the start of one round to the start of the next.
func (c Case) period() time.Duration { return c.span() + c.Rest }

// Section is one part of a test case, as a reader sees it.
type Section struct {
	Label string // "faults"
	Unit  string // of one line: "fault"
	Lines []string
}

// The labels of sections.
const (
	ProgramSection  = "program"
	RequestsSection = "requests"
	FaultsSection   = "faults"
	scriptSection   = "script"
)

// Sections returns those parts of the case that have any lines.
func (c Case) Sections() []Section {
	var faults []string
	for _, step := range c.Steps {
		faults = append(faults, step.String())
	}
	return slices.DeleteFunc([]Section{
		{ProgramSection, "program step", c.Load.Program},
		{RequestsSection, "request", c.Load.Requests},
		{FaultsSection, "fault", faults},
		{scriptSection, "script line", c.Faults.Script},
	}, func(s Section) bool { return len(s.Lines) == 0 })
}

// Lines returns the lines of one section, or nil if the case has none.
func (c Case) Lines(label string) []string {
	for _, s := range c.Sections() {
		if s.Label == label {
			return s.Lines
		}
	}
	return nil
}
