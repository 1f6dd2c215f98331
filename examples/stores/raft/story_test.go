package main

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Whitewater knows neither this store's protocol nor exact times of its log lines, and still draws both.
func TestSimulatedStory(t *testing.T) {
	t.Parallel()
	summary := whitewater.Test(t, whitewater.Config{Simulate: 1, Env: map[string]string{"BUG": "stale-read"}, Change: func(s *scenarios.Scenario) {
		brief(t)(s)
		s.Expect, s.Load.Duration = scenarios.Violation, 4*time.Second
		s.Faults = scenarios.Faults{At: []scenarios.Step{{T: 100 * time.Millisecond, For: 3 * time.Second, Do: "partition", Target: "leader"}}}
	}})
	if n := len(summary.Steps); n < 5 || n > story.MostSteps {
		t.Fatalf("the story has %d steps:\n%s", n, story.Markdown(summary.Steps))
	}
	line := summary.Timeline
	for _, kind := range []string{"routine", "held", "accused"} {
		if !slices.ContainsFunc(line.Arrows, func(a story.Arrow) bool { return a.Kind == kind }) {
			t.Errorf("no arrow is of the kind %s", kind)
		}
	}
	duringPartition := func(m story.Mark) bool { return m.At > 100*time.Millisecond && m.At < 3*time.Second }
	if !slices.ContainsFunc(line.Lanes, func(l story.Lane) bool { return slices.ContainsFunc(l.Marks, duringPartition) }) {
		t.Error("no member has logged anything during the partition")
	}
}
