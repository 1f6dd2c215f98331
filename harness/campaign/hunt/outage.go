package hunt

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// outages are the faults that take a minority out of the cluster, and leave the others undisturbed.
var outages = []nemesis.Step{
	{Fault: "kill", Target: "leader"}, {Fault: "kill", Target: "minority"},
	{Fault: "pause", Target: "leader"}, {Fault: "pause", Target: "minority"},
	{Fault: "partition", Target: "leader", Shape: "isolate"}, {Fault: "partition", Target: "minority", Shape: "majority-minority"},
}

// outage turns a scenario into one with few requests and a single long fault of a minority, if the space allows that. A majority that doesn't
// serve is only a violation after 15 or 20 election timeouts, which other scenarios are too short for.
func (sp *Space) outage(d dice, s *scenarios.Scenario, election time.Duration) {
	possible := slices.DeleteFunc(slices.Clone(outages), func(step nemesis.Step) bool { return !sp.has(step.Fault) })
	if s.Target.Nodes < 3 || len(possible) == 0 {
		return
	}
	tempo, step := history.Tempo(election), oneOf(d, possible...)
	step.At, step.For = d.span(tempo, 2*tempo), d.span(23*tempo, 26*tempo)
	s.Faults.At = []scenarios.Step{harness.StepOf(step)}
	l := &s.Load
	l.Duration, l.Timeout = step.At+step.For+tempo, max(l.Timeout, time.Second)
	l.Rate, l.Stages, l.Mixes = units.Rate(max(5, int(20/tempo.Seconds()))), nil, nil
}

// has reports whether the space has a fault.
func (sp *Space) has(fault string) bool {
	return slices.ContainsFunc(sp.Faults, func(f nemesis.Fault) bool { return f.Name == fault })
}
