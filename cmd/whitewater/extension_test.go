package main

import (
	"slices"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/huntspace"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/places"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// A new place, fault, or workload only needs an entry in its list. This test changes those lists, so it can't be parallel.
func TestOneListEntryIsEnough(t *testing.T) {
	const noDisks = "the machines of this place have no disks"
	prepend(t, &places.All, places.Place{
		Name: "diskless", Chosen: func(cluster.Spec) bool { return true },
		Lacks: capability.Without(capability.Lack{Reason: noDisks}, capability.Disks, capability.PowerCuts),
	})
	prepend(t, &nemesis.All, renamedFault("pause", "hiccup"), renamedFault("power-loss", "brownout"))
	prepend(t, &workloads.All, renamedWorkload("register", "tally"), renamedWorkload("watch", "vigil"))
	runner.SkipProbes = true
	t.Cleanup(func() { runner.SkipProbes = false })
	c := &setting{store: decidedStore{"requests", linkedServer + httpRequests}, nodes: 3}
	c.prepare(t)

	all := c.call(c.withCluster("run", "calm", "--workload=tally", "--nemesis=all", "--duration=20m")...)
	if !slices.ContainsFunc(all.schedule, func(step nemesis.Step) bool { return step.Fault == "hiccup" }) || all.schedule.Needs(nemesis.Disks) {
		t.Errorf("the schedule should have the new fault, and none with disks: %s\n%v", all.said, all.schedule)
	}
	if all.untested["brownout"] != noDisks {
		t.Errorf("untested: %v", all.untested)
	}
	for flag, want := range map[string]dryResult{
		"--nemesis=brownout": {code: reports.ExitEnvironment, said: noDisks},
		"--workload=vigil":   {code: reports.ExitUsage, said: "doesn't describe watch"},
	} {
		for _, command := range [][]string{{"run", "calm"}, {"hunt"}} {
			got := c.call(c.withCluster(append(command, flag)...)...)
			if got.launches || got.code != want.code || !strings.Contains(got.said, want.said) {
				t.Errorf("%s %s: got %+v, want %+v", command[0], flag, got, want)
			}
		}
	}

	base := scenarios.Default()
	base.Target.Name = c.target
	space, gaps, err := huntspace.Of(t.Context(), newRunning().Runner, base, huntspace.Options{})
	if err != nil {
		t.Fatal(err)
	}
	drawn := strings.Fields(space.Name())
	for name, want := range map[string]bool{"hiccup": true, "tally": true, "brownout": false, "vigil": false} {
		isReported := slices.ContainsFunc(gaps, func(gap capability.Gap) bool { return gap.Subject == name })
		if slices.Contains(drawn, name) != want || isReported == want {
			t.Errorf("%s: the hunt draws %v, and its gaps are %v", name, drawn, capability.Lines(gaps.Entries()))
		}
	}
	if !space.NoDisks || !slices.ContainsFunc(space.Gaps, func(entry history.Coverage) bool { return entry.Gap == noDisks }) {
		t.Errorf("the hunt's gaps are %v", space.Gaps)
	}
}

// prepend adds entries to a list until the test ends.
func prepend[T any](t *testing.T, list *[]T, entries ...T) {
	original := *list
	*list = append(entries, original...)
	t.Cleanup(func() { *list = original })
}

func renamedFault(model, name string) nemesis.Fault {
	f, err := nemesis.Find(model)
	must(err)
	f.Name = name
	return f
}

func renamedWorkload(model, name string) workloads.Workload {
	w, err := workloads.Find(model)
	must(err)
	w.Name = name
	return w
}
