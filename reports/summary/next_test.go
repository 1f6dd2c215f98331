package summary_test

import (
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Each way of not passing has its own next step, and a history without a run has one too.
func TestNext(t *testing.T) {
	commands := summary.Commands{
		Program: "ww", Replay: "replay", Several: "several", UntilFail: "until-fail", Shrink: "shrink", Longer: "run", FindMax: "find-max",
		Changed: "run", AtRate: "run", Doctor: "doctor", Check: []string{"check X", "--checker-timeout 2m", "--strict=true"},
		Limits: checker.Limits{Timeout: 2 * time.Minute, MemoryBytes: 8 << 30},
	}
	calm, faulty := example.Run(example.Options{Seed: 1, Length: 10 * time.Second}), example.Run(example.Options{Seed: 1, Faults: true})
	late := *faulty
	late.Meta.Planned = len(late.Faults) + 1
	own := *calm
	own.Meta.Client, own.Meta.ElectionTimeout = "client.py", 0
	unaimed := *calm
	unaimed.Meta.Coverage = []*history.Coverage{{Name: history.CoversTargets, Needed: 1, Gap: history.UnaimedGap}}
	withSkipped := append(example.Passed(calm), checker.Result{Checker: "bank", Verdict: checker.Skipped})
	doubt := func(name string) []checker.Result { return []checker.Result{{Checker: "activity", Doubt: name}} }
	unknown := func(why string) []checker.Result { return []checker.Result{{Checker: "linearizable", Why: why}} }
	claim := func(text string) summary.Options {
		c, err := claims.Parse(text)
		if err != nil {
			t.Fatal(err)
		}
		return summary.Options{Claims: []claims.Claim{c}}
	}
	untrusted := claim("read.p99 < 1us")
	untrusted.Fidelity.GCPauseMax = time.Second
	tooShort := claim("read.p99.99 < 1s")
	tooShort.Fidelity = untrusted.Fidelity
	closed := example.Run(example.Options{Seed: 1, Length: 10 * time.Second, Closed: true})
	counted := *calm
	counted.Meta.Total = 1000
	halfReads := claim("read.sustained >= 1000/s")
	halfReads.Planned = func(op string, from, to time.Duration) float64 {
		return map[string]float64{"": 400, "read": 200}[op] * (to - from).Seconds()
	}
	for _, test := range []struct {
		h       *history.History
		results []checker.Result
		opts    summary.Options
		want    string
	}{
		{calm, example.Passed(calm), summary.Options{}, ""},
		{calm, example.Violated(calm), summary.Options{}, "until-fail"},
		{faulty, example.Violated(faulty), summary.Options{}, "shrink"},
		{calm, example.Passed(calm), claim("read.p50 < 1us"), "find-max"},
		{calm, example.Passed(calm), claim("read.rate > 9000/s"), "several"},
		{calm, example.Passed(calm), claim("read.p99.99 < 1s"), "run --duration"},
		{calm, example.Passed(calm), claim("all.sustained >= 1000/s"), "run --rate 1000/s"},
		{calm, example.Passed(calm), halfReads, "run --rate 2000/s --duration 12s"},
		{&counted, example.Passed(calm), halfReads, "run --rate 2000/s --total 0 --duration 12s"},
		{closed, example.Passed(closed), claim("all.sustained >= 1000/s"), "run --rate 1000/s"},
		{calm, example.Passed(calm), untrusted, "replay"},
		{calm, example.Passed(calm), tooShort, "run --duration"},
		{calm, example.Passed(calm), summary.Options{Expect: "violation"}, "several"},
		{calm, example.Undecided(calm), summary.Options{}, "check X --strict=true --checker-timeout 10m"},
		{calm, unknown("the memory limit of 8GiB was reached"), summary.Options{}, "check X --checker-timeout 2m --strict=true --checker-memory 16GiB"},
		{calm, unknown("something else"), summary.Options{}, "replay"},
		{calm, []checker.Result{{Verdict: checker.Skipped}}, summary.Options{}, "ww list checks"},
		{calm, withSkipped, summary.Options{Chosen: []string{"bank"}, NeedsChosen: true}, "ww list checks"},
		{&unaimed, example.Passed(calm), summary.Options{}, "replay"},
		{calm, example.Passed(calm), summary.Options{Gaps: []history.Coverage{{Fault: "kill", Needed: 1, Gap: "no time"}}}, "run --duration 20s"},
		{&own, doubt("no-service"), summary.Options{}, "run --election-timeout 1s"},
		{calm, doubt("no-service"), summary.Options{}, "replay"},
		{&own, doubt("files-outside-data"), summary.Options{}, "replay"},
		{&late, example.Passed(faulty), summary.Options{}, "replay"},
		{&history.History{}, nil, summary.Options{Environment: "no disk"}, "doctor"},
		{calm, example.Passed(calm), summary.Options{Internal: "a bug"}, "ww version"},
		{calm, example.Passed(calm), summary.Options{Signal: summary.ExitInterrupt}, "replay"},
	} {
		test.opts.Reproduce.Commands = commands
		s := summary.Summarise(test.h, test.results, test.opts)
		next := s.Next()
		if (next == nil) != (test.want == "") || next != nil && !strings.HasPrefix(next.Command, test.want) {
			t.Errorf("%s, %s: %+v, want %q", s.Verdict, s.Reason, next, test.want)
		}
		s.Reproduce.Commands = summary.Commands{Program: "ww", Check: []string{"check X"}}
		for _, step := range []*summary.Step{next, s.Next()} {
			if (step == nil) != (test.want == "") {
				t.Errorf("%s, %s: a step is missing", s.Verdict, s.Reason)
			}
		}
	}
}

// A replay of an undecided simulation would be undecided too, however idle the machine is.
func TestNextAfterSimulation(t *testing.T) {
	h := example.Run(example.Options{Seed: 1, Faults: true})
	h.Meta.Planned = len(h.Faults) + 1
	opts := summary.Options{Reproduce: summary.Reproduce{Commands: summary.Commands{Replay: "replay", OtherSeed: "run --seed 2"}}}
	step := summary.Summarise(h, example.Passed(h), opts).Next()
	if step == nil || step.Command != "run --seed 2" || strings.Contains(step.Purpose, "busy") {
		t.Errorf("got %+v, want the next seed", step)
	}
}
