package harness

import (
	"math"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// A claim is met at the planned rate if chance explains the shortfall, so a plan that is too high would let false claims pass.
func TestNoWorkloadSendsLessThanItsPlan(t *testing.T) {
	for _, w := range inMemoryWorkloads() {
		if w.Closed {
			continue
		}
		t.Run(w.Name, func(t *testing.T) {
			if w.Name != workloads.Register.Name {
				tier.Slow(t, "it executes a run for every workload")
			}
			t.Parallel()
			compareWithPlan(t, small(w.Name, 1))
		})
	}
	t.Run("read-modify-write", func(t *testing.T) {
		s := small(workloads.Records.Name, 1)
		s.Load.Mix = map[string]int{"read": 50, "write": 0, "read-modify-write": 50}
		compareWithPlan(t, s)
	})
}

// compareWithPlan runs a scenario without its faults, and fails if any kind of operation is sent significantly less often than planned.
func compareWithPlan(t *testing.T, s *scenarios.Scenario) {
	s.Faults.Random, s.Load.Keys.Live = nil, 0
	s.Load.Rate, s.Load.Duration = 300, 10*time.Second
	h := rehearse(t, s, "")
	length := min(s.Load.Duration, h.Meta.LoadEnd-h.Meta.LoadStart) // watch-get ends when its watchers have caught up
	sent := map[string]float64{}
	for _, op := range h.Ops {
		if op.Due >= h.Meta.LoadStart && op.Due < h.Meta.LoadStart+length && !op.IsStep() {
			sent[op.Request.Kind.Label()]++
		}
	}
	expected := plans.Expected(s.Load)
	for kind := range history.Kinds {
		name := kind.Label()
		planned := expected(name, 0, length)
		if sent[name] < planned-4.5*math.Sqrt(planned) {
			t.Errorf("%s: %.0f were planned, but only %.0f were sent", name, planned, sent[name])
		}
	}
}
