package generate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Space is what the scenarios of a hunt are made of. Each scenario uses only a few of its parts, because a feature that is always there
// can keep another one's bug from showing (Groce et al., "Swarm Testing").
type Space struct {
	// BlackBox says that runs can't look inside the server, so they can't search for data races or leaks, or change its variables.
	BlackBox bool

	// Base has what all scenarios share: the store, its client, the settings and the file system that the user has given, and the checks.
	Base *scenarios.Scenario
	// Workloads have only the operations that may be sent, as their default mix. There is at least one.
	Workloads []workloads.Workload
	Faults    []nemesis.Fault
	Nodes     int // 0 = drawn
	// Profile is that of the store's driver; nil = the store says nothing about itself.
	Profile func(version string) profile.Profile
	// Unknown says that the hunt must learn how long the store's elections take, what its members log, and which files they write.
	Unknown bool
	// Election is the election timeout of such a store; 0 = it is in the profile, or is measured.
	Election time.Duration
	// PowerCuts says that file operations can be recorded, to check what a power cut at any moment would have left.
	PowerCuts bool
	// NoDisks says that members can't have their own disks, so no fault can wait for a file operation.
	NoDisks bool
	// Gaps says what the space lacks because of the store or this machine, as entries of a coverage record.
	Gaps []history.Coverage
	// Requested has what the user has named: faults, checks, and "workload NAME". A result spells out the gaps with these subjects.
	Requested []string
	// Cancels says that Whitewater's own client of etcd sends the load, so that requests can be cancelled.
	Cancels bool
	// Edges says that seeds can have the workload edges.
	Edges bool
	// Programs is AlsoPrograms or OnlyPrograms; "" = the hunt has none.
	Programs string
	// DefaultSettings says that the server keeps its own settings and limits, apart from those in Base.
	DefaultSettings bool
	// UpgradeFrom is the build from which some scenarios upgrade the members; "" = none do. Rollbacks says that they may also go back to it.
	UpgradeFrom string
	Rollbacks   bool
	// Corpus is the directory with the user's seeds, in which the hunt also keeps scenarios for later hunts; "" = there is none.
	Corpus string

	learned   *Learned         // nil = the store isn't Unknown
	simulated bool             // so waiting costs little
	version   string           // of the store; "" = no run has shown it yet
	described *profile.Profile // for that version; nil = it hasn't been asked for
}

// Workloads returns those that a correct store passes, with every operation that is safe. It leaves out benchmarks, combinations,
// and those that only run alone, or that etcd can't have.
func Workloads() (all []workloads.Workload) {
	for _, w := range workloads.All {
		t := &w.Traits
		leftOut := t.Unsafe || t.Benchmark || t.Combined || t.DrawsCalls || t.NativeAppend
		if leftOut {
			continue
		}
		w.Params.Mix = maps.Clone(w.Params.Mix)
		for _, operation := range t.UnsafeOperations {
			delete(w.Params.Mix, operation)
		}
		all = append(all, w)
	}
	return all
}

// Faults returns those that a correct store survives, and that need no program but the server.
func Faults() []nemesis.Fault {
	return slices.DeleteFunc(slices.Clone(nemesis.All), func(f nemesis.Fault) bool { return f.Hunts.Never || needsProgram(f) })
}

// FaultsWithOtherPrograms returns the faults that need another release of the store, or its tool for snapshots. A simulation builds those
// when it first needs them.
func FaultsWithOtherPrograms() []nemesis.Fault {
	return slices.DeleteFunc(slices.Clone(nemesis.All), func(f nemesis.Fault) bool { return !needsProgram(f) })
}

func needsProgram(f nemesis.Fault) bool { return f.Needs(nemesis.Releases, nemesis.Snapshots) }

// onlyOtherPrograms reports whether the space has such faults, and no others.
func (sp *Space) onlyOtherPrograms() bool {
	return len(sp.Faults) > 0 && !slices.ContainsFunc(sp.Faults, func(f nemesis.Fault) bool { return !needsProgram(f) })
}

// has reports whether the space has a fault.
func (sp *Space) has(fault string) bool {
	return slices.ContainsFunc(sp.Faults, func(f nemesis.Fault) bool { return f.Name == fault })
}

// UsesDisks reports whether the file system makes a difference to any scenario of the space.
func (sp *Space) UsesDisks() bool {
	return sp.PowerCuts || slices.ContainsFunc(sp.Faults, func(f nemesis.Fault) bool { return f.Needs(nemesis.Disks) })
}

// profile returns what the store says about itself.
func (sp *Space) profile() *profile.Profile {
	switch {
	case sp.described != nil:
	case sp.Profile != nil:
		sp.described = new(sp.Profile(sp.version))
	case sp.Unknown:
		sp.described = &profile.Profile{Presets: []profile.Preset{profile.Varied}}
	default:
		sp.described = &profile.Profile{}
	}
	return sp.described
}

// Name lists what the space has. Hunts with the same names are equally likely to find a bug. Stored hunts are continued by them, so a
// fault that those may lack only counts if the user has asked for a few faults.
func (sp *Space) Name() string {
	const few = 10
	names := fmt.Sprint(sp.Nodes, sp.Base.Checks)
	for _, w := range sp.Workloads {
		names += " " + w.Name
	}
	for _, f := range sp.Faults {
		switch {
		case needsProgram(f) && !sp.onlyOtherPrograms():
		case f.Hunts.Recent && (len(sp.Faults) > few || !slices.Contains(sp.Base.Faults.Random, f.Name)):
		default:
			names += " " + f.Name
		}
	}
	if fs := sp.Base.Target.FileSystem; fs != "" {
		names += " on " + fs
	}
	if sp.DefaultSettings {
		names += " with default settings"
	}
	if limit := sp.Base.Load.MaxRate; limit > 0 {
		names += " at " + limit.String()
	}
	return names
}

// blank returns a draft with a seed, and without faults.
func (sp *Space) blank(rng Random) *draft {
	s := &draft{Scenario: *sp.Base}
	s.Seed, s.Faults = rng.seed(), scenarios.Default().Faults
	return s
}

// electionOf returns the election timeout of a draft's members, or a guess.
func (sp *Space) electionOf(s *draft) time.Duration {
	return cmp.Or(s.Target.Election, sp.election(), time.Second)
}

// minTempo is the least unit of a scenario's times. Members take some time to start and to connect, however quick their elections are.
const minTempo = 300 * time.Millisecond

// tempo returns the unit of a draft's times. In real time, waiting is most of what a run costs, so quick elections make it shorter.
func (sp *Space) tempo(s *draft) time.Duration {
	if sp.simulated {
		return history.Tempo(sp.electionOf(s))
	}
	return max(sp.electionOf(s), minTempo)
}

// runs reports whether a load has a workload that fits.
func (sp *Space) runs(l scenarios.Load, fits func(workloads.Workload) bool) bool {
	return slices.ContainsFunc(sp.Workloads, func(w workloads.Workload) bool { return fits(w) && slices.Contains(l.Workloads, w.Name) })
}

func hasWatches(w workloads.Workload) bool { return w.Watches != nil }

// isClosed reports whether the clients of a workload wait for locks or leases, and so don't follow the rate of the load.
func isClosed(w workloads.Workload) bool { return w.Closed }

// valid reports whether a scenario can be run.
func valid(s *scenarios.Scenario) bool {
	_, err := harness.Resolve(s, "")
	return err == nil && s.Validate(harness.Names()) == nil
}
