package study

import (
	"context"
	"errors"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// violated is the summary of a run in which a watch broke a rule.
func violated(kind string) *reports.Summary {
	found := checker.Result{Checker: "watch", Verdict: checker.Fail, Counterexample: []checker.Counterexample{{Name: kind, Kind: kind}}}
	return reports.Summarise(&history.History{}, []checker.Result{found}, reports.Options{})
}

// shrink carries out the study of a run with three faults, in which has says whether a scenario has the bug. Runs without it have another
// bug that the same check finds, to which the study must not drift. shrink returns the outcome, the lines of progress, and the stored runs.
func shrink(t *testing.T, s *scenarios.Scenario, opts Options, has func(*scenarios.Scenario) (bool, error)) (o campaign.Outcome, lines, runs []string) {
	t.Helper()
	root := t.TempDir()
	save := func(sum *reports.Summary) error {
		stored, err := store.Create(root, "test", history.Meta{})
		if err != nil {
			return err
		}
		sum.Meta.Run, sum.Report = stored.ID(), stored.File("report.html")
		return stored.Finish()
	}
	run := func(_ context.Context, job campaign.Job) (*reports.Summary, error) {
		buggy, err := has(job.Scenario)
		if err != nil {
			return nil, err
		}
		sum, load := violated("duplicate"), job.Scenario.Load
		if buggy {
			sum = violated("unreliable")
		}
		sum.Total, sum.Reproduce.Command = int(float64(load.Rate)*load.Duration.Seconds()), "replay it"
		return sum, errors.Join(save(sum), job.Scenario.Validate(scenarios.Names{}))
	}
	schedule, err := nemesis.ParseSchedule("at 2s for 1s pause\nat 16s for 4s kill\nat 22s for 2s partition\n")
	original := violated("unreliable")
	original.Total = 15000
	if err := errors.Join(err, save(original)); err != nil {
		t.Fatal(err)
	}
	opts.Root = root
	single := OfRun(filepath.Dir(original.Report), s, schedule, original, 2, opts)
	single.Show = func(line string) { lines = append(lines, line) }
	o, err = campaign.Campaign{Run: run}.Conduct(t.Context(), single)
	if err != nil {
		t.Fatal(err)
	}
	runs, _ = filepath.Glob(filepath.Join(root, "test", "2*"))
	return o, lines, runs
}

// The schedule is shrunk first, then the script. What was found is shown even if the study can't go on.
func TestShrinkingInRealTime(t *testing.T) {
	s := scenarios.Default()
	s.Faults.Script = []string{"write L", "on Heartbeat L>N then pause L", "write N", "resume L"}
	const faults = "1 of 3 faults still reproduce the violation:\n   at 2s for 1s pause\n"
	noPort := errors.New("no port")
	for problem, want := range map[error]string{
		nil:    faults + "\n2 of 4 script lines still reproduce the violation:\n   on Heartbeat L>N then pause L\n   write N\n",
		noPort: faults + "\n4 of 4 script lines",
	} {
		o, _, _ := shrink(t, s, Options{}, func(s *scenarios.Scenario) (bool, error) {
			if len(s.Faults.Script) < 4 && problem != nil {
				return false, problem
			}
			return has(s, "pause") && slices.Contains(s.Faults.Script, "write N"), nil
		})
		if !strings.Contains(o.Text, want) || !errors.Is(o.Problem, problem) {
			t.Errorf("with the problem %v: got %v and\n%s", problem, o.Problem, o.Text)
		}
	}
}

// The bug needs a kill of at least 2 s, three clients, and an even seed. Other seeds have another symptom, which the test lists, but which
// counts neither for shrinking nor for the failure rate.
func TestASimulatedRunBecomesARegressionTest(t *testing.T) {
	s := scenarios.Default()
	s.Seed = 7
	buggy := func(s *scenarios.Scenario) bool {
		long := func(step scenarios.Step) bool { return step.Do == "kill" && step.For >= 2*time.Second }
		return slices.ContainsFunc(s.Faults.At, long) && s.Load.Clients.For(3) >= 3 && s.Seed%2 == 0
	}
	o, lines, runs := shrink(t, s, Options{Simulated: true}, func(s *scenarios.Scenario) (bool, error) { return buggy(s), nil })
	for _, want := range []string{"1 of 3 faults", "30 of 15000 operations are left", "at 1s for 2s kill", "a fix is confirmed after", "replay it"} {
		if !strings.Contains(o.Text, want) {
			t.Errorf("%q is missing in %s", want, o.Text)
		}
	}
	if len(runs) != 2 || !strings.Contains(lines[len(lines)-1], "30 operations and 1 fault") {
		t.Fatalf("the runs %q are left, and the last progress is %q", runs, lines[len(lines)-1])
	}
	file := regexp.MustCompile(`\S+finding.yaml`).FindString(o.Text)
	test, err := scenarios.Find(file, scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	if f := test.Finding; !f.Simulated || f.Failures < 3 || f.Failures == f.Runs || len(f.Symptoms) != 2 || !buggy(test) {
		t.Errorf("got\n%s", test.Brief())
	}
}

func TestARealTimeViolationIsSearchedForBeforeItIsShrunkInSimulation(t *testing.T) {
	s, opts := scenarios.Default(), Options{Simulated: true, FromRealTime: true, BlackBox: true}
	runs := 0
	o, _, _ := shrink(t, s, opts, func(s *scenarios.Scenario) (bool, error) {
		runs++
		return runs > 40 && slices.ContainsFunc(s.Faults.At, func(step scenarios.Step) bool { return step.Do == "kill" }), nil
	})
	if o.Exit != 0 || !strings.Contains(o.Text, "1 of 3 faults") {
		t.Errorf("a rare violation ends with %d:%s", o.Exit, o.Text)
	}
	o, _, _ = shrink(t, s, opts, func(*scenarios.Scenario) (bool, error) { return false, nil })
	if o.Exit != reports.ExitUnknown || !strings.Contains(o.Text, "didn't reproduce in 60 simulated runs") {
		t.Errorf("a violation that never shows ends with %d:%s", o.Exit, o.Text)
	}
}
