package harness

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/harness/internal/load"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// near is a load generator in this process. It dies at the first question after a time, if that is set.
type near struct {
	*load.Generator
	began time.Time
	dies  time.Duration
}

func (n near) Ask(_ context.Context, question []byte) ([]byte, error) {
	if n.dies > 0 && time.Since(n.began) > n.dies {
		return nil, errors.New("signal: killed")
	}
	return n.Answer(question), nil
}

func (n near) Close() error {
	n.End()
	return nil
}

// together carries out a scenario on an in-memory store, in fake time, with several load generators. The second one dies at a time, if any.
func together(t *testing.T, s *scenarios.Scenario, bug string, number int, dies time.Duration) *history.History {
	t.Helper()
	var h *history.History
	synctest.Test(t, func(t *testing.T) {
		plan, err := Resolve(s, fmt.Sprint("t", s.Seed))
		if err != nil {
			t.Fatal(err)
		}
		plans.ChoicesOf(&plan).Generators, plan.Meta.Generators = number, number
		rec := history.NewRecorder(plan.Meta)
		rec.Divide(0, number+1)
		c, err := memkv.New(memkv.Options{Nodes: s.Target.Nodes, Seed: s.Seed, Bug: bug, Since: rec.Now})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		join := func(map[history.NodeID]cluster.Way) (func(context.Context, history.NodeID) (cluster.Client, error), error) {
			return c.Dial, nil
		}
		var all []near
		for i := range number {
			time.Sleep(time.Second) // their clocks begin at different times
			n := near{Generator: load.NewGenerator([]cluster.Driver{{Name: "memkv", Join: join}}), began: time.Now()}
			if i == 1 {
				n.dies = dies
			}
			all = append(all, n)
		}
		c.Reach = func(history.NodeID) (cluster.Way, error) { return cluster.Way{}, nil }
		c.Post = func(_ context.Context, i int, _ []string) (cluster.Partner, map[history.NodeID]cluster.Way, error) {
			return all[i], nil, nil
		}
		rec.UpdateMeta(func(m *history.Meta) { m.Nodes, m.ElectionTimeout = c.Nodes, c.ElectionTimeout })
		if err := Drive(t.Context(), live.New(c, plan, rec, slog.New(slog.DiscardHandler))); err != nil {
			t.Fatal(err)
		}
		h = rec.History()
	})
	return h
}

// A right store passes with several generators as it does with one, whatever breaks, and no key is written by two of them.
func TestGenerators(t *testing.T) {
	tier.Slow(t, "it carries out many runs")
	for _, workload := range []string{"register", "kv", "append", "wr"} {
		for seed := range seeds(t, 3) {
			t.Run(fmt.Sprintf("%s, seed %d", workload, seed), func(t *testing.T) {
				t.Parallel()
				s := small(workload, seed)
				s.Load.Keys.Live = 0
				shared := together(t, s, "", 4, 0)
				for name, r := range judgeAll(shared) {
					if r.Verdict == checker.Fail || r.Bug != "" || r.Verdict == checker.Unknown && name != "activity" {
						t.Errorf("%s: %s: %s %s %q", name, r.Verdict, r.Why, r.Bug, r.Details)
					}
				}
				apart(t, shared)
			})
		}
	}
}

// due are the planned starts of a load's operations, from its beginning.
func due(h *history.History) (all []time.Duration) {
	for _, op := range h.Ops {
		if op.Stage == history.Load {
			all = append(all, op.Due-h.Meta.LoadStart)
		}
	}
	slices.Sort(all)
	return all
}

// apart makes sure that each key was written by one generator.
func apart(t *testing.T, h *history.History) {
	t.Helper()
	owner := map[string]int{}
	for _, op := range h.Ops {
		generator := int(op.Process) % (h.Meta.Generators + 1)
		if op.Stage != history.Load {
			continue
		}
		if generator == 0 {
			t.Fatalf("sent by the harness: %v", op)
		}
		var written live.WrittenKeys
		written.Add(&op.Request, true)
		for _, key := range written.All() {
			if other, used := owner[key]; used && other != generator {
				t.Fatalf("%s was written by generators %d and %d", key, other, generator)
			}
			owner[key] = generator
		}
	}
}

// Without faults, all operations have the same planned starts, and the latencies have the same quantiles, because they are counted together.
func TestGeneratorsMeasureAsOne(t *testing.T) {
	tier.Slow(t, "it records tens of thousands of operations")
	s := small("register", 5)
	s.Faults.Random, s.Load.Rate, s.Load.Duration = nil, 1000, 20*time.Second
	alone, shared := rehearse(t, s, ""), together(t, s, "", 4, 0)
	if one, four := due(alone), due(shared); !slices.Equal(one, four) {
		t.Errorf("%d planned starts by one generator, %d by four, and not the same", len(one), len(four))
	}
	one, four := latency.Measure(alone), latency.Measure(shared)
	for _, q := range []float64{.5, .9, .99} {
		a, b := one.Latency(latency.All, latency.All, latency.Due).Quantile(q), four.Latency(latency.All, latency.All, latency.Due).Quantile(q)
		t.Logf("p%g: %v by one generator, %v by four", 100*q, a, b)
		if math.Abs(float64(a-b)) > .03*float64(a) {
			t.Errorf("p%g: %v by one generator, %v by four", 100*q, a, b)
		}
	}
}

// A planted bug is found, whatever number of generators sends the load.
func TestGeneratorsFindBugs(t *testing.T) {
	tier.Slow(t, "it carries out many runs")
	found := false
	for seed := uint64(1); seed < 6 && !found; seed++ {
		found = judgeAll(together(t, small("register", seed), "stale-read", 4, 0))["linearizable"].Verdict == checker.Fail
	}
	if !found {
		t.Error("stale reads were not found")
	}
}

// When a generator dies, the others go on. What it did last is missing, so nothing that its keys show is a violation.
func TestLostGenerator(t *testing.T) {
	tier.Slow(t, "it carries out several runs")
	for seed := range seeds(t, 8) {
		h := together(t, small("register", seed), "", 4, 9*time.Second)
		if !slices.Equal(h.Meta.LostGenerators, []int64{2}) || !strings.Contains(h.Meta.Incomplete, "signal: killed") {
			t.Errorf("lost: %v, %q", h.Meta.LostGenerators, h.Meta.Incomplete)
		}
		for name, r := range judgeAll(h) {
			if r.Verdict == checker.Fail || r.Bug != "" {
				t.Errorf("%s: %s: %s %s %q", name, r.Verdict, r.Why, r.Bug, r.Details)
			}
		}
		last := h.Ops[len(h.Ops)-1]
		if rest := h.Meta.LoadEnd - h.Meta.LoadStart; rest < 14*time.Second || last.Stage != history.Final {
			t.Errorf("the load ended after %v, and the last operation was %v", rest, last)
		}
	}
}

// The clocks of several machines differ. That never looks like a violation, in any workload, and hides none that a generator's own clock shows.
func TestGeneratorsWithOtherClocks(t *testing.T) {
	tier.Slow(t, "it has several generators")
	t.Run("right store", func(t *testing.T) {
		misled := 0
		for _, workload := range []string{"register", "kv", "append", "wr"} {
			for seed := range seeds(t, 3) {
				h := together(t, small(workload, seed), "", 3, 0)
				askew(h, 10*time.Millisecond)
				for name, r := range judgeAll(h) {
					if r.Verdict == checker.Fail || r.Bug != "" || r.Verdict == checker.Unknown && name != "activity" {
						t.Errorf("%s, seed %d: %s: %s: %s %s %q", workload, seed, name, r.Verdict, r.Why, r.Bug, r.Details)
					}
				}
				h.Meta.ClockError = 0
				if judgeAll(h)["linearizable"].Verdict == checker.Fail {
					misled++
				}
			}
		}
		if misled == 0 {
			t.Error("the clocks were never so wrong that it mattered")
		}
	})
	t.Run("stale reads", func(t *testing.T) {
		found := false
		for seed := uint64(1); seed < 6 && !found; seed++ {
			h := together(t, small("register", seed), "stale-read", 3, 0)
			askew(h, time.Millisecond)
			found = judgeAll(h)["linearizable"].Verdict == checker.Fail
		}
		if !found {
			t.Error("not found")
		}
	})
}

// askew changes the clocks of the second and third generator.
func askew(h *history.History, by time.Duration) {
	h.Meta.ClockError = by
	for i := range h.Ops {
		op := &h.Ops[i]
		wrong := []time.Duration{0, 0, by, -by}[int(op.Process)%(h.Meta.Generators+1)]
		op.Due, op.Call, op.Return = op.Due+wrong, max(0, op.Call+wrong), op.Return+wrong
	}
	h.Sort()
}
