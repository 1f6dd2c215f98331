package hunt

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Space is what the scenarios of a hunt are made of. Each scenario uses only a few of its parts, because a feature that is always there
// can keep another one's bug from showing (Groce et al., "Swarm Testing").
type Space struct {
	// Base has what all scenarios share: the store, its client, and the checks.
	Base *scenarios.Scenario
	// Workloads have only the operations that may be sent, as their default mix. There is at least one.
	Workloads []workloads.Workload
	Faults    []nemesis.Fault
	Nodes     int // 0 = drawn
	// Etcd says that the store has etcd's settings and logs, and shows its Raft messages.
	Etcd bool
	// Unknown says that the hunt must learn how long the store's elections take, what its members log, and which files they write.
	Unknown bool
	// Election is the election timeout of such a store; 0 = it is measured.
	Election time.Duration
	// PowerCuts says that file operations can be recorded, to check what a power cut at any moment would have left.
	PowerCuts bool

	learned   *Learned // nil = the store isn't Unknown
	simulated bool     // so waiting costs little
	version   string   // of the store; "" = no run has shown it yet
}

// scenarioName is the name of every scenario of a hunt, and so of the folder with its runs.
const scenarioName = summary.HuntScenario

// Workloads returns those that a correct store passes, with every operation that is safe. Benchmarks are left out.
func Workloads() (all []workloads.Workload) {
	for _, w := range workloads.All {
		if w.Prefix == workloads.Puts.Prefix || w.Name == workloads.Mixed.Name || w.Name == workloads.LockSet.Name {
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
	return slices.DeleteFunc(slices.Clone(nemesis.All), func(f nemesis.Fault) bool {
		return f.Name == "damage" || needsProgram(f)
	})
}

// names lists what the space has. Hunts with the same names are equally likely to find a bug.
func (sp *Space) names() string {
	names := fmt.Sprint(sp.Nodes, sp.Base.Checks)
	for _, w := range sp.Workloads {
		names += " " + w.Name
	}
	for _, f := range sp.Faults {
		if !needsProgram(f) || sp.onlyOtherPrograms() { // beside others, they are too rare to count, and stored hunts lack them
			names += " " + f.Name
		}
	}
	return names
}

// Scenario returns the nth scenario of a hunt. It has a seed, and all of its faults at fixed times, so the file alone is the run.
func (sp *Space) Scenario(hunt uint64, n int) *scenarios.Scenario {
	s, _ := sp.draw(diceOf(hunt, n), anyLife)
	return s
}

// draw returns a scenario, and its life. That is the wanted one, if possible.
func (sp *Space) draw(d dice, wanted int) (s *scenarios.Scenario, life int) {
	s = sp.blank(d)
	s.Target.Nodes = cmp.Or(sp.Nodes, oneOf(d, 1, 3, 3, 3, 3, 3, 3, 5))
	election := cmp.Or(sp.election(), time.Second)
	if sp.Unknown {
		s.Target.Election, s.Target.Vary = sp.election(), d.chance(.8)
	}
	if sp.Etcd {
		election = oneOf(d, 300*time.Millisecond, 500*time.Millisecond, 500*time.Millisecond, time.Second)
		s.Target.Heartbeat, s.Target.Election = election/10, election
		s.Target.SnapshotCount = oneOf(d, 5, 20, 100, 10_000)
		s.Target.Vary, s.Target.Assertions = d.chance(.8), d.chance(.1)
	}
	s.Load = sp.load(d, s.Target.Nodes, election)
	if slices.Contains(s.Load.Workloads, workloads.Auth.Name) && s.Target.AuthToken == "" {
		s.Target.AuthToken = oneOf(d, "", "", "jwt")
	}
	s.Faults.At = sp.faults(d, s.Target.Nodes, election, s.Load.Duration)
	if sp.Etcd {
		sp.connect(d, s)
	}
	sp.lowerLimits(d, s)
	life = sp.live(d, s, election, wanted)
	if s.Target.Fronted() && sp.watches(s.Load) { // the gRPC proxy has its own code for watches, whose bugs would take the members' time
		s.Target.Front = gateway
	}
	s.Faults.Overtime = overtime * history.Tempo(election)
	s.Checker.PowerCuts = (s.Checker.PowerCuts || d.chance(sp.powerCutShare()) && !s.Timing.Races) && sp.canCutPower(s)
	s.Timing.Races = s.Timing.Races || sp.simulated && d.chance(raceShare)
	if !s.Checker.PowerCuts && s.Checker.Timeout == scenarios.Default().Checker.Timeout {
		s.Checker.Timeout = checkTimeout
	}
	return s, life
}

// checkTimeout ends a hopeless search for an order, which would otherwise cost as much as twenty runs. Only power cuts need more time.
const checkTimeout = 12 * time.Second

// raceShare is the share of simulated scenarios that look for data races.
const raceShare = .35

// canCutPower reports whether a scenario can have the check of power cuts, and is small enough for it.
func (sp *Space) canCutPower(s *scenarios.Scenario) bool {
	return sp.PowerCuts && sp.powerCutShare() > 0 && work(s.Load, s.Target.Nodes) <= mostWorkWithPowerCuts && s.Load.Keys.ValSize < largeValue &&
		!s.Target.TLS && !harness.ExactSchedule(s).Needs(nemesis.Disks, nemesis.Files, nemesis.Upkeep, nemesis.Releases)
}

// connect gives some scenarios TLS, or one of etcd's proxies between clients and members. Faults can't read encrypted messages.
func (sp *Space) connect(d dice, s *scenarios.Scenario) {
	readsMessages := slices.ContainsFunc(harness.ExactSchedule(s), func(step nemesis.Step) bool {
		return nemesis.Schedule{step}.Needs(nemesis.Messages) || step.On != "" && !strings.Contains(step.On, ":")
	})
	if s.Target.TLS = d.chance(.06) && !readsMessages; d.chance(.04) {
		s.Target.Front = oneOf(d, gateway, "grpc-proxy", "grpc-proxy")
	}
}

const gateway = "gateway"

// watches reports whether a load opens watches.
func (sp *Space) watches(l scenarios.Load) bool {
	return sp.runs(l, func(w workloads.Workload) bool { return w.Watches != nil })
}

// runs reports whether a load has a workload that fits.
func (sp *Space) runs(l scenarios.Load, fits func(workloads.Workload) bool) bool {
	return slices.ContainsFunc(sp.Workloads, func(w workloads.Workload) bool { return fits(w) && slices.Contains(l.Workloads, w.Name) })
}

// powerCutShare returns how many of the small runs check power cuts. With a store whose files can't be read, each cut takes a start of the
// cluster, and the check may never come to a verdict.
func (sp *Space) powerCutShare() float64 {
	switch {
	case sp.learned == nil:
		return .15
	case sp.learned.PowerCuts.futile():
		return 0
	}
	return .08
}

// blank returns a scenario with a seed, and without faults.
func (sp *Space) blank(d dice) *scenarios.Scenario {
	s := *sp.Base
	s.Name, s.Seed, s.Faults = scenarioName, 1+d.Uint64N(999_999_999), scenarios.Default().Faults
	// The size of values that the hunt draws for its loads doesn't limit the last write, but the user's does.
	s.Faults.LastWrite = cmp.Or(sp.Base.Faults.LastWrite, sp.Base.Load.Keys.ValSize, scenarios.DefaultLastWrite)
	return &s
}

// overtime is how long a run may go on for its faults, in multiples of history.Tempo. It allows for a patient stop, which can take a minute.
const overtime = 90

// load draws what the clients do. Most loads are small, because processor time goes with the number of operations. A few are large enough
// for the limits that a store doesn't let anyone lower.
func (sp *Space) load(d dice, nodes int, election time.Duration) scenarios.Load {
	l := sp.Base.Load
	l.Duration, l.Warmup = d.span(5*time.Second, 11*time.Second), 0
	operations := d.scale(300, 2000)
	if d.chance(.03) {
		l.Duration, operations = d.span(12*time.Second, 20*time.Second), d.scale(3000, 7000)
	}
	// Slow elections need a longer load. It grows a little less than they do, because idle members cost CPU time, too.
	l.Duration = time.Duration(float64(l.Duration) * (.3 + .7*history.Tempo(election).Seconds())).Round(10 * time.Millisecond)
	l.Rate = units.Rate(max(leastRate, math.Round(operations/l.Duration.Seconds())))
	if d.chance(.3) {
		l.Stages = stages(d, l.Rate, l.Duration)
	}
	if part := units.Rate(mostWork / work(l, nodes)); part < 1 {
		l.Rate = units.Rate(math.Floor(float64(l.Rate * part)))
		for i := range l.Stages {
			l.Stages[i].Rate = units.Rate(math.Floor(float64(l.Stages[i].Rate * part)))
		}
	}
	chosen := some(d, sp.Workloads, oneOf(d, 1, 1, 2, 2, 3))
	l.Workloads = nil
	for _, w := range chosen {
		l.Workloads = append(l.Workloads, w.Name)
	}
	l.Mix = mix(d, chosen)
	if d.chance(.5) {
		l.Mixes = changes(d, l.Mix, l.Duration)
	}
	l.Clients = units.Count{N: len(chosen) * max(4, nodes*oneOf(d, 1, 2, 2, 4))}
	l.Timeout = oneOf(d, 100*time.Millisecond, time.Second, time.Second, 2*time.Second, 2*time.Second)
	l.Keys.Live, l.Keys.ValSize = oneOf(d, 0, 0, 0, 3, 8, 40), oneOf[units.Size](d, 0, 0, 0, 0, 300, 2<<10)
	l.TTL, l.Hold = oneOf(d, 0, 2*time.Second, 2*time.Second), oneOf(d, 0, 200*time.Millisecond, 700*time.Millisecond)
	l.TxnOps = oneOf(d, 0, 0, 16)
	return l
}

// leastRate gives even the short faults of a long load some operations to meet.
const leastRate = 20

// These limits of work keep every finding quick to replay, even one that is too rare to be shrunk.
const (
	mostWork              = 18_000
	mostWorkWithPowerCuts = 4_000
)

// work is how many operations the members of a cluster carry out together, if all are writes.
func work(l scenarios.Load, nodes int) float64 {
	return harness.MeanRate(l) * l.Duration.Seconds() * float64(nodes)
}

// stages draws bursts, and times without requests.
func stages(d dice, usual units.Rate, length time.Duration) (all []scenarios.Stage) {
	rate := usual
	for range 3 {
		all = append(all, scenarios.Stage{For: d.span(length/8, length/3), Rate: rate})
		rate = units.Rate(math.Round(float64(usual) * oneOf(d, 0, .3, 1, 3)))
		all = append(all, scenarios.Stage{Rate: rate})
	}
	return all
}

// mix draws some operations of each workload, with weights near their usual ones. Those that are usually off are like any other.
func mix(d dice, of []workloads.Workload) map[string]int {
	const usual = 10
	weights := map[string]int{}
	for _, w := range of {
		names := slices.Sorted(maps.Keys(w.Params.Mix))
		for _, name := range some(d, names, len(names)-d.IntN((len(names)+1)/2)) {
			weights[name] = cmp.Or(w.Params.Mix[name], usual) * oneOf(d, 1, 1, 1, 4)
		}
	}
	return weights
}

// changes draws later mixes from the operations of the first one, down to a single operation.
func changes(d dice, first map[string]int, length time.Duration) (all []scenarios.MixChange) {
	names := slices.Sorted(maps.Keys(first))
	for at := d.span(length/5, length/2); at < length; at += d.span(length/5, length/2) {
		change := scenarios.MixChange{T: at, Mix: map[string]int{}}
		for _, name := range some(d, names, oneOf(d, 1, 1+d.IntN(len(names)), len(names))) {
			change.Mix[name] = first[name] * oneOf(d, 1, 1, 4)
		}
		all = append(all, change)
	}
	return all
}

// dice draws the parts of a scenario.
type dice struct{ *rand.Rand }

// diceOf returns those of a hunt's nth scenario.
func diceOf(hunt uint64, n int) dice { return dice{seed.Seed(hunt).Stream("hunt", n)} }

func (d dice) chance(p float64) bool { return d.Float64() < p }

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

// past returns the space without the operations that show findings all by themselves. Their violations would hide those of other bugs.
func (sp *Space) past(findings []*Finding) *Space {
	var known []string
	for _, f := range findings {
		if f.Shrunk && len(f.Needs) == 1 {
			known = append(known, f.Needs[0])
		}
	}
	rest := *sp
	rest.Workloads = slices.Clone(sp.Workloads)
	for i := range rest.Workloads {
		mix := &rest.Workloads[i].Params.Mix
		left := maps.Clone(*mix)
		if maps.DeleteFunc(left, func(operation string, usual int) bool { return usual == 0 && slices.Contains(known, operation) }); len(left) > 0 {
			*mix = left
		}
	}
	return &rest
}
