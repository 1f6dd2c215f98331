package summary_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// A violation has a title, and is shown once, however many checks found it. The reason still begins as the check wrote it.
func TestViolations(t *testing.T) {
	const written = "p1 n1 [1ms 2ms] put x 1 -> ok rev=2\np1 n1 [3ms 4ms] put x 2 -> ok rev=3\n"
	for last, want := range map[string]string{
		"p2 n2 [5ms 6ms] get x -> 1 rev=2":                          "Stale read [linearizable revisions] 1",
		"p2 n2 [5ms 6ms] get x -> 7":                                "Value never written [linearizable] 1",
		"p2 n2 [5ms 6ms] cas x 1 3 -> ok":                           "Lost update [linearizable] 1",
		"p2 n2 [5ms 6ms] put y 1 -> ok rev=3":                       "Conflicting revisions [revisions] 2; Revision went back [revisions] 1",
		"p2 n2 [5ms 6ms] get x -> 3\np3 n1 [7ms 8ms] put x 3 -> ok": "Read from the future [linearizable] 1",
	} {
		h, err := history.ParseHistory(written + last)
		if err != nil {
			t.Fatal(err)
		}
		s := summary.Summarise(h, checker.Judge(t.Context(), h, []string{"linearizable", "revisions"}, checker.Limits{}), summary.Options{})
		var got []string
		for _, v := range s.Violations() {
			got = append(got, fmt.Sprint(v.Title, " ", v.Checks, " ", len(v.Examples)))
		}
		if strings.Join(got, "; ") != want {
			t.Errorf("%s: %q, want %q", last, got, want)
		}
		if d := s.Document(); d.Title == "" || !strings.HasPrefix(want, d.Title) || !strings.HasPrefix(d.Reason, s.Counterexamples[0].Why) {
			t.Errorf("%s: verdict.json has the title %q and the reason %q", last, d.Title, d.Reason)
		}
	}
}

// A crash names a run before its consequences do, and a hunt's run has the title of its finding.
func TestTitle(t *testing.T) {
	failed := func(check string, found verdict.Finding) checker.Result {
		c := checker.Counterexample{Name: found.Kind, Kind: found.Kind, Finding: found, Why: found.Kind}
		return checker.Result{Checker: check, Verdict: checker.Fail, Why: c.Why, Counterexample: []checker.Counterexample{c}}
	}
	panicked := verdict.OfMember("panic", "n1", 1)
	panicked.Crash = &verdict.Crash{Message: "boom", Signature: "boom"}
	stale, lost := failed("linearizable", verdict.OfMember("stale", "n1", 2)), failed("durable", verdict.Of("lost"))
	for _, c := range []struct {
		scenario string
		results  []checker.Result
		want     string
	}{
		{"calm", []checker.Result{stale, lost}, "Stale read: stale"},
		{"calm", []checker.Result{stale, failed("crashes", panicked)}, "Member crashed: panic"},
		{"hunt", []checker.Result{stale, lost}, "Lost write [transactions that read the past]: lost"},
		{"hunt", []checker.Result{stale, failed("crashes", panicked)}, "Member crashed: boom: panic"},
	} {
		h := &history.History{Meta: history.Meta{Scenario: c.scenario, Unusual: []string{"txn-past"}}}
		if s := summary.Summarise(h, c.results, summary.Options{}); s.Title()+": "+s.Reason != c.want {
			t.Errorf("%s: got %s: %s, want %s", c.scenario, s.Title(), s.Reason, c.want)
		}
	}
}
