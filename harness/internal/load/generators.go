package load

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/dialog"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/store"
)

// GeneratorsLog is the file of a run's folder with what load generators wrote to stderr, if anything.
const GeneratorsLog = "generators.log"

const (
	prepareTimeout = time.Minute            // for a generator to open its connections
	silentAfter    = 15 * time.Second       // without an answer, a generator is lost
	newsEvery      = 100 * time.Millisecond // between two questions to a generator
	startMargin    = 200 * time.Millisecond // from telling the generators when the load begins until then
)

// generators is the kind of load that several processes send together. This one only writes what the workloads expect to find.
type generators struct {
	*Workloads
	all []*remote
}

func (g *generators) Traits() Traits { return Traits{Lead: startMargin} }

func (g *generators) Open(ctx, _ context.Context) error {
	switch {
	case g.Client != nil:
		return errors.New("several load generators: only possible with Whitewater's own client")
	case g.Cluster.Reach == nil:
		return fmt.Errorf("several load generators: other processes can't reach %s", g.Cluster.Driver)
	case g.Choices.GiveUp > 0:
		return plans.ErrNoGivingUp
	}
	for i := range g.Choices.Generators {
		g.all = append(g.all, &remote{number: i + 1, here: g.Cluster.Post == nil, received: g.Rec.Receive(), changed: make(chan struct{}, 1)})
	}
	err := parallel.Try(g.all, func(r *remote) error {
		if err := r.start(ctx, g.Cluster, g.Folder); err != nil {
			return fmt.Errorf("start load generator %d: %w", r.number, err)
		}
		return nil
	})
	if err != nil {
		return err
	}
	if err := g.aim(ctx); err != nil {
		return err
	}
	g.Gates.Tell = g.hurry
	return g.assign(ctx)
}

// start starts the generator's process: with the members, if they are on other machines.
func (r *remote) start(ctx context.Context, c *cluster.Cluster, run *store.Run) (err error) {
	if !r.here {
		r.Partner, r.ways, err = c.Post(ctx, r.number-1, []string{GeneratorVariable + "=1"})
		return err
	}
	r.ways = map[history.NodeID]cluster.Way{}
	for _, node := range c.Nodes {
		if r.ways[node], err = c.Reach(node); err != nil {
			return err
		}
	}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	partner, err := dialog.Start(procs.Command{Name: "load generator", Path: self, Args: []string{"load-generator", strconv.Itoa(r.number)}, // for people who list processes
		Env: append(os.Environ(), GeneratorVariable+"=1"), Log: run.File(GeneratorsLog), Own: run.Own})
	if err == nil {
		r.Partner = partner
	}
	return err
}

// remote is a generator as the harness sees it.
type remote struct {
	cluster.Partner
	codec    dialog.Codec
	number   int                            // from 1
	here     bool                           // on this machine
	ways     map[history.NodeID]cluster.Way // to the members
	wrong    clockError
	received *history.Received
	changed  chan struct{} // gets a value when there is something to say before the next question is due
	last     news
}

// assign gives each generator its part, and has it connect to the members.
func (g *generators) assign(ctx context.Context) error {
	plan, c := &g.Plan, g.Cluster
	ctx, cancel := context.WithTimeoutCause(ctx, prepareTimeout+silentAfter, fmt.Errorf("no response for %v", prepareTimeout+silentAfter))
	defer cancel()
	return parallel.Try(g.all, func(r *remote) (err error) {
		t := task{Part: r.number - 1, Parts: len(g.all), Driver: c.Driver, Nodes: g.targets, Ways: r.ways, Loads: plan.Loads, Failover: plan.Meta.Failover,
			Warmup: plan.Warmup, Duration: plan.Duration, Timeout: plan.Timeout, Seed: uint64(plan.Seed), View: g.View, Limited: g.Budget.LimitsSpace()}
		t.Epoch, err = r.epoch(ctx, g.Rec)
		if err == nil {
			_, err = r.tell(ctx, order{Prepare: &t})
		}
		if err != nil {
			return fmt.Errorf("load generator %d: %w", r.number, err)
		}
		return nil
	})
}

// tell asks a generator. An error that it answers is returned, too.
func (r *remote) tell(ctx context.Context, o order) (n news, err error) {
	answer, err := r.Ask(ctx, r.codec.Encode(o))
	if err != nil {
		return n, err
	}
	if err := r.codec.Decode(answer, &n); err != nil {
		return n, err
	}
	if n.Err != "" {
		return n, errors.New(n.Err)
	}
	return n, nil
}

// Send has the generators send the load, and returns when they have ended. When ctx ends, so does the load.
func (g *generators) Send(ctx context.Context) {
	parallel.Do(g.all, func(_ int, r *remote) {
		err := g.follow(ctx, r)
		if err == nil {
			r.received.End("")
			return
		}
		_ = r.Close() // it may still be there, and only unreachable
		r.received.End("the load generator was lost")
		loss := fmt.Errorf("load generator %d was lost, so its keys can't be checked: %s", r.number, problems.Line(err))
		g.Rec.UpdateMeta(func(m *history.Meta) {
			m.LostGenerators = append(m.LostGenerators, int64(r.number))
			m.Incomplete = problems.Add(m.Incomplete, loss)
		})
		g.Log.Error("load generator lost", "generator", r.number, "err", err)
	})
	g.Rec.UpdateMeta(func(m *history.Meta) {
		for _, r := range g.all {
			m.ClockError = max(m.ClockError, r.wrong.most)
			r.last.Clients.addTo(m)
			if r.here {
				g.Meter.AddGenerator(r.last.CPU, r.last.Pause)
			}
		}
	})
}

// follow starts a generator and receives what it records until its load ends.
func (g *generators) follow(ctx context.Context, r *remote) error {
	outlive, budget := context.WithoutCancel(ctx), g.Budget
	if _, err := r.limited(outlive, order{Start: g.Start, Limit: budget.Share(len(g.all))}); err != nil {
		return err
	}
	tick := time.NewTicker(newsEvery)
	defer tick.Stop()
	ended := ctx.Done()
	for {
		select {
		case <-tick.C:
		case <-r.changed:
		case <-ended:
			ended = nil
		}
		if err := r.compare(outlive, g.Rec); err != nil {
			return err
		}
		n, err := r.limited(outlive, order{Shut: g.Gates.All(), Stop: ctx.Err() != nil, Limit: budget.Share(len(g.all))})
		if err != nil {
			return err
		}
		records, err := recordsOf(n.Journal)
		if err != nil {
			return fmt.Errorf("its journal: %w", err)
		}
		for _, record := range records {
			if op := cmp.Or(record.Call, record.Return); op != nil {
				g.NoteWrites(&op.Request)
			}
			if record.Return != nil {
				g.NoteAnswer(record.Return)
			}
		}
		r.received.Add(records, n.Through)
		budget.Add(r.last.Spent, n.Spent)
		n.Journal = nil
		r.last = n
		if n.Done {
			g.Log.Info("load generator has exited", "generator", r.number, "cpu", n.CPU, "longest_pause", n.Pause)
			return nil
		}
	}
}

// limited is tell for a generator that is at work: if it doesn't answer in time, it is lost.
func (r *remote) limited(ctx context.Context, o order) (news, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, silentAfter, fmt.Errorf("no response for %v", silentAfter))
	defer cancel()
	return r.tell(ctx, o)
}

func recordsOf(journal []byte) (records []history.Record, err error) {
	for lines := history.NewDecoder(bytes.NewReader(journal)); ; {
		record, err := lines.Next()
		if errors.Is(err, io.EOF) {
			return records, nil
		}
		if err != nil {
			return nil, err
		}
		records = append(records, record)
	}
}

// hurry has all generators learn at once what has changed.
func (g *generators) hurry() {
	for _, r := range g.all {
		select {
		case r.changed <- struct{}{}:
		default: // it will ask anyway
		}
	}
}

// Close ends the generators, and removes their log if it is empty.
func (g *generators) Close() error {
	var errs []error
	for _, r := range g.all {
		if r.Partner != nil {
			errs = append(errs, r.Close())
		}
	}
	if g.Cluster.Post != nil { // they have no log here
		return errors.Join(errs...)
	}
	log := g.Folder.File(GeneratorsLog)
	if info, err := os.Stat(log); err == nil && info.Size() == 0 {
		errs = append(errs, os.Remove(log))
	}
	return errors.Join(errs...)
}
