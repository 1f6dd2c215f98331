package hunt

import (
	"os"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/search/study"
)

func TestFindingsAreShownAndThenExplained(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	x := newHunting(t)
	h := x.open(1, 30)
	var told []string
	h.opts.Show = func(_ Progress, news []string) { told = append(told, news...) }
	o := x.conduct(h, "3.7.0", twoBugs)
	news := strings.Join(told, "\n")
	found, explained := strings.Index(news, "finding 1: Missed watch event"), strings.Index(news, "finding 1 is analyzed")
	if found < 0 || explained < found {
		t.Errorf("finding 1 must be shown, and then explained:\n%s", news)
	}
	for _, f := range h.state.Findings {
		issue, _ := os.ReadFile(x.store.path(h.state, f, ".md"))
		if f.Cause == nil || !strings.Contains(string(issue), "the violation needs the fault") {
			t.Errorf("finding %d has the cause %v, and this text:\n%s", f.Number, f.Cause, issue)
		}
	}
	if !strings.Contains(o.Text, "(6 of 6 seeds with it, 0 of 3 without)") || strings.Contains(o.Text, "continue") {
		t.Errorf("the result lacks the experiments, or leaves something to do:\n%s", o.Text)
	}
}

func TestFindingsWithOneCauseAreMerged(t *testing.T) {
	explained := func(number int, kind, key, bug string) *Finding {
		f := &Finding{Number: number, Runs: 1, Case: study.Case{Cause: &cause.Cause{}, CauseKey: key}}
		f.Symptom = symptom.Symptom{Title: kind, Identity: symptom.Identity{Subject: "watches", Key: kind}, Shrunk: true}
		if bug != "" {
			f.Known = &verdict.KnownBug{Bug: bug}
		}
		return f
	}
	for name, test := range map[string]struct {
		a, b   *Finding
		merged bool
	}{
		"one place":      {explained(1, "early", "pause in f:1", ""), explained(2, "late", "pause in f:1", ""), true},
		"two places":     {explained(1, "early", "pause in f:1", ""), explained(2, "late", "pause in f:2", ""), false},
		"no place":       {explained(1, "early", "", ""), explained(2, "late", "", ""), false},
		"two known bugs": {explained(1, "early", "pause in f:1", "15220"), explained(2, "late", "pause in f:1", "17529"), false},
	} {
		h := newHunting(t).open(1, 1)
		h.state.Findings = []*Finding{test.a, test.b}
		if news := h.merge(test.b); test.merged && (len(news) != 1 || test.a.Runs != 2) {
			t.Errorf("%s: two runs became %d, with the news %q", name, test.a.Runs, news)
		}
		if merged := len(h.state.Findings) == 1; merged != test.merged {
			t.Errorf("%s: merged is %v", name, merged)
		}
		if test.merged && h.match(&test.b.Symptom) != test.a {
			t.Errorf("%s: a later run with the second symptom would be a new finding", name)
		}
	}
}

func TestFindingsOfEarlierHuntsAreFamiliar(t *testing.T) {
	finding := func(identity string, c *cause.Cause) *Finding {
		return &Finding{Case: study.Case{Symptom: symptom.Symptom{Title: identity, Identity: symptom.Identity{Subject: "watches", Key: identity}, Shrunk: true}, Cause: c}}
	}
	store := Store{Root: t.TempDir()}
	earlier := &State{Schema: schema, Undecided: map[string]Undecided{}, Findings: []*Finding{finding("explained", &cause.Cause{}), finding("open", nil)}, name: "earlier"}
	if err := store.save(earlier); err != nil {
		t.Fatal(err)
	}
	h, err := Open(Options{Space: wholeSpace(), Store: store})
	if err != nil {
		t.Fatal(err)
	}
	for identity, want := range map[string]bool{"explained": true, "open": false, "new": false} {
		if got := h.familiar(finding(identity, nil)); got != want {
			t.Errorf("%s: got %t", identity, got)
		}
	}
	if h.state.Version = "2.0"; h.familiar(finding("explained", nil)) {
		t.Error("a finding of another release is familiar")
	}
}
