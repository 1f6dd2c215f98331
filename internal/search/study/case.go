package study

import (
	"cmp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Case is all that is known about a violation. Hunts store it.
type Case struct {
	symptom.Symptom
	Workloads []string `json:"workloads"` // with which it has shown

	// The smallest run that shows it.
	Run      string   `json:"run"`
	Scenario string   `json:"scenario"`         // as YAML
	Faults   []string `json:"faults,omitempty"` // of one round
	Rounds   int      `json:"rounds,omitempty"` // how often they are repeated; 0 = once
	Ops      int      `json:"operations"`
	Chosen   []string `json:"chosen_settings,omitempty"` // by its seed
	Facts    []string `json:"facts,omitempty"`           // that the members' messages and files have shown in it
	// Requests is the length of the scenario's list of requests; 0 = it has none. Test is then a Go test that shows the violation, or NoTest
	// says why there is none.
	Requests int    `json:"requests,omitempty"`
	Test     string `json:"test,omitempty"`
	NoTest   string `json:"no_test,omitempty"`
	// Steps is the length of the scenario's program; 0 = it has none.
	Steps int `json:"program_steps,omitempty"`

	// Reproducer is the scenario of the regression test, as YAML; "" = that is Scenario. Of Seeds fresh seeds of it, Shown have failed.
	// Measured says that the reducer is done with it.
	Reproducer string `json:"reproducer,omitempty"`
	Seeds      int    `json:"other_seeds"`
	Shown      int    `json:"shown_by_other_seeds"`
	Measured   bool   `json:"measured,omitempty"`
	// Variants names the symptoms with which the violation has shown during its study.
	Variants []string `json:"variants,omitempty"`
	// Build identifies the store of the last run that has failed; see summary.Summary.Build.
	Build string `json:"build,omitempty"`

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
	sum, parts := r.Summary, reduce.CaseOf(r.Scenario)
	c.Symptom, c.Run, c.Ops, c.Chosen = seen, sum.Meta.Run, sum.Total, sum.Meta.Settings
	c.Facts, c.Build = sum.FactsAbout(&seen), cmp.Or(sum.Build, c.Build)
	c.Scenario, c.Test, c.NoTest = c.encode(*r.Scenario), "", ""
	c.Workloads, c.Faults = slices.Clone(r.Scenario.Load.Workloads), parts.Lines(reduce.FaultsSection)
	c.Rounds = parts.Rounds
	c.Requests, c.Steps = len(parts.Lines(reduce.RequestsSection)), len(parts.Lines(reduce.ProgramSection))
	if c.Steps > 0 {
		c.Workloads = []string{history.ProgramSteps}
	}
}

// encode returns a scenario of the case as YAML.
func (c *Case) encode(s scenarios.Scenario) string {
	_, remark, _ := strings.Cut(s.Doc, "\n") // the reducer says there what a list of requests doesn't show
	s.Doc = c.Title
	if remark != "" && reduce.CaseOf(&s).Form().Literal {
		s.Doc += "\n" + remark
	}
	return string(s.Brief())
}

// Parse returns the scenario of the smallest run.
func (c *Case) Parse() (*scenarios.Scenario, error) { return parse(c.Scenario) }

func parse(text string) (*scenarios.Scenario, error) {
	return scenarios.Parse("finding.yaml", []byte(text), scenarios.Names{})
}

// Rate returns how often the regression test has failed with fresh seeds.
func (c *Case) Rate() experiment.Rate { return experiment.Rate{Shown: c.Shown, Runs: c.Seeds} }

// measured reports whether the failure rate is final. Hunts of earlier releases only stored a final one.
func (c *Case) measured() bool {
	const seedsOfEarlierReleases = 6
	return c.Measured || c.Reproducer == "" && c.Seeds >= seedsOfEarlierReleases
}

// RegressionTest returns the scenario that tells whether a store still has the violation, with all that the decision needs.
func (c *Case) RegressionTest(simulated bool) (*scenarios.Scenario, error) {
	s, err := parse(cmp.Or(c.Reproducer, c.Scenario))
	if err != nil {
		return nil, err
	}
	symptoms := slices.Concat(regression.NamesOf(&c.Symptom), c.Variants)
	for i := range c.OtherSymptoms {
		symptoms = append(symptoms, regression.NamesOf(&c.OtherSymptoms[i])...)
	}
	s.Accepted = nil // a finding's file can't have any
	s.Finding = scenarios.Finding{
		Title: c.Title, Symptoms: slices.Compact(slices.Sorted(slices.Values(symptoms))),
		Failures: c.Shown, Runs: c.Seeds, Simulated: simulated, Build: regression.BuildOf(c.Build, s),
	}
	if c.Check != "" {
		s.Finding.Checks = []string{c.Check}
	}
	return s, nil
}

// Spelled returns the most reliable small scenario of the case, with the settings that its seed has chosen. The case must be readable.
func (c *Case) Spelled(p profile.Profile) *scenarios.Scenario {
	s, _ := c.pinned(&p)
	return s
}

func (c *Case) pinned(p *profile.Profile) (*scenarios.Scenario, error) {
	text := c.Scenario
	if c.Measured && c.Reproducer != "" {
		text = c.Reproducer
	}
	s, err := parse(text)
	if err != nil {
		return nil, err
	}
	return c.pin(s, p), nil
}

// pin prepares a scenario of the case for other seeds.
func (c *Case) pin(s *scenarios.Scenario, p *profile.Profile) *scenarios.Scenario {
	return c.withoutSlowChecks(*settings.Pin(s, c.Chosen, p))
}

// Exact returns the scenario that repeats the smallest run. Spelling out its settings could change its timing. The case must be readable.
func (c *Case) Exact() *scenarios.Scenario {
	s, _ := c.Parse()
	return c.withoutSlowChecks(*s)
}

// withoutSlowChecks drops the check of power cuts, which takes longer than the run, unless the case needs it. The check of leaks changes
// the run, so it has to stay.
func (c *Case) withoutSlowChecks(s scenarios.Scenario) *scenarios.Scenario {
	s.Checker.PowerCuts = s.Checker.PowerCuts && c.Check == "power-cuts"
	return &s
}

// ShownBy reports whether a symptom is that of the case, or that of one with the same cause.
func (c *Case) ShownBy(seen *symptom.Symptom) bool {
	return symptom.Same(&c.Symptom, seen) || slices.ContainsFunc(c.OtherSymptoms, func(s symptom.Symptom) bool { return symptom.Same(&s, seen) })
}

// FactRows returns the facts about the smallest run, with a label at the first.
func (c *Case) FactRows() (rows [][]string) {
	label := "observed"
	for _, fact := range c.Facts {
		rows, label = append(rows, []string{label, verdict.ClipLine(fact, 400)}), ""
	}
	return rows
}

// Size says how large the smallest run is.
func (c *Case) Size() string {
	requests := verdict.Count(c.Ops, "operation")
	if c.Requests > 0 {
		requests = verdict.Count(c.Requests, "request")
	}
	if c.Steps > 0 {
		return "a program of " + verdict.Count(c.Steps, "step")
	}
	size := requests + " and " + verdict.Count(len(c.Faults), "fault")
	if c.Rounds > 1 {
		size += ", repeated " + verdict.Count(c.Rounds, "time")
	}
	return size
}
