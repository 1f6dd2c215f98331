package main

import (
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// A member that can't read its log must not take that for the log's end.
func TestAReadErrorLosesNothing(t *testing.T) {
	t.Parallel()
	whitewater.Test(t, whitewater.Config{Simulate: 1, Change: func(s *scenarios.Scenario) {
		brief(t)(s)
		s.Target.Nodes, s.Faults = 1, scenarios.Faults{Overtime: 10 * time.Second}
		s.Faults.At = []scenarios.Step{{T: time.Second, Do: "disk", Shape: "read-errors", Target: "n1", For: 500 * time.Millisecond}}
	}})
}
