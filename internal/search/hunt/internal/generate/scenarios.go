package generate

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// randomScenarios draws scenarios from nothing. They have a load of 4 to 7 s, one to three workloads with some of their operations, and up
// to four kinds of faults.
type randomScenarios struct{ stateless }

func newRandomScenarios(s *Search) Generator { return randomScenarios{stateless{s}} }

var randomFeature = schedule.Feature{Name: "an ordinary scenario", Worth: 16, Runs: 7}

func (g randomScenarios) Propose(rng Random) (all []Candidate) {
	const candidates = 8
	for range candidates {
		all = append(all, g.candidate(g.space.randomDraft(rng), randomFeature))
	}
	return all
}

// randomDraft draws a scenario from nothing.
func (sp *Space) randomDraft(rng Random) *draft {
	s := sp.blank(rng)
	s.Target.Nodes = oneOf(rng, 1, 3, 3, 3, 3, 3, 3, 5)
	sp.drawSettings(rng, s)
	sp.drawLoad(rng, s)
	sp.drawRequests(rng, s, sp.Workloads)
	sp.drawFaults(rng, s)
	sp.drawChecks(rng, s)
	return s
}

// drawChecks has some scenarios check power cuts, or look for data races. Power cuts cost more with a store whose files can't be read.
func (sp *Space) drawChecks(rng Random, s *draft) {
	s.Checker.PowerCuts = s.Checker.PowerCuts || !s.Timing.Races && rng.chance(.15) && (!sp.Unknown || rng.chance(.5))
	s.Timing.Races = s.Timing.Races || rng.chance(.35)
}

// drawLoad draws how much the clients do. Most loads only keep the members busy during a few faults, because processor time goes with the
// number of operations. A few are large enough for the limits that a store doesn't let anyone lower.
func (sp *Space) drawLoad(rng Random, s *draft) {
	l := &s.Load
	l.Duration = rng.span(4*time.Second, 7*time.Second)
	operations := rng.scale(120, 700)
	if rng.chance(.02) {
		l.Duration, operations = rng.span(12*time.Second, 20*time.Second), rng.scale(3000, 7000)
	}
	// Slow elections need a longer load. It grows a little less than they do, because idle members cost CPU time, too.
	l.Duration = time.Duration(float64(l.Duration) * (.3 + .7*sp.tempo(s).Seconds())).Round(10 * time.Millisecond)
	l.Rate = units.Rate(max(minRate, math.Round(operations/l.Duration.Seconds())))
	if rng.chance(.3) { // there are bursts, and times without requests
		for rate := l.Rate; len(l.Stages) < 6; {
			steady := scenarios.Stage{For: rng.span(l.Duration/8, l.Duration/3), Rate: rate}
			rate = units.Rate(math.Round(float64(l.Rate) * oneOf(rng, 0, .3, 1, 3)))
			l.Stages = append(slices.Clip(l.Stages), steady, scenarios.Stage{Rate: rate})
		}
	}
	s.limitWork(maxWork)
	l.Timeout = oneOf(rng, 100*time.Millisecond, time.Second, time.Second, 2*time.Second, 2*time.Second)
	l.Timeout = max(100*time.Millisecond, time.Duration(float64(l.Timeout)*min(1, sp.tempo(s).Seconds())))
	l.Keys.Live, l.Keys.ValSize = oneOf(rng, 0, 0, 0, 3, 8, 40), oneOf[units.Size](rng, 0, 0, 0, 0, 300, 2<<10)
	l.TTL = oneOf(rng, 0, 2*time.Second, 2*time.Second)
	// The default is so short that locks then make most of the requests.
	l.Hold = oneOf(rng, 0, 200*time.Millisecond, 200*time.Millisecond, 700*time.Millisecond, 700*time.Millisecond)
	l.TxnOps, l.GiveUp = oneOf(rng, 0, 0, 16), oneOf(rng, 0, 0, 0, 0, 0, .05)
}

// minRate gives even the short faults of a long load some operations to meet.
const minRate = 20

// drawRequests draws a few of some workloads, and their operations. The mix may change during the load, down to a single operation.
func (sp *Space) drawRequests(rng Random, s *draft, from []workloads.Workload) {
	l := &s.Load
	s.send(rng, some(rng, from, oneOf(rng, 1, 1, 2, 2, 3))...)
	if len(l.Mix) == 0 || rng.chance(.5) {
		return
	}
	names := slices.Sorted(maps.Keys(l.Mix))
	for at := rng.span(l.Duration/5, l.Duration/2); at > 0 && at < l.Duration; at += 10*time.Millisecond + rng.span(l.Duration/5, l.Duration/2) {
		change := scenarios.MixChange{T: at, Mix: map[string]int{}}
		for _, name := range some(rng, names, oneOf(rng, 1, 1+rng.IntN(len(names)), len(names))) {
			change.Mix[name] = l.Mix[name] * oneOf(rng, 1, 1, 4)
		}
		l.Mixes = append(l.Mixes, change)
	}
}

// send gives a draft some operations of each workload, with weights near their usual ones. Those that are usually off are like any other.
func (s *draft) send(rng Random, of ...workloads.Workload) {
	const usual = 10
	l := &s.Load
	l.Workloads, l.Mix, l.Mixes, l.Requests = nil, map[string]int{}, nil, nil
	l.OwnRates, l.OwnClients = nil, nil
	for _, w := range of {
		l.Workloads = append(l.Workloads, w.Name)
		if len(w.Params.Mix) == 0 {
			continue
		}
		names := slices.Sorted(maps.Keys(w.Params.Mix))
		for _, name := range some(rng, names, len(names)-rng.IntN((len(names)+1)/2)) {
			l.Mix[name] = cmp.Or(w.Params.Mix[name], usual) * oneOf(rng, 1, 1, 1, 4)
		}
	}
	ofMember := oneOf(rng, 1, 2, 2, 4)
	if slices.ContainsFunc(of, isClosed) { // each of its clients adds to the load
		ofMember = min(ofMember, 2)
	}
	l.Clients = units.Count{N: len(of) * max(4, s.Target.Nodes*ofMember)}
	s.Target.AuthToken = ""
	if slices.ContainsFunc(of, func(w workloads.Workload) bool { return w.Traits.NeedsAuth }) {
		s.Target.AuthToken = oneOf(rng, "", "", "jwt")
	}
}
