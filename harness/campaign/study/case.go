package study

import (
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/cause"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Case is all that is known about a violation. Hunts store it.
type Case struct {
	symptom.Symptom
	Workloads []string `json:"workloads"` // with which it has shown

	// The smallest run that shows it.
	Run      string   `json:"run"`
	Scenario string   `json:"scenario"` // as YAML
	Faults   []string `json:"faults,omitempty"`
	Ops      int      `json:"operations"`
	Chosen   []string `json:"chosen_settings,omitempty"` // by its seed
	// Requests is the length of the scenario's list of requests; 0 = it has none. Test is then a Go test that shows the violation, or NoTest
	// says why there is none.
	Requests int    `json:"requests,omitempty"`
	Test     string `json:"test,omitempty"`
	NoTest   string `json:"no_test,omitempty"`
	// Steps is the length of the scenario's program; 0 = it has none.
	Steps int `json:"program_steps,omitempty"`
	// Of Seeds other seeds of the shrunk scenario, Shown showed it.
	Seeds int `json:"other_seeds"`
	Shown int `json:"shown_by_other_seeds"`

	// Takes is what it takes; nil = that hasn't been tested yet.
	Takes *Conditions `json:"takes,omitempty"`
	// Hurried says that its study has left something out for lack of time.
	Hurried bool `json:"hurried,omitempty"`

	// Cause is what experiments with that run have shown; nil = there were none yet. Violations with the same CauseKey are one bug, and
	// OtherSymptoms are the symptoms of those.
	Cause         *cause.Cause      `json:"cause,omitempty"`
	CauseKey      string            `json:"cause_key,omitempty"`
	OtherSymptoms []symptom.Symptom `json:"other_symptoms,omitempty"`
}

// Adopt makes a run the one that shows the violation.
func (c *Case) Adopt(seen symptom.Symptom, r campaign.Result) {
	s, sum := *r.Scenario, r.Summary
	c.Symptom, c.Run, c.Ops = seen, sum.Meta.Run, sum.Total
	c.Workloads, c.Faults, c.Chosen, c.Takes = slices.Clone(s.Load.Workloads), nil, sum.Meta.Settings, nil
	for _, step := range harness.ExactSchedule(&s) {
		c.Faults = append(c.Faults, step.String())
	}
	_, remark, _ := strings.Cut(s.Doc, "\n") // shrinking says there what a list of requests doesn't show
	if s.Doc = c.Title; remark != "" && len(s.Load.Requests) > 0 {
		s.Doc += "\n" + remark
	}
	s.Checker.Strict = s.Checker.Strict || c.SetAside
	c.Scenario, c.Requests, c.Test, c.NoTest = string(s.Brief()), len(s.Load.Requests), "", ""
	if c.Steps = len(s.Load.Program); c.Steps > 0 {
		c.Workloads = []string{history.ProgramSteps}
	}
}

// Parse returns the case's scenario.
func (c *Case) Parse() (*scenarios.Scenario, error) {
	return scenarios.Parse("finding.yaml", []byte(c.Scenario), scenarios.Names{})
}

// ShownBy reports whether a symptom is that of the case, or that of one with the same cause.
func (c *Case) ShownBy(seen *symptom.Symptom) bool {
	return symptom.Same(&c.Symptom, seen) || slices.ContainsFunc(c.OtherSymptoms, func(s symptom.Symptom) bool { return symptom.Same(&s, seen) })
}
