package main

import (
	"os"
	"os/exec"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/cluster/hosts"
	"github.com/whitewater-kv/whitewater/cluster/members"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestMain(m *testing.M) {
	if !members.MaybeEnter() && !hosts.MaybeServe() {
		os.Exit(m.Run())
	}
}

// The store keeps its promises while members are killed, paused, and cut off.
func TestStore(t *testing.T) {
	whitewater.Test(t, whitewater.Config{Build: ".", Change: gentle(t)})
}

// A member that answers reads without asking the leader is found out when it's cut off from the others.
func TestStaleRead(t *testing.T) {
	whitewater.Test(t, whitewater.Config{Build: ".", Env: map[string]string{"BUG": "stale-read"}, Change: func(s *scenarios.Scenario) {
		gentle(t)(s)
		s.Expect = scenarios.Violation
		s.Faults = scenarios.Faults{At: []scenarios.Step{{T: time.Second, For: 3 * time.Second, Do: "partition", Target: "leader"}}}
	}})
}

// A power loss takes nothing from members that sync, and acknowledged writes from those that forget to sync their folder.
func TestPowerLoss(t *testing.T) {
	if err := members.TryDisk(t.Context()); err != nil {
		t.Skip(err)
	}
	for _, bug := range []string{"", "no-folder-sync"} {
		t.Run("bug="+bug, func(t *testing.T) {
			whitewater.Test(t, whitewater.Config{Build: ".", Env: map[string]string{"BUG": bug}, Change: func(s *scenarios.Scenario) {
				gentle(t)(s)
				s.Faults = scenarios.Faults{At: []scenarios.Step{{T: 3 * time.Second, For: time.Second, Do: "power-loss", Target: "all"}}}
				if bug != "" {
					s.Expect = scenarios.Violation
				}
			}})
		})
	}
}

// gentle is a load for a few cores, with clients in Python.
func gentle(t *testing.T) func(*scenarios.Scenario) {
	if _, err := exec.LookPath("python3"); err != nil {
		t.Skip("the store's client needs python3")
	}
	return func(s *scenarios.Scenario) {
		s.Load.Rate, s.Load.Clients.N, s.Load.Duration = 120, 2, 10*time.Second
	}
}
