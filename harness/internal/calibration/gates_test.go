package calibration

import (
	"context"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// This file tests that gates decide. A store that is twice as bad as a limit must fail, and one that is twice as good must pass.

// scoreboard counts the right results of each kind of gate. An undecided one isn't right.
type scoreboard map[string]struct{ right, total int }

func (s scoreboard) add(gate string, right bool) {
	score := s[gate]
	score.total++
	if right {
		score.right++
	}
	s[gate] = score
}

// check requires a share of right results from each gate. Samples of fewer than 200 cases get an allowance for chance.
func (s scoreboard) check(t *testing.T, share float64) {
	for _, gate := range slices.Sorted(maps.Keys(s)) {
		score := s[gate]
		needed := share * float64(score.total)
		if score.total < 200 {
			needed = math.Floor(needed - 2*math.Sqrt((1-share)*needed))
		}
		t.Logf("%3d of %d  %s", score.right, score.total, gate)
		if float64(score.right) < needed {
			t.Errorf("%s: only %d of %d results are right", gate, score.right, score.total)
		}
	}
}

// machine is where a model store runs.
type machine struct {
	name     string
	slowdown float64 // the most by which it multiplies latencies
	measured summary.Fidelity
}

var (
	idle      = machine{"idle", 1, summary.Fidelity{Cores: 4, AllCPU: 1.5}}
	busy      = machine{"busy", 1.3, beside(delay.Interval{Own: seconds(1.5), Others: seconds(.6), Waited: seconds(.28), Wakeups: 10_000})}
	saturated = machine{"saturated", 1.3, beside(delay.Interval{Own: seconds(.5), Others: seconds(3.5), Waited: time.Second, Wakeups: 10_000})}
)

// beside returns what a run on four cores measures if each second of its first minute is like this one.
func beside(second delay.Interval) summary.Fidelity {
	record := &delay.Record{Cores: 4}
	second.MemberWaited = second.Waited
	for second.From = 0; second.From < time.Minute; second.From += time.Second {
		second.To = second.From + time.Second
		record.Add(second)
	}
	return summary.Fidelity{Cores: 4, OtherCPU: second.Others.Seconds(), Delays: record}
}

// driftingStore has log-normal latencies, around a level that changes every second and is correlated with the one before.
type driftingStore struct {
	median        time.Duration
	spread, drift float64 // standard deviations of the logarithms of a latency and of the level
	refusals      float64
	outage        span // it loses requests
	brownout      span // it is four times as slow
	machine       machine

	now    func() time.Duration
	mu     sync.Mutex
	rng    *rand.Rand
	second time.Duration
	level  float64
	delay  float64 // the machine's factor in this second

	added    time.Duration // by the machine, to all requests
	requests int64
}

func drawStore(number int, on machine) *driftingStore {
	rng := rand.New(rand.NewPCG(uint64(number), 5))
	return &driftingStore{
		rng: rng, machine: on, second: -1,
		median: seconds(between(rng, .001, .05)), spread: oneOf(rng, .2, .5, .8), drift: oneOf(rng, 0, .1, .2),
	}
}

func (s *driftingStore) start(_ int, now func() time.Duration) cluster.Client {
	s.now = now
	return s
}

func (s *driftingStore) Do(ctx context.Context, _ history.Request) history.Result {
	took, refused := s.draw(s.now())
	if refused {
		return history.Result{Outcome: history.Fail, Error: "too many requests"}
	}
	select {
	case <-time.After(took):
		return history.Result{Outcome: history.OK}
	case <-ctx.Done():
		return history.Result{Error: "deadline exceeded"}
	}
}

func (s *driftingStore) draw(now time.Duration) (took time.Duration, refused bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if second := now / time.Second; second != s.second {
		s.second, s.delay = second, between(s.rng, 1, s.machine.slowdown)
		s.level = s.level/2 + math.Sqrt(.75)*s.drift*s.rng.NormFloat64()
	}
	took = time.Duration(float64(s.median) * s.delay * math.Exp(s.level+s.spread*s.rng.NormFloat64()))
	s.added += time.Duration(float64(took) * (1 - 1/s.delay))
	s.requests++
	switch {
	case now >= s.outage.from && now < s.outage.to:
		took = time.Hour
	case now >= s.brownout.from && now < s.brownout.to:
		took *= 4
	}
	return took, s.rng.Float64() < s.refusals
}

func (*driftingStore) Close() error { return nil }

// quantile is the true latency on an idle machine, so many standard deviations above the median.
func (s *driftingStore) quantile(deviations float64) float64 {
	return s.median.Seconds() * math.Exp(deviations*math.Hypot(s.spread, s.drift))
}

func (s *driftingStore) mean() float64 { return s.quantile(math.Hypot(s.spread, s.drift) / 2) }

// gate is a claim with a placeholder for its limit, and the limits for which the store is twice as good and twice as bad. 0 = no such claim.
type gate struct {
	format          string
	lenient, strict float64
	aboutTime       bool
}

func timeLimit(metric string, truth float64) gate {
	return gate{metric + " < %fs", 2 * truth, truth / 2, true}
}

func errorBudgets(scope string, percent float64) []gate {
	return []gate{
		{format: "error_rate" + scope + " < %f%%", lenient: 2 * percent, strict: percent / 2},
		{format: "writes.availability" + scope + " >= %f%%", lenient: 100 - 2*percent, strict: 100 - percent/2},
	}
}

// experiments prepare a store, and return the rest of a scenario's load, which lasts as long as the built-in benchmarks, and its gates.
var experiments = map[string]func(*driftingStore) (load, faults string, gates []gate){
	"steady": func(s *driftingStore) (string, string, []gate) {
		return "workload: records, mix: {read: 1, write: 3}, rate: 200/s", "", []gate{
			timeLimit("p50", s.quantile(0)), timeLimit("p99", s.quantile(2.326)), timeLimit("mean", s.mean()),
			{format: "read.sustained >= %f/s", lenient: 50}, {format: "write.rate >= %f/s", lenient: 150}, // exactly what was asked for
		}
	},
	"closed loop": func(s *driftingStore) (string, string, []gate) {
		s.median = max(s.median, 20*time.Millisecond)
		rate := 2 / s.mean()
		return "workload: puts, rate: 0, clients: 2", "", []gate{{"rate >= %f/s", rate / 2, 2 * rate, true}}
	},
	"random errors": func(s *driftingStore) (string, string, []gate) {
		s.refusals = between(s.rng, .01, .1)
		return "workload: puts, rate: 200/s", "", errorBudgets("", 100*s.refusals)
	},
	"outage": func(s *driftingStore) (string, string, []gate) {
		length := between(s.rng, 1.5, 4.5)
		s.outage = span{10 * time.Second, 10*time.Second + seconds(length)}
		rate := 60 * (1 - length/20)
		return "workload: puts, rate: 60/s", "{t: 10s, do: kill, target: n1, for: 1s}", append(errorBudgets("", 100*length/20),
			timeLimit("recovery.max", length), timeLimit("unavailable.max", length), timeLimit("p50{quiet}", s.quantile(0)),
			gate{"rate >= %f/s", rate / 2, 2 * rate, true})
	},
	"brownout": func(s *driftingStore) (string, string, []gate) {
		s.median, s.brownout = s.median/4, span{10 * time.Second, 14 * time.Second}
		return "workload: puts, rate: 60/s", "{t: 10s, do: kill, target: n1, for: 4s}", []gate{
			timeLimit("p50{faulty}", 4*s.quantile(0)), {"p50{faulty} < %fx quiet", 8, 2, true},
			{format: "rate{faulty} >= %f/s", lenient: 60},
		}
	},
}

func TestClaimsDecide(t *testing.T) {
	scores := scoreboard{}
	for number := range tier.Rounds(t, 20, 200) {
		for name, prepare := range experiments {
			for _, machines := range [][]machine{{idle}, {busy, saturated}} {
				store := drawStore(number, machines[0])
				load, faults, gates := prepare(store)
				s := gateScenario(t, number, load, faults)
				h := record(t, s, store.start)
				scores.judge(t, name, s, h, gates, machines...)
			}
		}
		rate := math.Round(between(drawStore(number, idle).rng, 30, 80))
		m := model{seed: uint64(number + 1), members: 1, median: 5 * time.Millisecond, spread: .5, capacity: rate / 2}
		s := m.scenario(t, fmt.Sprintf("rate: %g/s, duration: 20s, timeout: 1h", rate))
		scores.judge(t, "overload", s, record(t, s, m.start), []gate{{"sustained >= %f/s", rate / 4, rate, true}}, idle, busy, saturated)
	}
	scores.check(t, .95)
}

func gateScenario(t *testing.T, number int, load, faults string) *scenarios.Scenario {
	return parse(t, fmt.Sprintf("version: 1\nseed: %d\ntarget: {nodes: 1, direct: true}\n", number+1)+
		fmt.Sprintf("load: {keys: {key-space: 3}, warmup: 0s, duration: 20s, timeout: 3s, %s}\nfaults: {at: [%s]}\n", load, faults))
}

func (scores scoreboard) judge(t *testing.T, experiment string, s *scenarios.Scenario, h *history.History, gates []gate, machines ...machine) {
	for _, g := range gates {
		s.Claims = append(s.Claims, scenarios.Claim{Expr: fmt.Sprintf(g.format, g.lenient)}, scenarios.Claim{Expr: fmt.Sprintf(g.format, g.strict)})
	}
	for _, on := range machines {
		judged := summarize(t, s, h, on.measured).Claims
		for i, g := range gates {
			name := fmt.Sprintf("%s, %s: %s", on.name, experiment, g.format)
			lenient, strict := judged[2*i], judged[2*i+1]
			if lenient.Verdict == claims.Missed || g.strict > 0 && strict.Verdict == claims.Met {
				t.Errorf("%s, seed %d: a wrong verdict at %s", name, s.Seed, lenient.ShowValue())
			}
			scores.add(name+" passes", lenient.Verdict == claims.Met)
			// A saturated machine can slow down a store by any factor, so only a comparison can fail there.
			if g.strict > 0 && !(g.aboutTime && on == saturated) {
				scores.add(name+" fails", strict.Verdict == claims.Missed)
			}
		}
	}
}

// A store that meets a limit on an idle machine is never blamed for what the machine has added.
func TestSlowMachinesCauseNoFailures(t *testing.T) {
	crawling := saturated
	crawling.slowdown = 20
	for number := range tier.Rounds(t, 20, 200) {
		for _, on := range []machine{busy, crawling} {
			store := drawStore(number, on)
			s := gateScenario(t, number, "workload: puts, rate: 60/s", "")
			s.Claims = []scenarios.Claim{{Expr: fmt.Sprintf("p50 < %fs", store.quantile(0))}}
			h := record(t, s, store.start)
			length := int64(s.Load.Duration.Seconds())
			measured := beside(delay.Interval{Others: seconds(on.measured.OtherCPU), Waited: store.added / time.Duration(length), Wakeups: 10 * store.requests / length})
			older := summary.Fidelity{Cores: 4, AllCPU: 1.5 + on.measured.OtherCPU, OtherCPU: on.measured.OtherCPU} // it has no waits
			for _, machine := range []summary.Fidelity{measured, older} {
				if claim := summarize(t, s, h, machine).Claims[0]; claim.Verdict == claims.Missed {
					t.Errorf("%s, seed %d: %s is missed at %s", on.name, s.Seed, claim.Expr, claim.ShowValue())
				}
			}
		}
	}
}

// Each stage has offered its own rate, and not the load's average.
func TestPlannedRatesOfStages(t *testing.T) {
	for number := range tier.Rounds(t, 20, 200) {
		m := model{seed: uint64(number + 1), members: 1, median: time.Millisecond}
		s := m.scenario(t, "rate: 20/s, warmup: 0s, duration: 23s, stages: [{for: 11s, rate: 20/s}, {for: 1s, rate: 30/s}, {for: 11s, rate: 30/s}]")
		s.Claims = []scenarios.Claim{{Expr: "sustained{0s..11s} >= 24/s"}, {Expr: "sustained{12s..23s} >= 30/s"}}
		if judged := m.measure(t, s).Claims; judged[0].Verdict == claims.Met || judged[1].Verdict != claims.Met {
			t.Errorf("seed %d: %s; %s", m.seed, judged[0].Why, judged[1].Why)
		}
	}
}
