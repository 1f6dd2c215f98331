package main

import (
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/places/hosts"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestMain(m *testing.M) {
	if !hosts.MaybeServe() {
		tier.MostlyWaiting()
		os.Exit(m.Run())
	}
}

// The store keeps its promises while members are killed, paused, and cut off.
func TestStore(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it builds the store")
	whitewater.Test(t, whitewater.Config{Build: ".", Change: func(s *scenarios.Scenario) {
		gentle(s, 5*time.Second,
			scenarios.Step{T: 500 * time.Millisecond, For: 500 * time.Millisecond, Do: "kill", Target: "leader"},
			scenarios.Step{T: 2 * time.Second, For: 500 * time.Millisecond, Do: "pause", Target: "follower"},
			scenarios.Step{T: 3 * time.Second, For: time.Second, Do: "partition", Target: "leader"})
	}})
}

// A member that answers reads without asking the leader is found out when it's cut off from the others.
func TestStaleRead(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it builds the store, and runs it in real time")
	whitewater.Test(t, whitewater.Config{Build: ".", Env: map[string]string{"BUG": "stale-read"}, Change: func(s *scenarios.Scenario) {
		gentle(s, 4*time.Second, scenarios.Step{T: 500 * time.Millisecond, For: 3 * time.Second, Do: "partition", Target: "leader"})
		s.Expect = scenarios.Violation
	}})
}

// A power loss takes nothing from members that sync, and acknowledged writes from those that forget to sync their folder.
func TestPowerLoss(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "its members have simulated disks in real time")
	tier.Needs(t, "FUSE", probes.Disks())
	for _, bug := range []string{"", "no-folder-sync"} {
		t.Run("bug="+bug, func(t *testing.T) {
			whitewater.Test(t, whitewater.Config{Build: ".", Env: map[string]string{"BUG": bug}, Change: func(s *scenarios.Scenario) {
				gentle(s, 2*time.Second, scenarios.Step{T: time.Second, For: 200 * time.Millisecond, Do: "power-loss", Target: "all"})
				if bug != "" {
					s.Expect = scenarios.Violation
				}
			}})
		})
	}
}

// The requests of operators take effect, and a member that joins catches up with a snapshot. The client's statuses and watches are judged.
func TestOperators(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it builds the store, and runs it in real time")
	summary := whitewater.Test(t, whitewater.Config{Env: map[string]string{"SNAPSHOT_ENTRIES": "50"}, Change: func(s *scenarios.Scenario) {
		gentle(s, 5*time.Second, []scenarios.Step{
			{T: time.Second, For: 500 * time.Millisecond, Do: "move-leader"},
			{T: 2500 * time.Millisecond, For: 500 * time.Millisecond, Do: "defrag"},
			{T: 4 * time.Second, For: time.Second, Do: "remove", Target: "follower"},
		}...)
		s.Load.Workloads, s.Load.Mix, s.Load.Rate = []string{"watch"}, map[string]int{"put": 4, "delete": 1}, 40
	}})
	var evidence []string
	for _, f := range summary.Faults {
		evidence = append(evidence, f.Evidence...)
	}
	for _, want := range []string{"as the leader in term", "answered snapshot: the log is compacted up to entry", "lists the members"} {
		if !strings.Contains(strings.Join(evidence, "\n"), want) {
			t.Errorf("no evidence has %q: %q", want, evidence)
		}
	}
	for _, name := range []string{"revisions", "watch", "hashes", "leader-terms", "recovery"} {
		if i := slices.IndexFunc(summary.Checks, func(c checker.Result) bool { return c.Checker == name }); i < 0 || summary.Checks[i].Verdict != checker.Pass {
			t.Errorf("the check %s didn't pass", name)
		}
	}
}

// gentle is a load for a few cores. It goes on until the faults have taken effect and enough has happened, however slow the machine is.
func gentle(s *scenarios.Scenario, duration time.Duration, faults ...scenarios.Step) {
	s.Load.Rate, s.Load.Clients.N, s.Load.Duration, s.Load.Warmup = 120, 2, duration, 0
	s.Faults = scenarios.Faults{At: faults, Overtime: time.Minute}
}
