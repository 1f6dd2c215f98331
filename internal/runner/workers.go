package runner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/store"
)

// Workers carry out runs in real time on other machines. Each run has its whole cluster and its load on one of them.
type Workers struct {
	lost     func(machine string, why error)
	most     int
	stop     func()
	provided capability.Set // by all of the machines

	mu       sync.Mutex
	all      []*remote
	numbered int
}

// remote is the worker of one machine. The mutex of Workers guards the fields after partner.
type remote struct {
	on      cluster.Outpost
	partner cluster.Partner
	gone    chan struct{} // closed when it is lost

	news    news
	awaited map[int]chan delivery // by the numbers of orders
}

const (
	pollEvery = 100 * time.Millisecond
	// answerTimeout is how long a worker may take to answer. That includes sending the runs that have ended.
	answerTimeout = 2 * time.Minute
)

var errAllLost = errors.New("all workers are lost")

// StartWorkers starts a worker on each machine, which runs up to most clusters at once; 0 = as many as it can carry. lost is called when
// one of them is lost. The caller must Close the workers before their machines.
func StartWorkers(ctx context.Context, machines []cluster.Outpost, most int, lost func(machine string, why error)) (*Workers, error) {
	ws := &Workers{lost: lost, most: most}
	for _, m := range machines {
		w := &remote{on: m, gone: make(chan struct{}), awaited: map[int]chan delivery{}}
		var err error
		w.partner, err = m.StartPartner(ctx, machine.Command{Name: "worker", Env: []string{workerVariable + "=1"}, Forks: true})
		if err == nil {
			err = ws.ask(ctx, w, nil)
		}
		if err != nil {
			return nil, fmt.Errorf("start a worker on %s: %w", m.Describe().Name, err)
		}
		ws.all = append(ws.all, w)
		for _, missing := range w.news.Missing {
			missing.Reason = fmt.Sprintf("on the worker %s, %s", m.Describe().Name, missing.Reason)
			ws.provided.Missing = append(ws.provided.Missing, missing)
		}
	}
	started := slices.Clone(ws.all)
	ws.stop = parallel.Start(context.WithoutCancel(ctx), func(ctx context.Context) {
		parallel.Do(started, func(_ int, w *remote) { ws.poll(ctx, w) })
	})
	return ws, nil
}

// Close stops asking the workers. They end when their machines are closed.
func (ws *Workers) Close() { ws.stop() }

// Most is how many runs the workers may ever have at once.
func (ws *Workers) Most() (most int) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, w := range ws.all {
		most += w.news.Most
	}
	return most
}

// Spent is the CPU time that the workers and their clusters have used so far.
func (ws *Workers) Spent() (spent time.Duration) {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	for _, w := range ws.all {
		spent += w.news.Spent
	}
	return spent
}

// Admits reports whether there is room for another run, beside some that have begun. Those may still be on their way to a worker.
func (ws *Workers) Admits(begun int) bool {
	ws.mu.Lock()
	defer ws.mu.Unlock()
	places := 0
	for _, w := range ws.all {
		places += len(w.awaited)
		if w.news.Room {
			places++
		}
	}
	return begun < places
}

// poll fetches a worker's news until ctx ends, or the worker is lost.
func (ws *Workers) poll(ctx context.Context, w *remote) {
	lost := func() bool { return ws.ask(context.WithoutCancel(ctx), w, nil) != nil }
	_ = sleep.Until(ctx, pollEvery, lost) // its only error is the end of ctx
}

// ask gives a worker an order, which may be nil, and passes on the runs that have ended. A worker that doesn't answer is lost.
func (ws *Workers) ask(ctx context.Context, w *remote, o *order) error {
	ctx, cancel := context.WithTimeout(ctx, answerTimeout)
	defer cancel()
	var n news
	data, err := json.Marshal(question{Order: o, Most: ws.most})
	if err == nil {
		data, err = w.partner.Ask(ctx, data)
	}
	if err == nil {
		err = json.Unmarshal(data, &n)
	}
	ws.mu.Lock()
	defer ws.mu.Unlock()
	if err != nil {
		ws.lose(w, err)
		return err
	}
	for _, d := range n.Ended {
		if waiting := w.awaited[d.Number]; waiting != nil {
			waiting <- d
		}
	}
	n.Ended = nil
	w.news = n
	return nil
}

// lose gives a worker up. The mutex must be held.
func (ws *Workers) lose(w *remote, why error) {
	at := slices.Index(ws.all, w)
	if at < 0 {
		return
	}
	ws.all = slices.Delete(ws.all, at, at+1)
	close(w.gone)
	ws.lost(w.on.Describe().Name, why)
}

// reserve waits for a worker with room, and returns the number for its order, and where the run will arrive.
func (ws *Workers) reserve(ctx context.Context) (*remote, int, chan delivery, error) {
	for {
		ws.mu.Lock()
		left := len(ws.all)
		if at := slices.IndexFunc(ws.all, func(w *remote) bool { return w.news.Room }); at >= 0 {
			defer ws.mu.Unlock()
			w, arrival := ws.all[at], make(chan delivery, 1)
			ws.numbered++
			w.news.Room, w.awaited[ws.numbered] = false, arrival
			return w, ws.numbered, arrival, nil
		}
		ws.mu.Unlock()
		if left == 0 {
			return nil, 0, nil, errAllLost
		}
		if err := sleep.For(ctx, pollEvery); err != nil {
			return nil, 0, nil, err
		}
	}
}

var errLost = errors.New("the worker is lost")

// carryOut has a worker carry out a run, and stores it here. If that worker is lost, another one begins the run again.
func (ws *Workers) carryOut(ctx context.Context, ready *Ready) (*harness.Recorded, error) {
	for {
		recorded, err := ws.try(ctx, ready)
		if !errors.Is(err, errLost) {
			return recorded, err
		}
	}
}

func (ws *Workers) try(ctx context.Context, ready *Ready) (*harness.Recorded, error) {
	w, number, arrival, err := ws.reserve(ctx)
	if err != nil {
		return nil, err
	}
	defer func() {
		ws.mu.Lock()
		defer ws.mu.Unlock()
		delete(w.awaited, number)
	}()
	o, err := ready.orderFor(ctx, w.on)
	if err != nil && !w.on.Lost() {
		return nil, err
	}
	o.Number = number
	if ws.ask(context.WithoutCancel(ctx), w, o) != nil {
		return nil, errLost
	}
	select {
	case d := <-arrival:
		return ready.adopt(d, w.on.Describe().Name)
	case <-w.gone:
		return nil, errLost
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// orderFor copies what the run needs to a machine, and returns its order. That isn't nil, even with an error.
func (ready *Ready) orderFor(ctx context.Context, on machine.Machine) (o *order, err error) {
	install := func(path string) (there string) {
		if path != "" && err == nil {
			there, err = on.Install(ctx, path)
		}
		return there
	}
	s := *ready.Scenario
	s.Target = ready.servers
	o = &order{}
	if ready.Schedule != nil {
		o.Schedule = new(ready.Schedule.String())
	}
	if s.Target.Etcd != "" {
		s.Target.Binary, err = releases.Server(ctx, s.Target.Etcd, nil)
	}
	s.Target.Binary, s.Target.Etcd = install(s.Target.Binary), ""
	names := s.Target.OtherBuilds()
	if store := ready.store; store != nil {
		others, _ := ready.runner.otherBuildsOf(s.Target) // Admit has found them
		o.Stores = []installedStore{installStore(store.OwnBuild(), s.Target.Name, install)}
		o.Stores[0].Name = s.Target.Name
		for i, b := range slices.DeleteFunc(slices.Clone(store.Builds), func(b target.Build) bool { return b.Own }) {
			o.Stores = append(o.Stores, installStore(b.Store, others[i].Target.Name, install))
			names[i] = others[i].Pinned
		}
	}
	for i, name := range names {
		if ready.store == nil && filepath.IsAbs(name) {
			names[i] = install(name)
		}
	}
	s.Target.RenameOtherBuilds(names)
	o.Scenario = s.YAML()
	return o, err
}

// installStore copies the files and the programs of one build to a worker's machine.
func installStore(store *target.Store, file string, install func(path string) string) installedStore {
	there := installedStore{Name: install(file), Store: new(*store)}
	there.Store.Simulate = target.Packages{} // the programs are built here
	for _, path := range there.Store.Named() {
		if _, absent := os.Stat(path); absent == nil {
			install(path)
		}
	}
	there.Store.Folder = filepath.Dir(there.Name)
	there.Built.Server, there.Built.Client = install(store.Built.Server), install(store.Built.Client)
	return there
}

// adopt stores a worker's run under the name that it had there, with the scenario that repeats it here.
func (ready *Ready) adopt(d delivery, machine string) (*harness.Recorded, error) {
	if d.Failure != "" {
		return nil, fmt.Errorf("on %s: %s", machine, d.Failure)
	}
	if d.Files == nil || !filepath.IsLocal(d.ID) {
		return nil, fmt.Errorf("the worker on %s sent no run", machine)
	}
	d.Files[harness.ScenarioFile] = ready.Scenario.YAML()
	delete(d.Files, store.ManifestFile)
	folder := filepath.Join(ready.runner.Root, ready.Scenario.Name, d.ID)
	if err := d.Files.Write(folder); err != nil {
		return nil, err
	}
	run, err := store.Open(ready.runner.Root, folder)
	if err != nil {
		return nil, err
	}
	return harness.Adopt(run, nil, "the run was executed on "+machine+", beside others")
}
