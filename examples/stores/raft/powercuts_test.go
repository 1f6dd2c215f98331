package main

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Without any fault, the disks that power cuts would have left show which members don't make their writes durable.
func TestPowerCuts(t *testing.T) {
	t.Parallel()
	tier.Slow(t, "it starts the members after many power cuts")
	tier.Needs(t, "FUSE", probes.Disks())
	for _, bug := range []string{"forget", "no-folder-sync"} {
		t.Run("bug="+bug, func(t *testing.T) {
			whitewater.Test(t, whitewater.Config{Build: ".", Env: map[string]string{"BUG": bug}, Change: func(s *scenarios.Scenario) {
				gentle(s, time.Second)
				cutPower(s, bug)
			}})
		})
	}
}

// In simulated time, starting the members again and again costs little, so the store without a bug is tested, too.
func TestSimulatedPowerCuts(t *testing.T) {
	t.Parallel()
	for _, bug := range []string{"", "forget", "no-folder-sync"} {
		t.Run("bug="+bug, func(t *testing.T) {
			whitewater.Test(t, whitewater.Config{Simulate: 1, Env: map[string]string{"BUG": bug}, Change: func(s *scenarios.Scenario) {
				brief(t)(s)
				cutPower(s, bug)
			}})
		})
	}
}

func cutPower(s *scenarios.Scenario, bug string) {
	s.Faults, s.Load.Duration, s.Load.Warmup = scenarios.Faults{}, time.Second, 0
	s.Checker.PowerCuts, s.Checks = true, []string{"power-cuts"}
	if bug != "" {
		s.Expect = scenarios.Violation
	}
}
