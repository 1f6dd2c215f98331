package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Space is what the scenarios of a hunt are made of. Each scenario uses only a few of its parts, because a feature that is always there
// can keep another one's bug from showing (Groce et al., "Swarm Testing").
type Space struct {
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
	// Untested says what the space lacks because of this machine, with the reasons.
	Untested []string
	// Cancels says that Whitewater's own client of etcd sends the load, so that requests can be cancelled.
	Cancels bool
	// Edges says that seeds can have the workload edges.
	Edges bool
	// Programs is AlsoPrograms or OnlyPrograms; "" = the hunt has none.
	Programs string
	// DefaultSettings says that the server keeps its own settings and limits, apart from those in Base.
	DefaultSettings bool
	// Corpus is the directory with the user's seeds, in which the hunt also keeps scenarios for later hunts; "" = there is none.
	Corpus string

	learned   *Learned         // nil = the store isn't Unknown
	simulated bool             // so waiting costs little
	version   string           // of the store; "" = no run has shown it yet
	described *profile.Profile // for that version; nil = it hasn't been asked for
}

// scenarioName is the name of every scenario of a hunt, and so of the directory with its runs.
const scenarioName = summary.HuntScenario

// Workloads returns those that a correct store passes, with every operation that is safe. Benchmarks are left out, and so is edges, which
// only runs alone, and list-append, which etcd can't have.
func Workloads() (all []workloads.Workload) {
	leftOut := []string{workloads.Mixed.Name, workloads.LockSet.Name, workloads.Edges.Name, workloads.ListAppend.Name}
	for _, w := range workloads.All {
		if w.Prefix == workloads.Puts.Prefix || slices.Contains(leftOut, w.Name) {
			continue
		}
		w.Params.Mix = maps.Clone(w.Params.Mix)
		if w.Name == workloads.LockEtcdSet.Name {
			delete(w.Params.Mix, "exists") // unsafe by design, like lock-set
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

// names lists what the space has. Hunts with the same names are equally likely to find a bug. Stored hunts are continued by them, so a
// fault that those may lack only counts if the user has asked for a few faults.
func (sp *Space) names() string {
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

// Scenario returns the nth of a series of scenarios that doesn't depend on how their runs end. It has a seed, and all of its faults at fixed
// times, so the file alone is the run.
func (sp *Space) Scenario(hunt uint64, n int) *scenarios.Scenario {
	d := diceOf(hunt, n)
	if d.chance(.6) {
		if s := sp.grow(d, oneOf(d, builtInSeeds()...)); s != nil {
			return sp.finish(s)
		}
	}
	return sp.finish(sp.ordinary(d))
}

// blank returns a draft with a seed, and without faults.
func (sp *Space) blank(d dice) *draft {
	s := &draft{Scenario: *sp.Base}
	s.Seed, s.Faults = d.seed(), scenarios.Default().Faults
	return s
}

// ordinary draws a scenario from nothing.
func (sp *Space) ordinary(d dice) *draft {
	s := sp.blank(d)
	s.Target.Nodes = oneOf(d, 1, 3, 3, 3, 3, 3, 3, 5)
	sp.drawSettings(d, s)
	sp.drawLoad(d, s)
	sp.drawRequests(d, s, sp.Workloads)
	sp.drawFaults(d, s)
	sp.drawChecks(d, s)
	return s
}

// electionOf returns the election timeout of a draft's members, or a guess.
func (sp *Space) electionOf(s *draft) time.Duration {
	return cmp.Or(s.Target.Election, sp.election(), time.Second)
}

// shortestTempo is the least unit of a scenario's times. Members take some time to start and to connect, however quick their elections are.
const shortestTempo = 300 * time.Millisecond

// tempo returns the unit of a draft's times. In real time, waiting is most of what a run costs, so quick elections make it shorter.
func (sp *Space) tempo(s *draft) time.Duration {
	if sp.simulated {
		return history.Tempo(sp.electionOf(s))
	}
	return max(sp.electionOf(s), shortestTempo)
}

// drawChecks has some scenarios check power cuts, or look for data races. Power cuts cost more with a store whose files can't be read.
func (sp *Space) drawChecks(d dice, s *draft) {
	s.Checker.PowerCuts = s.Checker.PowerCuts || !s.Timing.Races && d.chance(.15) && (!sp.Unknown || d.chance(.5))
	s.Timing.Races = s.Timing.Races || d.chance(.35)
}

// drawLoad draws how much the clients do. Most loads only keep the members busy during a few faults, because processor time goes with the
// number of operations. A few are large enough for the limits that a store doesn't let anyone lower.
func (sp *Space) drawLoad(d dice, s *draft) {
	l := &s.Load
	l.Duration = d.span(4*time.Second, 7*time.Second)
	operations := d.scale(120, 700)
	if d.chance(.02) {
		l.Duration, operations = d.span(12*time.Second, 20*time.Second), d.scale(3000, 7000)
	}
	// Slow elections need a longer load. It grows a little less than they do, because idle members cost CPU time, too.
	l.Duration = time.Duration(float64(l.Duration) * (.3 + .7*sp.tempo(s).Seconds())).Round(10 * time.Millisecond)
	l.Rate = units.Rate(max(leastRate, math.Round(operations/l.Duration.Seconds())))
	if d.chance(.3) { // there are bursts, and times without requests
		for rate := l.Rate; len(l.Stages) < 6; {
			steady := scenarios.Stage{For: d.span(l.Duration/8, l.Duration/3), Rate: rate}
			rate = units.Rate(math.Round(float64(l.Rate) * oneOf(d, 0, .3, 1, 3)))
			l.Stages = append(slices.Clip(l.Stages), steady, scenarios.Stage{Rate: rate})
		}
	}
	s.limitWork(mostWork)
	l.Timeout = oneOf(d, 100*time.Millisecond, time.Second, time.Second, 2*time.Second, 2*time.Second)
	l.Timeout = max(100*time.Millisecond, time.Duration(float64(l.Timeout)*min(1, sp.tempo(s).Seconds())))
	l.Keys.Live, l.Keys.ValSize = oneOf(d, 0, 0, 0, 3, 8, 40), oneOf[units.Size](d, 0, 0, 0, 0, 300, 2<<10)
	l.TTL = oneOf(d, 0, 2*time.Second, 2*time.Second)
	// The default is so short that locks then make most of the requests.
	l.Hold = oneOf(d, 0, 200*time.Millisecond, 200*time.Millisecond, 700*time.Millisecond, 700*time.Millisecond)
	l.TxnOps, l.GiveUp = oneOf(d, 0, 0, 16), oneOf(d, 0, 0, 0, 0, 0, .05)
}

// leastRate gives even the short faults of a long load some operations to meet.
const leastRate = 20

// drawRequests draws a few of some workloads, and their operations. The mix may change during the load, down to a single operation.
func (sp *Space) drawRequests(d dice, s *draft, from []workloads.Workload) {
	l := &s.Load
	s.send(d, some(d, from, oneOf(d, 1, 1, 2, 2, 3))...)
	if d.chance(.5) {
		return
	}
	names := slices.Sorted(maps.Keys(l.Mix))
	for at := d.span(l.Duration/5, l.Duration/2); at > 0 && at < l.Duration; at += 10*time.Millisecond + d.span(l.Duration/5, l.Duration/2) {
		change := scenarios.MixChange{T: at, Mix: map[string]int{}}
		for _, name := range some(d, names, oneOf(d, 1, 1+d.IntN(len(names)), len(names))) {
			change.Mix[name] = l.Mix[name] * oneOf(d, 1, 1, 4)
		}
		l.Mixes = append(l.Mixes, change)
	}
}

// send gives a draft some operations of each workload, with weights near their usual ones. Those that are usually off are like any other.
func (s *draft) send(d dice, of ...workloads.Workload) {
	const usual = 10
	l := &s.Load
	l.Workloads, l.Mix, l.Mixes, l.Requests = nil, map[string]int{}, nil, nil
	for _, w := range of {
		l.Workloads = append(l.Workloads, w.Name)
		names := slices.Sorted(maps.Keys(w.Params.Mix))
		for _, name := range some(d, names, len(names)-d.IntN((len(names)+1)/2)) {
			l.Mix[name] = cmp.Or(w.Params.Mix[name], usual) * oneOf(d, 1, 1, 1, 4)
		}
	}
	ofMember := oneOf(d, 1, 2, 2, 4)
	if slices.ContainsFunc(of, isClosed) { // each of its clients adds to the load
		ofMember = min(ofMember, 2)
	}
	l.Clients = units.Count{N: len(of) * max(4, s.Target.Nodes*ofMember)}
	s.Target.AuthToken = ""
	if slices.Contains(l.Workloads, workloads.Auth.Name) {
		s.Target.AuthToken = oneOf(d, "", "", "jwt")
	}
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

// dice draws the parts of a scenario.
type dice struct{ *rand.Rand }

// diceOf returns those of a hunt's nth scenario.
func diceOf(hunt uint64, n int) dice { return dice{seed.Seed(hunt).Stream("hunt", n)} }

func (d dice) chance(p float64) bool { return d.Float64() < p }

func (d dice) seed() uint64 { return 1 + d.Uint64N(999_999_999) }

// scale draws a number so that every order of magnitude is equally likely.
func (d dice) scale(low, high float64) float64 { return low * math.Pow(high/low, d.Float64()) }

// span draws a time in hundredths of a second.
func (d dice) span(low, high time.Duration) time.Duration {
	return (low + time.Duration(d.Int64N(int64(high-low)+1))).Truncate(10 * time.Millisecond)
}

func oneOf[T any](d dice, from ...T) T { return from[d.IntN(len(from))] }

// some draws n different items, or all if there are fewer.
func some[T any](d dice, from []T, n int) (picked []T) {
	for _, i := range d.Perm(len(from))[:min(n, len(from))] {
		picked = append(picked, from[i])
	}
	return picked
}
