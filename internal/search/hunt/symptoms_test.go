package hunt

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// alternating is a bug that needs a partition, and whose symptom depends on the seed.
func alternating(symptoms ...checker.Result) bugs {
	return func(s *scenarios.Scenario) []checker.Result {
		if !has(s, "partition") {
			return noBugs(s)
		}
		return []checker.Result{symptoms[s.Seed%uint64(len(symptoms))]}
	}
}

var staleRead, contradiction, noLeader = failed("linearizable", "stale", 9), failed("linearizable", "no-order", 9), failed("recovery", "no-leader", 9)

func TestOneBugWithSeveralSymptomsIsOneFinding(t *testing.T) {
	x, bug := newHunting(t), alternating(staleRead, contradiction, noLeader)
	h := x.open(1, 0)
	h.opts.Simulated = false
	x.sees(h, alternating(contradiction), "partition", "pause")
	x.sees(h, alternating(staleRead), "kill", "partition")
	o := x.finishes(h, bug)
	test, err := h.state.Findings[0].RegressionTest(false)
	if err != nil {
		t.Fatal(err)
	}
	if f := test.Finding; len(h.state.Findings) != 1 || len(f.Symptoms) != 3 || f.Runs < 6 || 2*f.Failures < f.Runs {
		t.Errorf("got %+v and\n%s", f, o.Text)
	}
}

func TestAFrequentSymptomDoesNotHideARareOne(t *testing.T) {
	for _, frequent := range []checker.Result{noLeader, contradiction} {
		x := newHunting(t)
		h := x.open(1, 0)
		h.opts.Simulated = false
		x.sees(h, alternating(staleRead), "kill", "partition")
		rare := accepted.NameOf(&h.state.Findings[0].Symptom)
		x.finishes(h, alternating(append(slices.Repeat([]checker.Result{frequent}, 999), staleRead)...))
		test, err := h.state.Findings[0].RegressionTest(false)
		if err != nil {
			t.Fatal(err)
		}
		isWrongData := frequent.Checker == staleRead.Checker
		if f := test.Finding; !slices.Contains(f.Symptoms, rare) || (f.Failures > 0) != isWrongData {
			t.Errorf("if most seeds fail the check %s, the test has %+v", frequent.Checker, f)
		}
	}
}

func TestAnAcceptedBugIsNoSymptomOfAnotherOne(t *testing.T) {
	x, bug := newHunting(t), alternating(noLeader, staleRead)
	h := x.open(1, 0)
	h.opts.Simulated, h.opts.Accepted = false, []accepted.Entry{{Title: "No leader", Symptoms: []string{"service: *"}}}
	x.sees(h, bug, "partition")
	x.finishes(h, bug)
	if f := h.state.Findings[0]; len(f.Variants) != 1 || f.Shown == f.Seeds || f.Accepted != nil {
		t.Errorf("%v seeds fail with %q", f.Rate(), f.Variants)
	}
}

func TestALookalikeWaitsForOtherFindings(t *testing.T) {
	for log, wantFirst := range map[string]int{`raft: entering follower state: follower="Node at 127.0.0.1:1 [Follower]"`: 2, "became follower": 1} {
		x := newHunting(t)
		h := x.open(1, 0)
		h.opts.Left = func() time.Duration { return time.Minute }
		job := campaign.Job{Scenario: scenarios.Default()}
		job.Scenario.Name = scenarioName
		sum, err := runner(x.store.Root, "3.7.0", func(*scenarios.Scenario) []checker.Result {
			return []checker.Result{failed("leader-terms", "term went back", 1)}
		})(t.Context(), job)
		if err != nil {
			t.Fatal(err)
		}
		file := x.store.fileOf(sum.Meta.Run, "nodes/n1/member.log")
		if os.MkdirAll(filepath.Dir(file), 0o755) != nil || os.WriteFile(file, []byte(log), 0o644) != nil {
			t.Fatal("can't write", file)
		}
		if err := h.Record(campaign.Result{Job: job, Summary: sum}); err != nil {
			t.Fatal(err)
		}
		x.sees(h, alternating(noLeader), "partition")
		first, _ := h.nextForFinding(false)
		o, _ := h.Conclude(0)
		said := strings.Contains(o.Text, "issue 695 of hashicorp/raft")
		if first.Number != wantFirst || said != (wantFirst == 2) || o.Exit != reports.ExitViolation || !h.state.violates(h.state.Findings[0]) {
			t.Errorf("with the log %q, finding %d is studied first:\n%s", log, first.Number, o.Text)
		}
	}
}

func TestAStudyGoesOnAfterALivelock(t *testing.T) {
	x, bug := newHunting(t), alternating(staleRead)
	h := x.open(1, 0)
	x.sees(h, bug, "partition")
	var seeds []uint64
	for range 2 {
		job, _ := h.nextExperiment(true)
		if job.Timeout == 0 || slices.Contains(seeds, job.Scenario.Seed) {
			t.Fatalf("after the seeds %v, the seed %d has a timeout of %v", seeds, job.Scenario.Seed, job.Timeout)
		}
		seeds = append(seeds, job.Scenario.Seed)
		if err := h.Record(campaign.Result{Job: job, Took: job.Timeout, Interrupted: true}); err != nil {
			t.Fatal(err)
		}
	}
	h.Conclude(0)
}
