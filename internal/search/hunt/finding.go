package hunt

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/lookalike"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/internal/search/study"
	"github.com/whitewater-kv/whitewater/reports"
)

// Finding is one bug, as far as runs can tell bugs apart: a symptom, and what it needs.
type Finding struct {
	Number int `json:"number"` // within its hunt, from 1
	study.Case
	// OtherTitles are those of findings that have turned out to be this one.
	OtherTitles []string `json:"other_titles,omitempty"`
	Runs        int      `json:"runs"`        // of the search that showed it
	FoundIn     int      `json:"found_in"`    // the first of them, from 1
	FoundAt     float64  `json:"found_after"` // seconds of processor time until then, shrinking included
	// Generator has proposed that first run; "" = it was an experiment with another finding, or an earlier release has stored it.
	Generator string `json:"generator,omitempty"`
	// Accepted is set if an entry covers the finding. It then only counts if a change makes it much likelier.
	Accepted *Acceptance `json:"accepted,omitempty"`

	// Resembles is the bug of docs/FOUND.md without an accepted entry that its run points to; nil = there is none.
	Resembles *lookalike.Match `json:"resembles,omitempty"`

	// Blame says what the change has to do with it, if the hunt judges one.
	Blame *gate.Blame `json:"blame,omitempty"`
	// Provoked is the scenario on which the builds are compared, as YAML, if that isn't the case's; see explain.Provoke.
	Provoked string `json:"provoked,omitempty"`
	// Trouble is set if it isn't a violation. It then has a scenario, but no run, and isn't studied.
	Trouble *gate.Trouble `json:"trouble,omitempty"`

	located bool          // the search for its hunk is over
	spent   time.Duration // on its experiments, in this call
	urgent  bool          // see Hunt.urgent
	elusive bool          // too few runs of its first scenario show it to tell whether a change is to blame
	study   *lab.Session  // nil = it hasn't begun in this call
	took    time.Duration // the run from which the study starts; 0 = not known
	// first is the summary of that run, if it was carried out in this call.
	first *reports.Summary
	// encoded is the last result of fileText, and encodedFor is what that was made from.
	encoded    []byte
	encodedFor string
}

// unfinished reports whether a study could add to the finding.
func (f *Finding) unfinished(simulated bool) bool { return f.Trouble == nil && f.Unfinished(simulated) }

// dismissed reports whether the finding needs no attention.
func (f *Finding) dismissed() bool { return f.Blame.Passes() || f.Blame == nil && f.Accepted != nil }

// fileText returns the content of the finding's file: a regression test, or only the scenario if it isn't a violation.
func (f *Finding) fileText(simulated bool) []byte {
	key := fmt.Sprint(f.Title, f.Scenario, f.Reproducer, f.Rate(), f.Variants, len(f.OtherSymptoms), f.Build)
	if key == f.encodedFor { // the hunt saves all findings after every run
		return f.encoded
	}
	f.encodedFor, f.encoded = key, []byte(f.Scenario)
	test, err := f.RegressionTest(simulated)
	if err == nil && f.Trouble == nil {
		f.encoded = regression.Encode(test)
	}
	return f.encoded
}

// describeTest says what the finding's regression test is worth.
func (f *Finding) describeTest() string {
	test, err := f.RegressionTest(false)
	if err != nil {
		return "its scenario can't be read"
	}
	return regression.Describe(test)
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
