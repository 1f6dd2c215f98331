package hunt

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports/cause"
)

// Finding is one bug, as far as runs can tell bugs apart: a symptom, and what it needs.
type Finding struct {
	Number int `json:"number"` // within its hunt, from 1
	symptom.Symptom
	// OtherTitles are those of findings that have turned out to be this one.
	OtherTitles []string `json:"other_titles,omitempty"`
	Workloads   []string `json:"workloads"`   // with which it has shown
	Runs        int      `json:"runs"`        // of the search that showed it
	FoundIn     int      `json:"found_in"`    // the first of them, from 1
	FoundAt     float64  `json:"found_after"` // seconds of processor time until then, shrinking included

	// The smallest run that shows it.
	Run      string   `json:"run"`
	Scenario string   `json:"scenario"` // as YAML
	Faults   []string `json:"faults,omitempty"`
	Ops      int      `json:"operations"`
	// Requests is the length of the scenario's list of requests; 0 = it has none. Test is then a Go test that shows the finding, or NoTest says
	// why there is none.
	Requests int    `json:"requests,omitempty"`
	Test     string `json:"test,omitempty"`
	NoTest   string `json:"no_test,omitempty"`
	// Of Seeds other seeds of the shrunk scenario, Shown showed it.
	Seeds int `json:"other_seeds"`
	Shown int `json:"shown_by_other_seeds"`

	// Cause is what experiments with that run have shown; nil = there were none yet. Findings with the same CauseKey are merged, and
	// OtherSymptoms are the symptoms of those.
	Cause         *cause.Cause      `json:"cause,omitempty"`
	CauseKey      string            `json:"cause_key,omitempty"`
	OtherSymptoms []symptom.Symptom `json:"other_symptoms,omitempty"`
}

// adopt makes a run the one that shows the finding.
func (f *Finding) adopt(seen symptom.Symptom, r campaign.Result) {
	s, sum := *r.Scenario, r.Summary
	f.Symptom, f.Run, f.Ops = seen, sum.Meta.Run, sum.Total
	f.Workloads, f.Faults = slices.Clone(s.Load.Workloads), nil
	for _, step := range harness.ExactSchedule(&s) {
		f.Faults = append(f.Faults, step.String())
	}
	_, remark, _ := strings.Cut(s.Doc, "\n") // shrinking says there what a list of requests doesn't show
	if s.Doc = f.Title; remark != "" && len(s.Load.Requests) > 0 {
		s.Doc += "\n" + remark
	}
	s.Checker.Strict = s.Checker.Strict || f.SetAside
	f.Scenario, f.Requests, f.Test, f.NoTest = string(s.Brief()), len(s.Load.Requests), "", ""
}

func inCommon[T comparable](a, b []T) (n int) {
	for _, item := range a {
		if slices.Contains(b, item) {
			n++
		}
	}
	return n
}

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

// file is the name of the finding's files in the folder of its hunt, without an extension.
func (f *Finding) file() string {
	title, _, _ := strings.Cut(f.Title, " [") // what it needs changes while it is shrunk
	words := strings.Fields(notInName.ReplaceAllString(strings.ToLower(title), " "))
	return fmt.Sprint(f.Number, "-", strings.Join(words[:min(len(words), 5)], "-"))
}
