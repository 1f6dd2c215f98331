package simulation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
	"github.com/whitewater-kv/whitewater/store"
)

// logFile has what the harness inside wrote to stderr. A run only has it if that is anything.
const logFile = "simulation.log"

// epoch is when every simulation begins.
var epoch = time.Unix(wire.Epoch, 0).UTC()

// Epoch returns the time at which every simulation begins.
func Epoch() time.Time { return epoch }

// conductorStart returns what the harness inside is started with.
func conductorStart(seed uint64) wire.Start {
	const firstPort, pid = 25_000, 4242
	start := wire.Start{Magic: wire.Magic, Seed: seed, Now: epoch.UnixNano(), FirstPort: firstPort, PID: pid, IP: wire.Loopback}
	copy(start.Host[:], simulated.HostName)
	return start
}

// A simulation is stuck if one simulated second takes this much processor time, or this much real time.
const (
	stuckBusy = time.Minute
	stuckIdle = 10 * time.Minute
	// interruptPatience is the silence after which an interrupted simulation is killed. It may just be slow.
	interruptPatience = 5 * time.Second

	lookEvery  = time.Second
	spentEvery = 10 * time.Second // of a silence; reading the processor time takes up to a millisecond
)

// follower runs the harness inside, and reads its news.
type follower struct {
	progress  progress.Display // nil = not shown
	processor int              // on which it runs, or anyProcessor
	halt      *Halt            // nil = there is none
	unwatched atomic.Bool      // simulated time may stand still
	heard     atomic.Int64     // how many lines
	ops       atomic.Int64     // so far
	at        atomic.Int64     // the simulated time of the last event
	perOp     int64            // bytes of memory that each explains
	allowance int64            // further bytes
	stored    string           // the run's folder, as the simulation sees it; "" = it has none
	worked    bool             // an operation was recorded
	problem   *simulated.Problem
}

// run returns when the simulation has ended. If ctx ends first, its load ends early.
func (f *follower) run(ctx context.Context, p *prepared, stage string, run *store.Run) error {
	start := conductorStart(p.meta.Seed)
	f.perOp = p.memoryPerOperation
	if p.tracing != nil {
		f.allowance = p.tracing.memory
	}
	proc, input, news, err := procs.StartWithPipes(procs.Command{
		Name: "the simulation", Path: p.programs[harnessName].path, Dir: stage, Log: run.File(logFile), Own: run.Own,
		Env: append([]string{"TMPDIR=" + inside.Temp}, simulated.RuntimeEnv...),
	})
	if err != nil {
		return err
	}
	defer news.Close()
	defer input.Close()
	_, _ = input.Write(wire.Bytes(&start)) // it fits into the pipe, and an early end of the process is reported below
	if f.processor != anyProcessor {
		_ = proc.Pin(f.processor) // that only makes it faster
	}
	var reading sync.WaitGroup
	var haltErr error
	reading.Go(func() {
		f.read(news, func() {
			defer input.Close() // that ends the halt
			haltErr = f.standStill(ctx, p, stage)
		})
	})
	err = f.await(ctx, proc, harness.RoomLeft(run))
	reading.Wait()
	err = errors.Join(err, haltErr)
	said := proc.Tail(1 << 20)
	if len(said) == 0 {
		os.Remove(run.File(logFile))
	}
	if f.problem != nil {
		return errorOf(f.problem)
	}
	if exit, _ := proc.Exit(); err == nil && exit.Status != "exit status 0" && !exit.Asked && (ctx.Err() == nil || f.stored != "") {
		err = fmt.Errorf("the simulation ended with %s: %s", exit.Status, strings.Join(said[:min(len(said), 3)], " | "))
	}
	return err
}

func errorOf(p *simulated.Problem) error {
	return &cluster.EnvironmentError{Doing: "simulate " + p.Process, Err: problems.SimulatorLimit(p.What), Hint: p.Hint}
}

// standStill shows the halted processes to the caller.
func (f *follower) standStill(ctx context.Context, p *prepared, stage string) error {
	f.unwatched.Store(true)
	defer func() { f.unwatched.Store(f.halt.Debug) }()
	processes, err := p.halted(stage + simulated.TraceFile)
	if err == nil {
		f.halt.Then(ctx, processes)
	}
	return err
}

// read takes the news. The simulation stands still during a call of halted.
func (f *follower) read(from io.Reader, halted func()) {
	defer io.Copy(io.Discard, from) // the simulation must never wait for the display
	for lines := json.NewDecoder(from); ; f.heard.Add(1) {
		var news inside.News
		if lines.Decode(&news) != nil {
			return
		}
		if news.Snapshot != nil && news.Snapshot.Ops > 0 {
			f.worked = true
			f.ops.Store(int64(news.Snapshot.Ops))
		}
		switch {
		case news.Stored != "":
			f.stored = news.Stored
		case news.Refused != nil:
			f.problem = &simulated.Problem{
				Process: news.Refused.Process, What: "it made a system call that isn't simulated: " + news.Refused.Call,
				Hint: "turn off the feature that needs the call, or run in real time",
			}
		case news.Problem != nil:
			f.problem = news.Problem
		case news.Halted:
			halted()
		case f.progress == nil:
		case news.Snapshot != nil:
			f.progress.Show(*news.Snapshot)
		case news.Event != "":
			f.at.Store(int64(news.At))
			f.progress.Event(news.At, news.Event)
		}
	}
}

// await waits for the end of the process. The load ends early if ctx ends, or with an error if roomLeft returns one. A process that is stuck
// or grows without end is ended, also with an error.
func (f *follower) await(ctx context.Context, proc *procs.Process, roomLeft func() error) (problem error) {
	interrupt := func() { _ = proc.Interrupt() } // it may have ended already
	defer context.AfterFunc(ctx, interrupt)()
	look := time.NewTicker(lookEvery)
	defer look.Stop()
	spent := func() time.Duration {
		usage, _ := procs.ReadOwnUsage() // without it, only the real time counts
		return usage.Spent(procs.Usage{}, proc.PID())
	}
	var quiet silence
	for {
		select {
		case <-proc.Done():
			return problem
		case <-look.C:
		}
		if problem == nil {
			if problem = roomLeft(); problem != nil {
				interrupt()
			}
		}
		if p := runaway(heapsBelow(proc.PID()), f.allowance+f.ops.Load()*f.perOp); p != nil {
			dumpStacks(proc)
			return errorOf(p)
		}
		if f.unwatched.Load() && ctx.Err() == nil {
			quiet = silence{}
		}
		if quiet.stuck(f.heard.Load(), spent) {
			dumpStacks(proc)
			return quiet.suspect.stuck(quiet.length)
		}
		if ctx.Err() != nil && quiet.length >= interruptPatience {
			return errors.Join(problem, proc.Kill(context.WithoutCancel(ctx)))
		}
		f.findSuspect(&quiet, proc.PID())
	}
}

// findSuspect looks for the process that causes a silence, and says so as soon as there is one.
func (f *follower) findSuspect(quiet *silence, harness int) {
	switch {
	case quiet.length == 0 || quiet.length%suspectEvery != 0:
	case quiet.length == suspectEvery:
		quiet.usage, _ = procs.ReadOwnUsage() // without it, there is no suspect
	default:
		known := quiet.suspect.name != ""
		if quiet.suspect = busiest(harness, quiet.usage); !known && quiet.suspect.name != "" && f.progress != nil {
			f.progress.Event(time.Duration(f.at.Load()), quiet.suspect.name+" is using CPU while simulated time barely advances; it may be in a loop that never sleeps")
		}
	}
}

// silence is the time since a simulation's last line of news.
type silence struct {
	heard  int64         // how many lines came before
	length time.Duration // in real time
	spent  time.Duration // the simulation's processor time after the first spentEvery

	usage   procs.Usage // after the first suspectEvery
	suspect suspect
}

// stuck is called every lookEvery, with the number of lines so far. It reports whether the silence has lasted too long.
func (s *silence) stuck(heard int64, spent func() time.Duration) bool {
	if heard != s.heard {
		*s = silence{heard: heard}
		return false
	}
	if s.length += lookEvery; s.length%spentEvery != 0 {
		return false
	}
	now := spent()
	if s.length == spentEvery {
		s.spent = now
	}
	return now-s.spent >= stuckBusy || s.length >= stuckIdle
}

// dumpStacks ends all processes of a simulation so that they write their stacks. The harness comes last, because the others die with it.
func dumpStacks(proc *procs.Process) {
	for _, signal := range []syscall.Signal{syscall.SIGQUIT, syscall.SIGABRT, syscall.SIGKILL} {
		_ = proc.Signal(signal) // it may have ended already
		select {
		case <-proc.Done():
		case <-time.After(time.Second):
		}
	}
	<-proc.Done()
}
