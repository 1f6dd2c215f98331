package study

import (
	"cmp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/internal/search/settings"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The store of these tests has a default for batch, which its driver lowers.
var storeProfile = profile.Profile{
	Defaults: profile.Settings{Args: map[string]string{"batch": "1000"}},
	Own:      profile.Settings{Args: map[string]string{"batch": "20"}},
}

// resultOf returns a run that has a bug or not. Only the first seed chooses the settings that bugs need.
func resultOf(s *scenarios.Scenario, bug func(*scenarios.Scenario) bool) campaign.Result {
	h, had := &history.History{Meta: history.Meta{Run: "gone", Nodes: []history.NodeID{"n1", "n2", "n3"}}}, s
	if s.Target.Vary && s.Seed == 1 {
		h.Meta.Settings = []string{"--snapshot-count=50", "--retention=2s", "--batch=100"}
		had = settings.Pin(s, h.Meta.Settings, &storeProfile)
	}
	for i, name := range faultsIn(s) {
		f := history.Fault{Name: name, Nodes: []history.NodeID{"n1"}, TookEffect: true}
		if name == "power-loss" {
			f.Shape, f.Effects = s.Faults.At[i%len(s.Faults.At)].Shape, []history.Effect{history.Kills}
		}
		h.Faults = append(h.Faults, f)
	}
	found := checker.Result{Checker: "watch", Verdict: checker.Pass}
	if bug(had) {
		found.Verdict, found.Counterexample = checker.Fail, []checker.Counterexample{{Name: "unreliable", Kind: "unreliable"}}
	}
	return campaign.Result{Job: campaign.Job{Scenario: s}, Summary: reports.Summarise(h, []checker.Result{found}, reports.Options{}), Took: time.Second}
}

// studied returns the case of a bug after its study, which starts no run after some time; 0 = there is no limit.
func studied(t *testing.T, c *Case, budget time.Duration, bug func(*scenarios.Scenario) bool) *Case {
	t.Helper()
	if c == nil {
		s := scenarios.Default()
		s.Seed, s.Target.Vary, s.Target.Variables = 1, true, map[string]int{"wal.Size": 16}
		s.Faults.At = []scenarios.Step{{T: time.Second, For: time.Second, Do: "partition"}, {T: 3 * time.Second, For: time.Second, Do: "power-loss", Shape: "lost-rename"}}
		first := resultOf(s, bug)
		c = &Case{}
		c.Adopt(first.Summary.Symptoms[0], first)
	}
	opts, spent := Options{Root: t.TempDir(), Simulated: true, Profile: storeProfile, Took: time.Second}, time.Duration(0)
	if budget > 0 {
		opts.Left = func() time.Duration { return budget - spent }
	}
	if _, err := c.Parse(); err != nil {
		t.Fatal(err)
	}
	session := lab.Start(func(l *lab.Lab) { Follow(l, c, opts) })
	defer session.Close()
	for job, more := session.Next(); more && (budget == 0 || spent < budget); job, more = session.Next() {
		spent += time.Second
		session.Take(resultOf(job.Scenario, bug))
	}
	return c
}

func has(s *scenarios.Scenario, faults ...string) bool {
	return slices.ContainsFunc(s.Faults.At, func(step scenarios.Step) bool { return slices.Contains(faults, step.Do) })
}

func TestWhatItTakes(t *testing.T) {
	type scenario = *scenarios.Scenario
	for want, bug := range map[string]func(scenario) bool{
		"no fault; default settings":                         func(scenario) bool { return true },
		"a kill; default settings":                           func(s scenario) bool { return has(s, "kill", "power-loss") },
		"a power failure; on ext4 and XFS; default settings": func(s scenario) bool { return has(s, "power-loss") },
		"a partition and a power failure; on ext4, but not on XFS; default settings": func(s scenario) bool {
			return has(s, "power-loss") && has(s, "partition") && s.Target.FileSystem != "xfs"
		},
		"a power failure; on a file system that gives only POSIX's guarantees, but not on ext4 or XFS; with wal.Size=16 in the server's code": func(s scenario) bool {
			return has(s, "power-loss") && cmp.Or(s.Target.FileSystem, "posix") == "posix" && s.Target.Variables["wal.Size"] == 16
		},
		"no fault; with snapshot-count=50 and retention=2s": func(s scenario) bool { return s.Target.SnapshotCount == 50 && s.Target.Args["retention"] == "2s" },
		"no fault; with batch=20":                           func(s scenario) bool { return s.Target.Args["batch"] != "1000" },
		"a partition; with batch=20; this may not be minimal, since there were too few runs to be sure": func(s scenario) bool {
			return has(s, "partition") && s.Seed == 1
		},
	} {
		c := studied(t, nil, 0, bug)
		if got := c.TakesLine(); got != want || strings.Contains(c.Scenario, "vary") || c.Unfinished(true) {
			t.Errorf("got  %s\nwant %s\n%s", got, want, c.Scenario)
		}
	}
}

// With little time, every step is cut short, so that the study still ends with a cause. A later call does all of it.
func TestAStudyFitsIntoTheTimeThatIsLeft(t *testing.T) {
	bug := func(s *scenarios.Scenario) bool {
		return has(s, "power-loss") && s.Target.SnapshotCount == 50 && s.Load.Rate > 200
	}
	c := studied(t, nil, 40*time.Second, bug)
	if c.Cause == nil || c.Takes == nil || !c.Hurried || !c.Unfinished(true) {
		t.Fatalf("after 40 runs: %+v", c)
	}
	if studied(t, c, time.Hour, bug); c.Cause == nil || c.Unfinished(true) || c.TakesLine() != "a power failure; on ext4 and XFS; with snapshot-count=50" {
		t.Errorf("after an hour: %+v\n%s", c, c.TakesLine())
	}
	if c = studied(t, nil, 5*time.Second, bug); c.Shrunk || c.Cause != nil {
		t.Errorf("five runs were passed off as a study: %+v", c)
	}
}

// However short the time is, shrinking leaves enough of it to measure the failure rate.
func TestAShortStudyEndsWithAUsableTest(t *testing.T) {
	bug := func(s *scenarios.Scenario) bool { return has(s, "power-loss") && (s.Seed == 1 || s.Seed%3 > 0) }
	for _, runs := range []time.Duration{8, 12, 20, 30, 60} {
		c := studied(t, nil, runs*time.Second, bug)
		if !c.Measured || !regression.Decidable(c.Rate()) || runs > 12 && !c.Shrunk {
			t.Errorf("after %d runs: shrunk: %t, measured: %t, %v seeds fail", runs, c.Shrunk, c.Measured, c.Rate())
		}
	}
}

// Only the first seed fails without the partition, which is enough for the reducer to remove that.
func TestALargerScenarioIsTheTestIfTheSmallestNeverFails(t *testing.T) {
	bug := func(s *scenarios.Scenario) bool {
		return has(s, "power-loss") && (s.Seed == 1 || has(s, "partition") && s.Seed > 110 && s.Seed%2 == 0)
	}
	c := studied(t, nil, 0, bug)
	test, err := c.RegressionTest(true)
	if err != nil || len(c.Faults) != 1 || !has(test, "partition") || !regression.Decidable(c.Rate()) {
		t.Errorf("the smallest run has %q, and %v seeds of the test fail: %v\n%s", c.Faults, c.Rate(), err, c.Reproducer)
	}
}

func TestOnlyASlowScenarioIsLightened(t *testing.T) {
	bug := func(s *scenarios.Scenario) bool { return has(s, "kill") }
	for took, faults := range map[time.Duration]int{time.Second: 2, 10 * time.Second: 1} {
		s := scenarios.Default()
		s.Faults.At = []scenarios.Step{{T: time.Second, For: time.Second, Do: "kill"}, {T: 3 * time.Second, For: time.Second, Do: "partition"}}
		first, c := resultOf(s, bug), &Case{}
		c.Adopt(first.Summary.Symptoms[0], first)
		l := lab.New(func(job campaign.Job) campaign.Result { return resultOf(job.Scenario, bug) })
		Lighten(l, c, Options{Root: t.TempDir(), Simulated: true, Profile: storeProfile, Took: took})
		if left, err := c.Parse(); err != nil || !bug(left) || len(left.Faults.At) != faults {
			t.Errorf("a run of %v became this, want %d faults: %v\n%s", took, faults, err, c.Scenario)
		}
	}
}
