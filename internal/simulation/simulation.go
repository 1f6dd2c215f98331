package simulation

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"sync"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Simulator builds and runs simulations. It is safe for concurrent use, and each run takes one processor. It builds each program once, so it
// doesn't notice later changes of the source code.
type Simulator struct {
	// Source is whitewater.Source(). It is required.
	Source fs.FS
	// Building is called with each step of a build; nil = not needed.
	Building func(step string)
	// Workers carry out the runs, without showing their progress; nil = this machine does.
	Workers *Workers
	// Count has the members count their work. That takes a build of its own, and a scenario without faults. A scenario with a claim about
	// work is always counted.
	Count bool
	// Covered are packages that get coverage counters beside the server's own, if that is built from a directory.
	Covered []string

	mu    sync.Mutex // one build at a time
	wish  wish
	tool  *toolchain
	built map[source]program

	version string // simulate.version of the run that is replayed

	processors  processors
	determinism determinismChecks
}

// Config is one run to be carried out. Scenario and Store are required.
type Config struct {
	Scenario *scenarios.Scenario // its seed is set
	Target   *target.Store       // of the scenario's target file; nil = it has none
	// EtcdBuilds has a target for each of the scenario's OtherBuilds, if those are of etcd. A target file's are in Target.
	EtcdBuilds []scenarios.Target
	Store      string           // the folder of all runs
	Schedule   nemesis.Schedule // in place of the scenario's faults; nil = the scenario's
	Progress   progress.Display // nil = not shown
	Halt       *Halt            // nil = the run isn't halted; workers can't halt one
	// Began is called with the run's folder before anything is started in it.
	Began func(*store.Run)

	probe bool // it probes what operations wait for
}

// Run is harness.Run in simulated time. It builds the programs first if necessary. What a simulation can't do is refused with an error that
// is ErrImpossible.
func (s *Simulator) Run(ctx context.Context, cfg Config) (*harness.Recorded, error) {
	p, err := s.prepare(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if p.tracing != nil {
		p.tracing.inexact = s.checkDeterminism(ctx, cfg).Inexact
	}
	carryOut := func(run *store.Run) error { return s.carryOut(ctx, p, run, cfg) }
	if s.Workers != nil {
		delivered, err := s.Workers.carryOut(ctx, p)
		if err != nil {
			return nil, err
		}
		carryOut = delivered.store
	}
	run, err := store.Create(cfg.Store, cfg.Scenario.Name, p.meta)
	if err != nil {
		return nil, err
	}
	if cfg.Began != nil {
		cfg.Began(run)
	}
	if err := p.describe(run, cfg); err != nil {
		return nil, err
	}
	caution := warning
	if p.orders != nil {
		caution = countedWarning
	}
	recorded, err := harness.Adopt(run, carryOut(run), caution)
	if err != nil {
		return nil, fmt.Errorf("read the simulated run: %w", err)
	}
	if p.tracing != nil {
		err = jsonfile.Write(run.Write, recordFile, p.record()) // it now has the files that were read
		if p.tracing.inexact != "" && p.tracing.report.Problem == "" {
			p.warn("replays won't be exact: %s", p.tracing.inexact)
		}
	}
	for _, text := range p.warnings {
		recorded.Warn(text)
	}
	if p.orders != nil {
		s.writeWork(ctx, p, cfg, recorded)
	}
	if cfg.Scenario.Timing.Trace && err == nil {
		err = p.writeTrace(run, &recorded.History.Meta)
	}
	if cfg.Scenario.Timing.Races && err == nil {
		err = p.writeConflicts(run)
	}
	os.Remove(run.File(notesFile))
	recorded.Schedule = p.schedule
	return recorded, err
}

// carryOut runs a simulation on a processor of this machine.
func (s *Simulator) carryOut(ctx context.Context, p *prepared, run *store.Run, cfg Config) error {
	processor, release := s.processors.take(procs.Processors(), procs.CurrentProcessor())
	defer release()
	releaseMemory()
	return p.carryOut(ctx, run, &follower{progress: cfg.Progress, halt: cfg.Halt, processor: processor})
}

// Build builds the programs that a run needs, so that Run needn't.
func (s *Simulator) Build(ctx context.Context, cfg Config) error {
	_, err := s.prepare(ctx, cfg)
	return err
}

const (
	warning        = "time was simulated: rates and latencies say nothing about the store's speed"
	countedWarning = "work was counted in simulated time: it doesn't show waits for locks, cache misses, or the speed of disks and networks"
)
