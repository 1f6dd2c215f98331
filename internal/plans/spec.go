package plans

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// SpecOf is the cluster that a scenario asks for.
func SpecOf(s *scenarios.Scenario) cluster.Spec {
	spec := cluster.Spec{
		Nodes: s.Target.Nodes, Binary: s.Target.Binary, Release: s.Target.Etcd, Heartbeat: s.Target.Heartbeat, Election: s.Target.Election,
		SnapshotCount: s.Target.SnapshotCount, TLS: s.Target.TLS, UnsafeNoFsync: s.Target.UnsafeNoFsync,
		Assertions: s.Target.Assertions, Direct: s.Target.Direct, Net: s.Target.Net, FileSystem: s.Target.FileSystem,
	}
	spec.UpgradeFrom, spec.Upgrades = s.Target.UpgradeFrom, s.Target.Upgrades
	spec.From, spec.Reveal = s.Target.From, s.Target.Reveal
	if s.Load.Fill > 0 {
		spec.Fill = cluster.Fill{Bytes: int64(s.Load.Fill), Versions: max(1, s.Load.FillVersions)}
		for _, size := range s.Load.FillSizes {
			spec.Fill.Sizes = append(spec.Fill.Sizes, int64(size))
		}
		if len(spec.Fill.Sizes) == 0 {
			spec.Fill.Sizes = []int64{int64(scenarios.DefaultObjectSize)}
		}
	}
	spec.AuthToken, spec.NoQuota = s.Target.AuthToken, s.Load.Duration > time.Minute || s.Load.Duration == 0
	if spec.AuthToken == "" && fit.AnyWorkload(s.Load.Workloads, func(t traits.Workload) bool { return t.NeedsAuth }) {
		spec.AuthToken = "simple"
	}
	if s.Target.Fronted() {
		spec.Front = s.Target.Front
	}
	spec.Wish = wishOf(s)
	if s.Target.Vary {
		spec.Vary = s.Seed
	}
	for name, value := range s.Target.Args {
		spec.Args = append(spec.Args, "--"+name+"="+value)
	}
	slices.Sort(spec.Args)
	return spec
}

// wishOf returns what the steps that a scenario's program draws are about, or nil if it has no program.
func wishOf(s *scenarios.Scenario) *program.Wish {
	if len(s.Load.Program) == 0 {
		return nil
	}
	var wish program.Wish
	steps, _ := program.ParseAll(s.Load.Program, s.Target.Nodes) // Resolve reports an error
	for _, step := range steps {
		wish.About = append(wish.About, step.Wish.About...)
	}
	return &wish
}

// SetupOf returns a phrase for each setting of the servers that a scenario has chosen. Reports translate them, so their words must stay.
func SetupOf(t *scenarios.Target) (phrases []string) {
	add := func(set bool, phrase string) {
		if set {
			phrases = append(phrases, phrase)
		}
	}
	add(t.TLS, "TLS")
	add(t.AuthToken != "", "authentication with "+t.AuthToken+" tokens")
	add(t.UnsafeNoFsync, "fsync off")
	add(t.Assertions, "assertions on")
	add(t.Election > 0, "election timeout "+units.FormatDuration(t.Election))
	add(t.Heartbeat > 0, "heartbeat interval "+units.FormatDuration(t.Heartbeat))
	add(t.SnapshotCount > 0, fmt.Sprint("snapshot count ", t.SnapshotCount))
	add(t.Fronted(), "behind "+t.Front)
	for _, name := range slices.Sorted(maps.Keys(t.Args)) {
		phrases = append(phrases, "--"+name+"="+t.Args[name])
	}
	return phrases
}
