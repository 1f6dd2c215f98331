package simulation

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/dialog"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/records/runfiles"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
	"github.com/whitewater-kv/whitewater/store"
)

// workerVariable is set in the environment of a process that should carry out simulations for another machine.
const workerVariable = "WHITEWATER_SIMULATION_WORKER"

// order is a simulation for a worker, with the paths of its machine. One without a Job only asks for the number of processors.
type order struct {
	Job      []byte
	Plan     simulated.Plan
	Seed     uint64
	Programs map[string]string
	Here     string
	Folders  map[string]string // of other builds, by their links

	MemoryPerOperation int64
	Place              int // of the worker among those of its machine
}

// delivery is a worker's answer.
type delivery struct {
	Processors int
	Failure    string // why the machine can't carry out simulations

	Files   runfiles.Files // of the run, without the members' data
	Worked  bool           // an operation was recorded
	Problem string         // what kept the simulation from its end
	Spent   time.Duration  // processor time
}

// MaybeWork carries out simulations, if Workers have started this process for that, and reports whether they have. Programs that use
// Workers call it first in main.
func MaybeWork() bool {
	if os.Getenv(workerVariable) == "" {
		return false
	}
	os.Unsetenv(workerVariable)
	var codec dialog.Codec
	serve := func(question []byte) []byte { return answer(&codec, question) }
	if err := dialog.Serve(os.Stdin, os.Stdout, serve); err != nil {
		fmt.Fprintln(os.Stderr, "whitewater's worker:", err)
	}
	return true
}

func answer(codec *dialog.Codec, question []byte) []byte {
	var o order
	d := delivery{Processors: runtime.GOMAXPROCS(0)}
	err := codec.Decode(question, &o)
	if err == nil && o.Job != nil {
		before := spentHere()
		err = o.carryOut(&d)
		d.Spent = spentHere() - before
	}
	if err != nil {
		d = delivery{Failure: err.Error()}
	}
	return codec.Encode(d)
}

func (o *order) carryOut(d *delivery) error {
	const runs = "runs" // in the worker's own folder
	defer os.RemoveAll(runs)
	p := &prepared{meta: history.Meta{Seed: o.Seed}, job: o.Job, plan: o.Plan, programs: map[string]program{}, here: o.Here, memoryPerOperation: o.MemoryPerOperation}
	p.folders = o.Folders
	for name, path := range o.Programs {
		p.programs[name] = program{path: path}
	}
	run, err := store.Create(runs, "simulated", p.meta)
	if err != nil {
		return err
	}
	defer run.Finish()
	f := &follower{processor: anyProcessor}
	if allowed := procs.Processors(); len(allowed) == d.Processors && o.Place < len(allowed) { // otherwise, it shares them with other containers
		f.processor = allowed[o.Place]
	}
	problem := p.carryOut(context.Background(), run, f)
	if problem != nil && f.stored == "" {
		return problem
	}
	if d.Worked = f.worked; problem != nil {
		d.Problem = problem.Error()
	}
	d.Files, err = runfiles.Read(os.DirFS(run.Path()))
	return err
}

// spentHere is the processor time that this process and its simulations have used so far.
func spentHere() time.Duration {
	usage, _ := procs.ReadOwnUsage() // Linux has it, and simulations need Linux
	return usage.Spent(procs.Usage{}, os.Getpid())
}
