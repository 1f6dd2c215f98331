package hunt

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/known"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Finding is one bug, as far as runs can tell bugs apart: a symptom, and what it needs.
type Finding struct {
	Number int `json:"number"` // within its hunt, from 1
	Symptom
	// OtherTitles are those of findings that have turned out to be this one.
	OtherTitles []string `json:"other_titles,omitempty"`
	Needs       []string `json:"needs,omitempty"` // kinds of faults, and unusual operations: "crash", "outlast"
	// Workloads are those with which it has shown. They tell findings apart that need nothing else.
	Workloads []string `json:"workloads"`
	Runs      int      `json:"runs"`        // of the search that showed it
	FoundIn   int      `json:"found_in"`    // the first of them, from 1
	FoundAt   float64  `json:"found_after"` // seconds of processor time until then, shrinking included

	// The smallest run that shows it.
	Run      string   `json:"run"`
	Scenario string   `json:"scenario"` // as YAML
	Faults   []string `json:"faults,omitempty"`
	Ops      int      `json:"operations"`
	Shrunk   bool     `json:"shrunk"`
	// Of Seeds other seeds of the shrunk scenario, Shown showed it.
	Seeds int `json:"other_seeds"`
	Shown int `json:"shown_by_other_seeds"`

	// Suspects are the known bugs that fit. One only becomes Known with Evidence.
	Suspects []string          `json:"suspects,omitempty"`
	Known    *verdict.KnownBug `json:"known,omitempty"`
	Evidence string            `json:"evidence,omitempty"`
}

// observation is a symptom with the run that showed it.
type observation struct {
	Symptom
	result  campaign.Result
	history *history.History
}

// adopt makes a run the one that shows the finding.
func (f *Finding) adopt(o observation) {
	s, sum := *o.result.Scenario, o.result.Summary
	f.Symptom, f.Run, f.Ops = o.Symptom, sum.Meta.Run, sum.Total
	f.Needs, f.Workloads, f.Faults = o.needs(), slices.Clone(s.Load.Workloads), nil
	for _, step := range scheduleOf(&s) {
		f.Faults = append(f.Faults, step.String())
	}
	s.Doc = f.Title
	s.Checker.Strict = s.Checker.Strict || f.SetAside
	f.Scenario = string(s.YAML())
	f.recognize(o)
}

// recognize notes the known bugs that fit a run, and names one if there is evidence for it.
func (f *Finding) recognize(o observation) {
	sum := o.result.Summary
	f.Suspects, f.Known, f.Evidence = nil, nil, ""
	name := func(bug *known.Bug, evidence string) {
		described := bug.For(sum.Meta.Version)
		f.Known, f.Evidence = &described, evidence
	}
	if o.bug != nil {
		name(o.bug, "nothing else is known to cause this symptom in this release")
		return
	}
	logged := strings.Join(append([]string{f.First}, f.Log...), "\n")
	for _, bug := range known.Of(&sum.Meta) {
		fits := slices.ContainsFunc(sum.Checks, func(r checker.Result) bool {
			_, shown := bug.Shown(&r)
			return shown && features[r.Checker] == features[f.Check]
		})
		if bug.Needs != nil && !bug.Needs(o.history) || bug.Unmistakable || bug.Certain {
			continue
		}
		if fits {
			f.Suspects = append(f.Suspects, bug.ID())
		}
		if bug.Logged != "" && f.Check == crashes && strings.Contains(logged, bug.Logged) {
			name(bug, fmt.Sprintf("the member's log has %q", bug.Logged))
		}
	}
}

// likeness says how well a run with the finding's symptom, these needs, and these workloads fits the finding; 0 = it doesn't.
// Shrinking may leave a fault that isn't needed, so one kind in common is enough.
func (f *Finding) likeness(needs, workloads []string) int {
	switch shared := inCommon(f.Needs, needs); {
	case f.bySymptomAlone():
		return 1
	case len(f.Needs) == 0:
		return min(1, inCommon(f.Workloads, workloads))
	case shared == len(f.Needs):
		return 1 + 2*shared
	default:
		return min(2, 2*shared)
	}
}

// titled reports whether a symptom is the finding's.
func (f *Finding) titled(title string) bool {
	return title == f.Title || slices.Contains(f.OtherTitles, title)
}

// same reports whether two shrunk findings are one. Wrong data shows in many ways, so its titles may differ if both need the same rare thing.
func (f *Finding) same(other *Finding) bool {
	if !f.titled(other.Title) {
		return f.aboutData() && other.aboutData() && len(f.Needs) == 1 && slices.Equal(f.Needs, other.Needs) && rare(f.Needs[0])
	}
	return f.bySymptomAlone() || other.bySymptomAlone() || len(f.Needs)+len(other.Needs) == 0 || inCommon(f.Needs, other.Needs) > 0
}

func (f *Finding) aboutData() bool {
	return features[f.Check] == "" && f.Check != "recovery" && !f.bySymptomAlone()
}

// bySymptomAlone reports whether the symptom names its cause. That of a feature does if it needs nothing, or is too rare to learn what it needs.
func (f *Finding) bySymptomAlone() bool {
	if features[f.Check] != "" && (len(f.Needs) == 0 || f.Seeds >= otherSeeds && f.Shown == 0) {
		return true
	}
	return f.Check == crashes || f.Check == powerCuts || f.Known != nil || strings.HasSuffix(f.Title, onlyDeletion) || f.Title == onlyBookmark
}

func inCommon[T comparable](a, b []T) (n int) {
	for _, item := range a {
		if slices.Contains(b, item) {
			n++
		}
	}
	return n
}

// scheduleOf returns the faults of a hunt's scenario, which has no random ones.
func scheduleOf(s *scenarios.Scenario) (steps nemesis.Schedule) {
	for _, at := range s.Faults.At {
		steps = append(steps, harness.ScheduledAs(at))
	}
	return steps
}

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

// file is the name of the finding's files in the folder of its hunt, without an extension.
func (f *Finding) file() string {
	words := strings.Fields(notInName.ReplaceAllString(strings.ToLower(f.Title), " "))
	return fmt.Sprint(f.Number, "-", strings.Join(words[:min(len(words), 5)], "-"))
}
