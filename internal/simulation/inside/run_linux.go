//go:build !whitewater_portable

package inside

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/signal"
	"path"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
	"github.com/whitewater-kv/whitewater/internal/stores/maelstrom"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// EtcdCompatible is etcd.Compatible in a harness that links etcd's client. Only a target file with "api: etcd" needs it.
var EtcdCompatible func(cluster.Driver) cluster.Driver

// ClientOf is storeclient.Of. The harness's main function sets it, so that the packages which only start simulations don't link gRPC.
var ClientOf func(*scenarios.Scenario, *target.Store) (clients.Program, error)

// Run carries out the job, with this driver unless the job has a store. It writes News to out. SIGINT ends the load early.
func Run(out io.Writer, driver cluster.Driver) error {
	job, cfg, err := readJob()
	if err != nil {
		return err
	}
	var plan simulated.Plan
	data, err := os.ReadFile(PlanFile)
	if err != nil {
		return fmt.Errorf("read the plan: %w", err)
	}
	copy(plan.Bytes(), data)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	signal.Notify(make(chan os.Signal, 1), syscall.SIGQUIT) // it asks the other processes for their stacks

	conductor, news := simulated.NewConductor(seed.Seed(cfg.Scenario.Seed), &plan), &reporter{to: json.NewEncoder(out)}
	running, end := context.WithCancel(context.Background())
	var beside sync.WaitGroup
	defer beside.Wait()
	defer end()
	ended := make(chan error, 2)
	beside.Go(func() {
		if call := conductor.Conduct(running); call != nil {
			news.send(News{Refused: call})
			ended <- fmt.Errorf("%s made a system call that isn't simulated: %s", call.Process, call.Call)
		} else if p := conductor.Problem(); p != nil {
			news.send(News{Problem: p})
			ended <- fmt.Errorf("%s: %s", p.Process, p.What)
		}
	})
	beside.Go(func() { news.keepAlive(running) })
	// After that, no process runs any more, so nothing that the run might still record would be true. It isn't waited for then.
	go func() { ended <- carryOut(ctx, job, cfg, driver, conductor, news) }()
	return <-ended
}

func carryOut(ctx context.Context, job Job, cfg harness.Config, driver cluster.Driver, conductor *simulated.Conductor, news *reporter) error {
	tools := conductor.Machine("/", slog.New(slog.DiscardHandler))
	if job.Store != nil {
		driver = job.Store.Driver(cfg.Scenario.Load.Level)
		maelstrom.UseProgram(path.Join(Programs, Server))
		if job.Store.API != "" {
			driver = EtcdCompatible(driver)
		} else if err := useClient(ctx, &cfg, job, tools); err != nil {
			return err
		}
	}
	traffic := newRecording()
	cfg.Driver, cfg.Progress = simulate(job, traffic.of(driver), conductor, tools), news
	cfg.Inventory = conductor.Inventory
	cfg.Began = func(run *store.Run) { news.send(News{Stored: run.Path()}) }
	if job.Counted {
		cfg.Live = announceEnd(&cfg.Scenario.Load)
	}
	recorded, err := harness.Run(ctx, cfg)
	traffic.stop()
	if err != nil {
		return err
	}
	traffic.store(recorded.Run)
	return recorded.Run.Flush()
}

func readJob() (job Job, cfg harness.Config, err error) {
	if err := jsonfile.Read(JobFile, &job); err != nil {
		return job, cfg, fmt.Errorf("read the job: %w", err)
	}
	cfg = harness.Config{Store: runs, Simulated: true}
	if cfg.Scenario, err = scenarios.Parse(harness.ScenarioFile, []byte(job.Scenario), scenarios.Names{}); err != nil {
		return job, cfg, err
	}
	schedule, err := nemesis.ParseSchedule(job.Schedule)
	cfg.Schedule = append(nemesis.Schedule{}, schedule...) // nil would mean the scenario's faults
	return job, cfg, err
}

// simulate returns a driver whose programs all run in the simulation.
func simulate(job Job, d cluster.Driver, conductor *simulated.Conductor, tools *simulated.Machine) cluster.Driver {
	launch := d.Launch
	d.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		spec.Site, spec.Tools = conductor.OpenSite, &cluster.Tools{Find: findProgram, Run: tools.Run}
		spec.KeepData = true // the verdict decides that later
		spec.Net = job.Store != nil && !spec.Direct
		c, err := launch(ctx, spec)
		if err != nil {
			return nil, err
		}
		if c.Doomed = conductor.Doomed; job.Store != nil {
			c.Version = cmp.Or(c.Version, job.Store.Simulate.Version)
		}
		return c, nil
	}
	return d
}

func findProgram(_ context.Context, release, program string) (string, error) {
	for _, name := range []string{program + "-" + release, program} {
		if _, err := os.Stat(path.Join(Programs, name)); err == nil {
			return path.Join(Programs, name), nil
		}
	}
	return "", fmt.Errorf("%s %s wasn't built for the simulation", program, release)
}

// useClient has the store's client program send the load.
func useClient(ctx context.Context, cfg *harness.Config, job Job, on *simulated.Machine) error {
	client, err := ClientOf(cfg.Scenario, job.Store)
	if err != nil {
		return err
	}
	client.Path, client.Args = path.Join(Programs, Client), nil
	client.Start = func(c machine.Command) (p machine.Process, in, out net.Conn, err error) {
		c.Name = strings.TrimPrefix(c.Name, "/")
		return on.StartWithStreams(c)
	}
	cfg.Client = &client
	return fit.Handshake(ctx, cfg.Scenario, job.Store, &client)
}

// reporter implements progress.Display. It always writes the same, whatever is shown of it.
type reporter struct {
	mu sync.Mutex
	to *json.Encoder
}

func (r *reporter) send(n News) {
	r.mu.Lock()
	defer r.mu.Unlock()
	_ = r.to.Encode(n) // a run doesn't need its display
}

func (r *reporter) Show(s progress.Snapshot)            { r.send(News{Snapshot: &s}) }
func (r *reporter) Event(at time.Duration, text string) { r.send(News{Event: text, At: at}) }
func (*reporter) Close()                                {}

// keepAlive shows that simulated time passes.
func (r *reporter) keepAlive(ctx context.Context) {
	sleep.Every(ctx.Done(), time.Second, func() { r.send(News{}) })
}
