package calibration

import (
	"context"
	"fmt"
	"log/slog"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// model describes a store. A member admits one request at a time, in order, which limits its capacity. After that, requests don't
// hold up each other.
type model struct {
	seed      uint64
	members   int
	capacity  float64       // requests per second of all members together; 0 = unlimited
	median    time.Duration // of the latency after admission
	spread    float64       // standard deviation of that latency's logarithm
	rare      float64       // share of the requests that take a second longer
	refusals  float64       // share of the requests that are refused at once
	slowdown  float64       // by how many times its usual latency the last member is slower
	stallFrom time.Duration // since the start of the warm-up; nothing is admitted during the stall
	stallFor  time.Duration
}

// fate returns what happens to the request with this number among those of a member.
func (m model) fate(member, number int) (latency time.Duration, refused bool) {
	rng := rand.New(rand.NewPCG(m.seed*100+uint64(member), uint64(number)*0x9e3779b97f4a7c15))
	factor := math.Exp(m.spread * rng.NormFloat64())
	if member == m.members-1 {
		factor *= 1 + m.slowdown
	}
	latency = time.Duration(float64(m.median) * factor)
	if rng.Float64() < m.rare {
		latency += time.Second
	}
	return latency, rng.Float64() < m.refusals
}

// admission is how long a member needs to admit a request.
func (m model) admission() time.Duration {
	if m.capacity == 0 {
		return 0
	}
	return seconds(float64(m.members) / m.capacity)
}

func seconds(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }

// member is a running member of a model, and every client of it. It keeps no data.
type member struct {
	model
	number  int
	elapsed func() time.Duration
	counter chan int      // holds the number of the next request
	door    chan struct{} // is full while a request is being admitted
}

func (m *member) Do(ctx context.Context, _ history.Request) history.Result {
	number := <-m.counter
	m.counter <- number + 1
	latency, refused := m.fate(m.number, number)
	if refused {
		return history.Result{Outcome: history.Fail, Error: "too many requests"}
	}
	m.door <- struct{}{}
	if now := m.elapsed(); now >= m.stallFrom {
		time.Sleep(m.stallFrom + m.stallFor - now)
	}
	time.Sleep(m.admission())
	<-m.door
	select {
	case <-time.After(latency):
		return history.Result{Outcome: history.OK}
	case <-ctx.Done():
		return history.Result{Error: "deadline exceeded"}
	}
}

func (*member) Close() error { return nil }

// scenario returns a scenario with a load of puts that has these fields.
func (m model) scenario(t *testing.T, load string) *scenarios.Scenario {
	return parse(t, fmt.Sprintf("version: 1\nseed: %d\ntarget: {nodes: %d, direct: true}\nload: {workload: puts, keys: {key-space: 3}, %s}\n",
		m.seed, m.members, load))
}

func parse(t *testing.T, text string) *scenarios.Scenario {
	s, err := scenarios.Parse("calibration", []byte(text), scenarios.Names{})
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// measure sends a scenario's load to the model, and returns Whitewater's result.
func (m model) measure(t *testing.T, s *scenarios.Scenario) *reports.Summary {
	return measure(t, s, m.start)
}

func (m model) start(number int, now func() time.Duration) cluster.Client {
	running := &member{m, number, now, make(chan int, 1), make(chan struct{}, 1)}
	running.counter <- 0
	return running
}

// measure runs a scenario in virtual time. Its load goes to the members that start returns, and a memkv answers everything else.
func measure(t *testing.T, s *scenarios.Scenario, start func(number int, now func() time.Duration) cluster.Client) *reports.Summary {
	recorded := record(t, s, start)
	if recorded.Meta.LoadStart != s.Load.Warmup {
		t.Fatalf("the warm-up didn't begin at time 0, so the stall is misplaced: it ended at %v", recorded.Meta.LoadStart)
	}
	return summarize(t, s, recorded, summary.Fidelity{})
}

// summarize judges a scenario's claims, as if the run had measured this about its machine.
func summarize(t *testing.T, s *scenarios.Scenario, h *history.History, machine summary.Fidelity) *reports.Summary {
	stated, err := harness.ParseClaims(s.Claims)
	if err != nil {
		t.Fatal(err)
	}
	return reports.Summarise(h, nil, reports.Options{Claims: stated, Planned: plans.Expected(s.Load), Fidelity: machine})
}

// record returns the history of such a run. Without start, the memkv also gets the load.
func record(t *testing.T, s *scenarios.Scenario, start func(number int, now func() time.Duration) cluster.Client) *history.History {
	plan, err := harness.Resolve(s, "run")
	if err != nil {
		t.Fatal(err)
	}
	var recorded *history.History
	synctest.Test(t, func(t *testing.T) {
		c, err := memkv.Driver.Launch(t.Context(), cluster.Spec{Nodes: s.Target.Nodes})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		plan.Meta.Nodes = c.Nodes
		rec := history.NewRecorder(plan.Meta)
		if start != nil {
			var members []cluster.Client
			for number := range c.Nodes {
				members = append(members, start(number, rec.Now))
			}
			plan.Dial = func(_ context.Context, node history.NodeID) (cluster.Client, error) {
				return members[slices.Index(c.Nodes, node)], nil
			}
		}
		if err := harness.Drive(t.Context(), live.New(c, plan, rec, slog.New(slog.DiscardHandler))); err != nil {
			t.Fatal(err)
		}
		recorded = rec.History()
	})
	return recorded
}
