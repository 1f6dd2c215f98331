package runner

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/machine/capacity"
	"github.com/whitewater-kv/whitewater/internal/machine/dialog"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/records/runfiles"
	"github.com/whitewater-kv/whitewater/internal/runner/builds"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// workerVariable is set in the environment of a process that should carry out runs in real time for another machine.
const workerVariable = "WHITEWATER_REAL_TIME_WORKER"

// question is what a worker is asked. One without an order only fetches the news.
type question struct {
	Order *order
	Most  int // clusters at once; 0 = as many as the machine can carry
}

// order is a run for a worker, with the paths of its machine.
type order struct {
	Number   int
	Scenario []byte
	Schedule *string // in place of the scenario's faults
	// Stores has that of the target file, and then those of its other builds. It is empty for a built-in store.
	Stores []installedStore
}

// installedStore is a build whose files are on a worker's machine.
type installedStore struct {
	Name  string // of its target file
	Store *target.Store
	Built struct{ Server, Client string }
}

// news is a worker's answer.
type news struct {
	Room  bool // for another run
	Most  int  // runs that it will ever have at once
	Spent time.Duration
	Ended []delivery
	// Missing is what the machine doesn't allow. Only the first answer has it.
	Missing []capability.Missing
}

// delivery is a run that a worker has carried out.
type delivery struct {
	Number  int
	ID      string
	Files   runfiles.Files
	Failure string // why there is no run
}

// worker carries out runs side by side, as many as its machine can carry.
type worker struct {
	newRunner func() *Runner
	limit     *capacity.Limit // nil until the first question
	stop      func()

	mu      sync.Mutex
	running int
	room    bool // the limit has admitted a run that hasn't come yet
	ended   []delivery
}

// workerRuns is the directory for runs in the worker's own one.
const workerRuns = "runs"

// MaybeWork carries out runs, if Workers have started this process for that, and reports whether they have. Programs that use Workers
// call it first in main. Members die with the process, so it doesn't wait for its runs when its input ends.
func MaybeWork(newRunner func() *Runner) bool {
	if os.Getenv(workerVariable) == "" {
		return false
	}
	os.Unsetenv(workerVariable)
	w := &worker{newRunner: newRunner, stop: func() {}}
	if err := dialog.Serve(os.Stdin, os.Stdout, w.answer); err != nil {
		fmt.Fprintln(os.Stderr, "whitewater's worker:", err)
	}
	w.stop()
	return true
}

func (w *worker) answer(asked []byte) []byte {
	var q question
	if err := json.Unmarshal(asked, &q); err != nil {
		return []byte(err.Error()) // the asker fails to read that, and gives the machine up
	}
	var missing []capability.Missing
	if w.limit == nil {
		missing = capability.Fill(capability.Machine, thisMachine, everySubject()).Missing
		w.limit, w.stop = capacity.Watch(workerRuns, q.Most)
	}
	usage, _ := procs.ReadOwnUsage()
	w.mu.Lock()
	defer w.mu.Unlock()
	if q.Order != nil {
		w.running, w.room = w.running+1, false
		go w.carryOut(q.Order)
	}
	w.room = w.room || w.limit.Admits(w.running)
	answer, _ := json.Marshal(news{ // it can't fail
		Room: w.room, Most: w.limit.Most(), Spent: usage.Spent(procs.Usage{}, os.Getpid()), Ended: w.ended, Missing: missing,
	})
	w.ended = nil
	return answer
}

func (w *worker) carryOut(o *order) {
	d := delivery{Number: o.Number}
	run, err := o.record(context.Background(), w.newRunner())
	if err == nil {
		d.ID = run.ID()
		d.Files, err = runfiles.Read(os.DirFS(run.Path()))
		_ = store.Remove(run.Path()) // what is left goes with the worker's directory
	}
	if err != nil {
		d = delivery{Number: o.Number, Failure: err.Error()}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.running, w.ended = w.running-1, append(w.ended, d)
}

// record carries out the run, and stores it without judging it.
func (o *order) record(ctx context.Context, r *Runner) (*store.Run, error) {
	s, err := scenarios.Parse(harness.ScenarioFile, o.Scenario, scenarios.Names{})
	if err != nil {
		return nil, err
	}
	job := campaign.Job{Scenario: s}
	if o.Schedule != nil {
		steps, err := nemesis.ParseSchedule(*o.Schedule)
		if err != nil {
			return nil, err
		}
		job.Schedule = append(nemesis.Schedule{}, steps...)
	}
	r.Root, r.Keep = workerRuns, harness.KeepNever
	o.shareStores(r, s.Target)
	ready, err := r.Prepare(ctx, job)
	if err != nil {
		return nil, err
	}
	recorded, err := ready.record(ctx, harness.Config{})
	if err != nil {
		return nil, err
	}
	return recorded.Run, recorded.Run.Finish()
}

// shareStores has a runner use the order's stores for the builds of a target, because their names mean nothing on its machine.
func (o *order) shareStores(r *Runner, t scenarios.Target) {
	for i, installed := range o.Stores {
		installed.Store.Built = installed.Built
		r.stores.Store(installed.Name, func() (*target.Store, error) { return installed.Store, nil })
		if i > 0 {
			r.ShareBuild(&builds.Build{Target: scenarios.Target{Name: installed.Name}, Pinned: t.OtherBuilds()[i-1]})
		}
	}
}
