package hunt

import (
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/records/traffic"
	"github.com/whitewater-kv/whitewater/internal/search/study"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// crashesAfter is a bug that crashes a member with the same last words after any of some faults.
func crashesAfter(faults ...string) bugs {
	return func(s *scenarios.Scenario) []checker.Result {
		if !slices.ContainsFunc(faults, func(fault string) bool { return has(s, fault) }) {
			return noBugs(s)
		}
		found := failed("crashes", "panic", 1)
		found.Counterexample[0].Finding = verdict.Of("panic")
		found.Counterexample[0].Finding.Crash = &verdict.Crash{Message: "index out of range", Signature: "index out of range"}
		return []checker.Result{found}
	}
}

// sees has a hunt take the run of a scenario with some faults, as if it had drawn that.
func (x *hunting) sees(h *Hunt, found bugs, faults ...string) {
	x.t.Helper()
	s := scenarios.Default()
	s.Name, s.Seed = scenarioName, 1
	for i, fault := range faults {
		s.Faults.At = append(s.Faults.At, scenarios.Step{T: time.Duration(1+2*i) * time.Second, For: time.Second, Do: fault})
	}
	x.carryOut(h, campaign.Job{Scenario: s}, found)
}

func (x *hunting) carryOut(h *Hunt, job campaign.Job, found bugs) {
	x.t.Helper()
	sum, err := runner(x.store.Root, "3.7.0", found)(x.t.Context(), job)
	if err == nil {
		err = h.Record(campaign.Result{Job: job, Summary: sum, Took: time.Second})
	}
	if err != nil {
		x.t.Fatal(err)
	}
}

// finishes has a hunt study its findings without trying further scenarios.
func (x *hunting) finishes(h *Hunt, found bugs) campaign.Outcome {
	h.opts.Runs, h.begun = 1, 1
	return x.conduct(h, "3.7.0", found)
}

func TestAcceptingAFinding(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	x, old := newHunting(t), crashesAfter("kill")
	h := x.open(1, 0)
	x.sees(h, old, "pause", "kill")
	o := x.finishes(h, old)
	proposed, err := os.ReadFile(x.store.acceptPath(h.state))
	if err != nil || !strings.Contains(o.Text, x.store.acceptPath(h.state)) || !strings.Contains(o.Text, "a kill; default settings") {
		t.Fatal(o.Text, err)
	}
	if _, err := accepted.Parse(acceptFile, proposed); err == nil {
		t.Error("an entry was accepted without a reason")
	}
	entries, err := accepted.Parse(acceptFile, []byte(strings.Replace(string(proposed), `reason: ""`, "reason: we restart it", 1)))
	if err != nil {
		t.Fatal(err)
	}
	accepting := func(seed uint64, entries []accepted.Entry) *Hunt {
		opts := x.options(seed, 0)
		opts.Accepted = entries
		h, err := Open(opts)
		if err != nil {
			t.Fatal(err)
		}
		return h
	}

	// It is listed in one line, costs no time, and doesn't fail the hunt.
	h = accepting(2, entries)
	x.sees(h, old, "kill", "partition")
	x.sees(h, old, "kill")
	x.sees(h, old, "pause")
	o = x.finishes(h, old)
	page, _ := os.ReadFile(x.store.Page())
	if o.Exit != reports.ExitPass || h.state.Shrinking > 0 || strings.Count(o.Text, "index out of range") != 1 ||
		!strings.Contains(o.Text, ", in 2 runs; reason: we restart it") || !strings.Contains(string(page), "we restart it") {
		t.Errorf("exit code %d after %g s of shrinking:\n%s", o.Exit, h.state.Shrinking, o.Text)
	}

	// A new bug with the same last words but other needs isn't swallowed, although the accepted one was seen first.
	h, both := accepting(2, entries), crashesAfter("kill", "partition")
	x.sees(h, both, "partition", "pause")
	if o = x.finishes(h, both); o.Exit != reports.ExitViolation || !strings.Contains(o.Text, "a partition; default settings") || !strings.Contains(o.Text, "we restart it") {
		t.Errorf("exit code %d:\n%s", o.Exit, o.Text)
	}

	// A power failure isn't covered, until it turns out that a kill is enough. That is only found out once.
	h, both = accepting(3, entries), crashesAfter("kill", "power-loss")
	x.sees(h, both, "pause")
	x.sees(h, both, "power-loss")
	before := len(h.state.open())
	x.finishes(h, both)
	if x.sees(h, both, "power-loss", "pause"); before != 1 || len(h.state.open()) > 0 || h.state.Findings[0].Runs != 2 {
		t.Errorf("%d findings were open, and %d still are", before, len(h.state.open()))
	}

	// A stored hunt follows the entries that it is continued with.
	if accepting(1, entries).state.violated() || !accepting(3, nil).state.violated() {
		t.Error("a stored hunt has kept its old decisions")
	}
}

func TestTheMostSeriousFindingIsExplainedFirst(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	found := func(s *scenarios.Scenario) []checker.Result {
		switch {
		case has(s, "kill"):
			return []checker.Result{failed("durable", "lost", 1)}
		case has(s, "pause"):
			return []checker.Result{failed("watch", "unreliable", 1)}
		}
		return noBugs(s)
	}
	x := newHunting(t)
	h := x.open(1, 0)
	x.sees(h, found, "pause")
	x.sees(h, found, "partition", "kill")
	watch, data := h.state.Findings[0], h.state.Findings[1]
	// At first, findings only get as much time as the search, whose two runs have taken 2 s.
	h.budget, h.opts.Left = time.Hour, func() time.Duration { return 50 * time.Minute }
	for range 3 {
		_, job := h.nextForFinding(false)
		h.running[job.Scenario] = data
		x.carryOut(h, job, found)
	}
	if f, _ := h.nextForFinding(false); f != nil {
		t.Fatal("a finding is urgent in the first third of the budget")
	}
	for h.opts.Left = func() time.Duration { return 30 * time.Minute }; data.Cause == nil; {
		job, _ := h.Next()
		if h.running[job.Scenario] != data {
			t.Fatalf("after %g s, a run isn't about the lost write", h.state.Shrinking)
		}
		x.carryOut(h, job, found)
	}
	// The search has to catch up before the other one gets its turn.
	if job, _ := h.Next(); h.running[job.Scenario] != nil || watch.Shrunk {
		t.Error("the search doesn't go on")
	}
	if o, _ := h.Conclude(0); strings.Index(o.Text, "Lost write") > strings.Index(o.Text, "Missed watch event") {
		t.Errorf("the order is wrong:\n%s", o.Text)
	}
}

func TestOrdinaryConditionsComeFirst(t *testing.T) {
	s := &State{}
	for number, takes := range []study.Conditions{
		{Faults: []string{"a power failure"}, On: []string{"posix"}, NotOn: []string{"ext4", "xfs"}},
		{Limits: []string{"wal.Size=16"}},
		{Settings: []string{"snapshot-count=5"}},
		{Faults: []string{"a power failure"}, On: []string{"ext4"}, NotOn: []string{"xfs"}},
		{Faults: []string{"a kill"}},
	} {
		s.Findings = append(s.Findings, &Finding{Number: number, Case: study.Case{Takes: &takes}})
	}
	var order []int
	for _, f := range s.open() {
		order = append(order, f.Number)
	}
	if fmt.Sprint(order) != "[4 3 2 1 0]" {
		t.Error(order)
	}
}

func TestNoBuildIsStartedThatThereIsNoTimeFor(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	for left, wanted := range map[time.Duration]bool{time.Hour: true, 5 * time.Minute: false} {
		x, built := newHunting(t), false
		h := x.open(1, 30)
		h.opts.Left = func() time.Duration { return left }
		h.opts.Unbuilt = func(s *scenarios.Scenario) []string {
			if has(s, "kill") {
				return []string{"etcd 3.6.17"}
			}
			return nil
		}
		o := x.conduct(h, "3.7.0", func(s *scenarios.Scenario) []checker.Result {
			built = built || has(s, "kill")
			return noBugs(s)
		})
		if built != wanted || h.state.Runs != 30 || strings.Contains(o.Text, "no time to compile etcd 3.6.17") == wanted {
			t.Errorf("with %v left, built: %t\n%s", left, built, o.Text)
		}
	}
}

func TestFailedHealsAndRepeatedErrorsAreWorthALook(t *testing.T) {
	x := newHunting(t)
	h := x.open(1, 0)
	for _, level := range []string{"warn", "error"} {
		job := campaign.Job{Scenario: scenarios.Default()}
		job.Scenario.Name, job.Scenario.Faults.At = scenarioName, []scenarios.Step{{T: time.Second, For: time.Second, Do: "remove"}}
		sum, err := runner(x.store.Root, "3.7.0", func(*scenarios.Scenario) []checker.Result { return []checker.Result{{Checker: "activity"}} })(t.Context(), job)
		if err != nil {
			t.Fatal(err)
		}
		var log []byte
		for i := range floodLines {
			log = fmt.Appendf(log, `{"level":%q,"msg":"failed to send snapshot %d"}`+"\n", level, i)
		}
		sum.Meta.Nodes, sum.Faults[0].Error = []history.NodeID{"n1"}, "heal: n1 doesn't join"
		path := x.store.fileOf(sum.Meta.Run, "nodes/n1/"+traffic.LogNames[0])
		if err := errors.Join(campaign.Save(path, log), h.Record(campaign.Result{Job: job, Summary: sum})); err != nil {
			t.Fatal(err)
		}
	}
	o, _ := h.Conclude(0)
	for _, want := range []string{
		`worth a look +a member kept logging one error in 1 run, such as 1000 times in \S+: failed to send snapshot …`,
		`worth a look +no recovery from remove in 2 runs, such as \S+: heal: n1 doesn't join`,
	} {
		if !regexp.MustCompile(want).MatchString(o.Text) {
			t.Errorf("no line matches %s in\n%s", want, o.Text)
		}
	}
}
