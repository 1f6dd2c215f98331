package simulation

import (
	"context"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/dialog"
	"github.com/whitewater-kv/whitewater/store"
)

// Workers carry out simulations on other machines, one on each processor. Their programs are built here, so the machines need no Go.
type Workers struct {
	lost func(machine string, why error)
	free chan *worker
	none chan struct{} // closed when all are lost

	mu    sync.Mutex
	left  int
	gone  map[cluster.Outpost]bool // machines that have lost a worker
	spent time.Duration
}

// worker is a process that carries out one simulation after the other.
type worker struct {
	cluster.Partner
	on    cluster.Outpost
	place int
	codec dialog.Codec
}

// longestOrder limits one simulation on another machine. One that is stuck ends by itself long before.
const longestOrder = 2 * time.Hour

// StartWorkers starts workers, which end when their machines are closed. lost is called when a machine first loses one.
func StartWorkers(ctx context.Context, machines []cluster.Outpost, lost func(machine string, why error)) (*Workers, error) {
	var all []*worker
	for _, m := range machines {
		for place, processors := 0, 1; place < processors; place++ {
			partner, err := m.StartPartner(ctx, machine.Command{Name: fmt.Sprint("worker-", place+1), Env: []string{workerVariable + "=1"}, Forks: true})
			w, d := &worker{Partner: partner, on: m, place: place}, delivery{}
			if err == nil {
				d, err = w.ask(ctx, order{})
			}
			if err != nil {
				return nil, fmt.Errorf("start a worker on %s: %w", m.Describe().Name, err)
			}
			all, processors = append(all, w), d.Processors
		}
	}
	ws := &Workers{lost: lost, free: make(chan *worker, len(all)), none: make(chan struct{}), left: len(all), gone: map[cluster.Outpost]bool{}}
	for _, w := range all {
		ws.free <- w
	}
	return ws, nil
}

// Count is how many were started.
func (ws *Workers) Count() int { return cap(ws.free) }

// Spent is the processor time that this program, its simulations, and those of its workers have used so far.
func (s *Simulator) Spent() time.Duration {
	if s.Workers == nil {
		return spentHere()
	}
	s.Workers.mu.Lock()
	defer s.Workers.mu.Unlock()
	return spentHere() + s.Workers.spent
}

// carryOut has the next free worker run a simulation. If that one is lost, another one begins the run again.
func (ws *Workers) carryOut(ctx context.Context, p *prepared) (delivery, error) {
	for {
		var w *worker
		select {
		case w = <-ws.free:
		case <-ws.none:
			return delivery{}, errors.New("all workers are lost")
		case <-ctx.Done():
			return delivery{}, ctx.Err()
		}
		d, err := w.carryOut(ctx, p)
		if err == nil {
			ws.mu.Lock()
			defer ws.mu.Unlock()
			ws.spent += d.Spent
			ws.free <- w
			return d, nil
		}
		_ = w.Close() // its machine may be lost
		if ws.lose(w, err, ctx.Err() == nil); ctx.Err() != nil {
			return d, ctx.Err()
		}
	}
}

func (ws *Workers) lose(w *worker, why error, tell bool) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if tell && !ws.gone[w.on] {
		ws.gone[w.on] = true
		ws.lost(w.on.Describe().Name, why)
	}
	if ws.left--; ws.left == 0 {
		close(ws.none)
	}
}

func (w *worker) carryOut(ctx context.Context, p *prepared) (d delivery, err error) {
	o := order{Job: p.job, Plan: p.plan, MemoryPerOperation: p.memoryPerOperation, Seed: p.meta.Seed, Programs: map[string]string{}, Place: w.place}
	for name, built := range p.programs {
		if o.Programs[name], err = w.on.Install(ctx, built.path); err != nil {
			return d, err
		}
	}
	if p.here != "" {
		if o.Here, err = w.on.Install(ctx, p.here); err != nil {
			return d, err
		}
	}
	o.Folders = map[string]string{}
	for link, folder := range p.folders {
		if o.Folders[link], err = w.on.Install(ctx, folder); err != nil {
			return d, err
		}
	}
	return w.ask(ctx, o)
}

func (w *worker) ask(ctx context.Context, o order) (d delivery, err error) {
	ctx, cancel := context.WithTimeout(ctx, longestOrder)
	defer cancel()
	data, err := w.Ask(ctx, w.codec.Encode(o))
	if err == nil {
		err = w.codec.Decode(data, &d)
	}
	if err == nil && d.Failure != "" {
		err = errors.New(d.Failure)
	}
	return d, err
}

// store moves what a worker has recorded into a new run. It returns what kept the simulation from its end.
func (d *delivery) store(run *store.Run) error {
	stage := run.File(stageFolder)
	defer os.RemoveAll(stage)
	if err := d.Files.Write(stage); err != nil {
		return err
	}
	if err := run.Adopt(stage, d.Worked); err != nil || d.Problem == "" {
		return err
	}
	return errors.New(d.Problem)
}
