package specimens

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// conduct carries out searches with runs of 10 s, and returns those that were stored.
func conduct(t *testing.T, opts Options, check func(*scenarios.Scenario) checker.Result) []Search {
	t.Helper()
	shown := 0
	opts.Store, opts.Seed = t.TempDir(), 7
	opts.Load = func(string) (*scenarios.Scenario, error) { return scenarios.Default(), nil }
	opts.Show = func(campaign.Outcome) error { shown++; return nil }
	s, err := New(opts)
	if err != nil {
		t.Fatal(err)
	}
	c := campaign.Campaign{Run: func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
		time.Sleep(10 * time.Second)
		h := &history.History{Meta: history.Meta{Run: "run"}}
		return reports.Summarise(h, []checker.Result{check(job.Scenario)}, reports.Options{Counted: 100}), nil
	}}
	var o campaign.Outcome
	synctest.Test(t, func(t *testing.T) { o, err = c.Conduct(t.Context(), s) })
	if err != nil {
		t.Fatal(err)
	}
	all, err := Read(filepath.Join(opts.Store, File))
	if err != nil || len(all) != shown || o.Exit != all[0].exit() {
		t.Fatalf("%d searches stored, %d shown, exit %d: %v", len(all), shown, o.Exit, err)
	}
	return all
}

// searchIn searches for the bug of locks, which shows in the given run of the release with the bug.
func searchIn(t *testing.T, shownIn int, fixedShows bool, budget time.Duration) (Search, []string) {
	t.Helper()
	b, _ := known.Find("11456")
	var releases []string
	bad := 0
	all := conduct(t, Options{Bugs: []*known.Bug{b}, Repeat: 1, Budget: budget}, func(s *scenarios.Scenario) checker.Result {
		releases = append(releases, s.Target.Etcd)
		result := checker.Result{Checker: "lock", Verdict: checker.Pass}
		if s.Target.Etcd == b.Specimen.Bad {
			bad++
		}
		if s.Target.Etcd == b.Specimen.Bad && bad == shownIn || s.Target.Etcd == b.Specimen.Good && fixedShows {
			result.Verdict, result.Why = checker.Fail, "granted-without-key: op 3"
			result.Counterexample = []checker.Counterexample{{Kind: "granted-without-key", Why: result.Why}}
		}
		return result
	})
	return all[0], releases
}

// Each search has a budget of its own, and seeds of its own, which both releases get.
func TestSeveralSearches(t *testing.T) {
	locks, _ := known.Find("11456")
	snapshot, _ := known.Find("22340")
	var runs []string
	opts := Options{Bugs: []*known.Bug{locks, snapshot}, Repeat: 2, Budget: 15 * time.Second}
	all := conduct(t, opts, func(s *scenarios.Scenario) checker.Result {
		runs = append(runs, fmt.Sprint(s.Seed, " ", s.Target.Etcd, " ", s.Checker.PowerCuts))
		return checker.Result{}
	})
	const want = "7 3.4.25 false, 7 3.5.0 false, 8 3.7.1 true, 8 3.7.2 true, 9 3.4.25 false, 9 3.5.0 false, 10 3.7.1 true, 10 3.7.2 true"
	if got := strings.Join(runs, ", "); got != want || len(all) != 4 || all[3].Seed != 10 {
		t.Errorf("%s\n%+v", got, all)
	}
}

func TestSearch(t *testing.T) {
	f, releases := searchIn(t, 2, false, time.Minute)
	if got := strings.Join(releases, " "); got != "3.4.25 3.5.0 3.4.25" {
		t.Errorf("ran %s", got)
	}
	if f.exit() != reports.ExitPass || f.Runs != 2 || f.Operations != 200 || f.Finding != "granted-without-key: op 3" || f.Run != "run" {
		t.Errorf("found in the second run: %+v", f)
	}
	if f, releases = searchIn(t, 1, false, 0); len(releases) != 2 || f.FixedRuns != 1 {
		t.Errorf("the fixed release must run once in any case; ran %s", releases)
	}
	if f, _ = searchIn(t, 0, false, 0); f.exit() != reports.ExitUnknown || f.Runs != 1 {
		t.Errorf("not found: %+v", f)
	}
	if f, _ = searchIn(t, 1, true, time.Minute); f.exit() != reports.ExitViolation {
		t.Errorf("found in the fixed release: %+v", f)
	}
}

func TestSearchesTable(t *testing.T) {
	path := filepath.Join(t.TempDir(), "new", File)
	for _, f := range []Search{
		{Bug: 20418, Seconds: 40, Finding: "key c: old", FixedRuns: 1},
		{Bug: 20418, Seconds: 600, FixedRuns: 5},
		{Bug: 20418, Seconds: 20, Finding: "key a|b: old", FixedRuns: 1, FixedFound: 1, FixedFinding: "key d: old"},
	} {
		if err := campaign.Append(path, f); err != nil {
			t.Fatal(err)
		}
	}
	all, err := Read(path)
	if err != nil {
		t.Fatal(err)
	}
	var table strings.Builder
	if err := WriteTable(&table, all); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"| 3.6.8 | 2 of 3 | 40 s |", "| 3.6.9: 6 of 7 |"} {
		if !strings.Contains(table.String(), want) {
			t.Errorf("no %q in\n%s", want, table.String())
		}
	}
}

// Any file of searches for specimens is refused by its name, or gives a table.
func FuzzSearches(f *testing.F) {
	for _, seed := range []string{"", "null\n\n{}", `{"bug":14370,"seconds":-1,"fixed_found":9}`, `{"time":"soon"}`,
		`{"bug":14370,"release":"3.5.4","time":"2026-12-23T19:15:25Z","runs":1,"seconds":8.6,"finding":"a | b\nc","fixed_runs":2}`,
	} {
		f.Add([]byte(seed))
	}
	file := filepath.Join(f.TempDir(), File)
	f.Fuzz(func(t *testing.T, data []byte) {
		if err := os.WriteFile(file, data, 0o644); err != nil {
			t.Fatal(err)
		}
		all, err := Read(file)
		if err != nil {
			if !strings.Contains(err.Error(), File) {
				t.Errorf("the error doesn't name the file: %v", err)
			}
			return
		}
		var table strings.Builder
		if err := WriteTable(&table, all); err != nil {
			t.Fatal(err)
		}
		for row := range strings.Lines(table.String()) {
			if !strings.HasPrefix(row, "|") {
				t.Errorf("not a row: %q", row)
			}
		}
	})
}
