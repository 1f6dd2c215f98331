package load

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/harness/internal/watches"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/clocks"
	"github.com/whitewater-kv/whitewater/internal/machine/dialog"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/stores/storebudget"
	"github.com/whitewater-kv/whitewater/internal/stores/view"
	"github.com/whitewater-kv/whitewater/workloads"
)

// GeneratorVariable is set in the environment of a process that should run as a load generator.
const GeneratorVariable = "WHITEWATER_LOAD_GENERATOR"

// Generator sends a part of a run's load.
type Generator struct {
	drivers []cluster.Driver
	codec   dialog.Codec
	began   time.Time  // zero of its clock before it knows the run's
	part    *Workloads // nil until it is prepared
	stop    context.CancelFunc
	done    chan struct{} // closed when the load has ended; nil = it hasn't begun
}

// NewGenerator returns a generator that opens its clients with the Join of one of some drivers.
func NewGenerator(drivers []cluster.Driver) *Generator {
	return &Generator{drivers: drivers, began: time.Now()}
}

// order is what the harness asks of a load generator: to prepare, to start, to read its clock, or, if none of them is set, to go on and say
// what is new.
type order struct {
	Prepare *task
	Start   time.Duration // of the run's clock
	Clock   bool
	Shut    map[history.NodeID]time.Duration
	Stop    bool
	Limit   int64 // of the generator's budget
}

// task is a generator's part of the load. Workloads lose their functions on the way and are found by name.
type task struct {
	Part, Parts               int
	Driver                    string
	Nodes                     []history.NodeID
	Ways                      map[history.NodeID]cluster.Way
	Epoch                     time.Duration // of the run, by the generator's clock
	Loads                     []plans.Load
	Warmup, Duration, Timeout time.Duration
	Seed                      uint64
	View                      view.View
	Limited                   bool // the generator has a budget
	Failover                  bool
}

// news is a generator's answer.
type news struct {
	Err     string
	Now     time.Duration // by the run's clock; before Prepare, since the generator began
	Machine time.Duration // the machine's clock when the generator began; 0 = not known
	Journal []byte        // calls and returns since the last answer, as JSON lines
	Through time.Duration // the journal is complete up to this time
	Done    bool          // the load has ended, and this is all of it
	CPU     time.Duration // spent for the load
	Pause   time.Duration // the longest one for garbage collection; only when done
	Spent   storebudget.Spending
	Clients clientUses // only when done
}

// Answer answers a question of the harness. It is for one caller at a time.
func (g *Generator) Answer(question []byte) []byte {
	var o order
	var n news
	err := g.codec.Decode(question, &o)
	if err == nil {
		n, err = g.obey(o)
	}
	if err != nil {
		n.Err = err.Error()
	}
	return g.codec.Encode(n)
}

func (g *Generator) obey(o order) (n news, err error) {
	switch {
	case o.Prepare != nil:
		return n, g.prepare(o.Prepare)
	case g.part == nil:
		machine, _ := clocks.Machine(g.began)
		return news{Now: time.Since(g.began), Machine: machine}, nil
	case o.Clock:
		return news{Now: g.part.Rec.Now()}, nil
	case o.Start > 0:
		g.part.Budget.SetRoom(o.Limit)
		g.start(o.Start)
		return n, nil
	case g.done == nil:
		return n, errors.New("the load hasn't been started")
	}
	g.part.Gates.Set(o.Shut)
	g.part.Budget.SetRoom(o.Limit)
	if o.Stop {
		g.stop()
	}
	return g.report(), nil
}

// prepare opens the connections.
func (g *Generator) prepare(t *task) error {
	i := slices.IndexFunc(g.drivers, func(d cluster.Driver) bool { return d.Name == t.Driver })
	if i < 0 || g.drivers[i].Join == nil {
		return fmt.Errorf("load generators can't reach %s", t.Driver)
	}
	dial, err := g.drivers[i].Join(t.Ways)
	if err != nil {
		return err
	}
	for i := range t.Loads {
		l := &t.Loads[i]
		if l.Workload, err = workloads.Find(l.Workload.Name); err != nil {
			return err
		}
		if l.Params, err = l.Workload.Divide(l.Params, t.Part, t.Parts); err != nil {
			return err
		}
	}
	plan := plans.Plan{Loads: t.Loads, Warmup: t.Warmup, Duration: t.Duration, Timeout: t.Timeout, Seed: seed.Seed(t.Seed)}
	plan.Meta.Failover = t.Failover
	rec := history.NewPartRecorder(g.began.Add(t.Epoch), t.Part+1, t.Parts+1)
	run := live.New(&cluster.Cluster{Nodes: t.Nodes, Dial: t.View.Dial(dial)}, plan, rec, slog.New(slog.DiscardHandler))
	if t.Limited {
		run.Budget = storebudget.New(0)
		run.Budget.LimitSpace(storebudget.Revisions, plans.KeySpace(t.Loads), func() { g.stop() })
	}
	ctx, cancel := context.WithTimeout(context.Background(), prepareTimeout)
	defer cancel()
	part := &Workloads{Run: run, watches: watches.New(run), targets: t.Nodes, part: t.Part, parts: t.Parts}
	if err := part.Open(ctx, ctx); err != nil {
		return errors.Join(err, part.Close())
	}
	g.part = part
	return nil
}

// start sends the load from a time of the run's clock on.
func (g *Generator) start(at time.Duration) {
	var ctx context.Context
	ctx, g.stop = context.WithCancel(context.Background())
	g.done = make(chan struct{})
	g.part.Meter.Start()
	g.part.Begin(at)
	go func() {
		defer close(g.done)
		_ = g.part.Until(ctx, at) // what is due later waits by itself, but a closed loop would begin at once
		g.part.Send(ctx)
	}()
}

// report says what has happened since the last time.
func (g *Generator) report() news {
	n := news{CPU: g.part.Meter.CPU()}
	select {
	case <-g.done:
		n.Done, n.Pause, n.Clients = true, g.part.Meter.LongestPause(), clientUseOf(g.part.groups)
	default:
	}
	n.Through, n.Spent = g.part.Rec.Now(), g.part.Budget.Spending()
	records := g.part.Rec.Drain()
	returned := map[int]bool{}
	for _, r := range records {
		if r.Return != nil {
			returned[r.Return.ID] = true
		}
	}
	for _, r := range records {
		if r.Return != nil || r.Call != nil && !returned[r.Call.ID] { // a return repeats its call
			n.Journal = history.AppendRecord(n.Journal, r)
		}
	}
	n.Now = g.part.Rec.Now()
	return n
}

// End ends the load and closes the connections.
func (g *Generator) End() {
	if g.done != nil {
		g.stop()
		<-g.done
	}
	if g.part != nil {
		g.part.Close()
	}
}
