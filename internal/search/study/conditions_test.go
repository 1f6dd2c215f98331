package study

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Whatever the form of a test case, "takes" names the fault and the setting that its bug needs, and none of the others.
func TestTakesNamesWhatWasPlantedInEveryForm(t *testing.T) {
	tier.Slow(t, "it carries out 28 studies")
	type scenario = *scenarios.Scenario
	faults := []scenarios.Step{{T: time.Second, For: time.Second, Do: "partition"}, {T: 3 * time.Second, For: time.Second, Do: "kill"}}
	forms := map[string]func(scenario){
		"scenario": func(s scenario) { s.Faults.At = faults },
		"storm":    func(s scenario) { s.Faults.Storm = scenarios.Storm{Of: []string{"partition", "kill"}, T: time.Second} },
		"list":     func(s scenario) { s.Faults.At, s.Load.Requests = faults, []string{"p1 n1 put x 1", "p1 n2 get x"} },
		"program": func(s scenario) {
			s.Load.Program = []string{"n1 KV.Range", "cut n3", "heal", "kill n2", "n1 KV.Range"}
		},
	}
	needs := map[string]func(scenarios.Target) bool{
		"default settings":                      func(scenarios.Target) bool { return true },
		"with retention=2s":                     func(t scenarios.Target) bool { return t.Args["retention"] == "2s" },
		"with batch=20":                         func(t scenarios.Target) bool { return t.Args["batch"] != "1000" },
		"with snapshot-count=50":                func(t scenarios.Target) bool { return t.SnapshotCount == 50 },
		"with election-timeout=3s":              func(t scenarios.Target) bool { return t.Election == 3*time.Second },
		"with tls=true":                         func(t scenarios.Target) bool { return t.TLS },
		"with wal.Size=16 in the server's code": func(t scenarios.Target) bool { return t.Variables["wal.Size"] == 16 },
	}
	for form, shape := range forms {
		for setting, needed := range needs {
			s := scenarios.Default()
			s.Seed, s.Faults.Random = 1, nil
			s.Target.Args, s.Target.Variables = map[string]string{"retention": "2s"}, map[string]int{"wal.Size": 16}
			s.Target.SnapshotCount, s.Target.Election, s.Target.TLS = 50, 3*time.Second, true
			shape(s)
			bug := func(s scenario) bool { return slices.Contains(faultsIn(s), "kill") && needed(s.Target) }
			first, c := resultOf(s, bug), &Case{}
			c.Adopt(first.Summary.Symptoms[0], first)
			if got, want := studied(t, c, 0, bug).TakesLine(), "a kill; "+setting; got != want {
				t.Errorf("%s: got %q, want %q\n%s", form, got, want, c.Scenario)
			}
		}
	}
}

// faultsIn returns the names of the faults that a run of a scenario records.
func faultsIn(s *scenarios.Scenario) (names []string) {
	for _, step := range harness.ExactSchedule(s) {
		names = append(names, step.Fault)
	}
	for _, line := range s.Load.Program {
		verb, _, _ := strings.Cut(line, " ")
		if fault := map[string]string{"cut": "partition", "kill": "kill"}[verb]; fault != "" {
			names = append(names, fault)
		}
	}
	return names
}

// Rounds can stand in for a second step, so one round must fail before the line counts the faults of only one.
func TestTakesCountsTheFaultsOfAllRoundsThatWereNeeded(t *testing.T) {
	for kills, want := range map[int]string{1: "a kill; default settings", 2: "a kill (2 times); default settings; this may not be minimal"} {
		s := scenarios.Default()
		s.Seed, s.Faults.Random = 1, nil
		s.Faults.At = []scenarios.Step{{T: time.Second, For: time.Second, Do: "kill"}}
		s.Faults.Repeat = scenarios.Repeat{Times: 2, Every: 3 * time.Second}
		bug := func(s *scenarios.Scenario) bool { return len(faultsIn(s)) >= kills }
		first, c := resultOf(s, bug), &Case{}
		c.Adopt(first.Summary.Symptoms[0], first)
		if got := studied(t, c, 0, bug).TakesLine(); !strings.HasPrefix(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestSettingsAreTestedInACaseWithTooManyFaults(t *testing.T) {
	s := scenarios.Default()
	s.Seed, s.Faults.Random = 1, nil
	s.Target.Args, s.Target.SnapshotCount, s.Target.TLS = map[string]string{"retention": "2s"}, 50, true
	for i := range maxAblatedFaults + 1 {
		s.Faults.At = append(s.Faults.At, scenarios.Step{T: time.Duration(i+1) * time.Second, For: 500 * time.Millisecond, Do: "kill"})
	}
	bug := func(s *scenarios.Scenario) bool {
		return len(faultsIn(s)) > maxAblatedFaults && s.Target.TLS && s.Target.SnapshotCount == 50
	}
	first, c := resultOf(s, bug), &Case{}
	c.Adopt(first.Summary.Symptoms[0], first)
	got := studied(t, c, 0, bug).TakesLine()
	if !strings.Contains(got, "tls=true") || !strings.Contains(got, "snapshot-count=50") || strings.Contains(got, "retention") {
		t.Errorf("got %q", got)
	}
}
