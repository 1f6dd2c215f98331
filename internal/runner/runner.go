package runner

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Runner has what the runs of one command or test share. Several of them may go on at once.
type Runner struct {
	Drivers []cluster.Driver // the stores that need no target file
	Etcd    *Etcd            // nil = the program doesn't have etcd, as in Go tests

	Root        string // the directory of all runs
	Keep        harness.Keep
	Generators  int // number of processes that send the load: 1 or more
	Simulated   bool
	Simulator   simulation.Simulator // its Building also shows the builds for real time
	Workers     *Workers             // carry out the runs in real time; nil = this machine does
	UsesWorkers bool                 // other machines carry out the runs, although their workers may not have been started yet
	Connects    bool                 // the store is already running, so its target file needs no command
	Original    *Original            // nil = the runs don't replay a simulated one

	// These may be nil.
	Site        func() Site                                                       // says where members will run; by default, on this machine
	Amend       func(*target.Store)                                               // changes what a target file says
	AmendOthers func(*target.Store)                                               // does that for the target files of upgrades
	Place       func(*scenarios.Scenario, cluster.Driver) (cluster.Driver, error) // decides where members run

	stores, texts             sync.Map // the target files and scenario files that were read, by name
	sums                      sync.Map // of the files of stores, by path
	otherBuilds, sharedBuilds sync.Map // see findBuild
	binaries                  sync.Map // see EtcdBinary
	servers                   sync.Map // the first brief run of each target file

	namesFaults atomic.Bool // the command has a list of random faults, so each run needs all of them
}

// Site is what a runner must know about the place of members.
type Site struct {
	Remote bool                   // it isn't this machine
	Lacks  capability.Declaration // nil = nothing
}

func (r *Runner) site() Site {
	if r.Site == nil {
		return Site{}
	}
	return r.Site()
}

// Etcd has the functions of package cluster/etcd that scenarios may need. Importing it would link etcd into every Go test.
type Etcd struct {
	Compatible func(cluster.Driver) cluster.Driver
	FindClient func(command string) (clients.Program, bool)
	Etcdctl    func(ctx context.Context, args []string, building func(string)) (string, error)
	Outside    func(originals []string, dir string) error
	// Examine returns the number of data directories among some paths, and if it is asked to, the release that wrote them.
	Examine func(paths []string, withVersion bool) (folders int, version string, err error)
}

// OwnClient is the name of Whitewater's own client.
const OwnClient = "whitewater"

// HasClientProgram reports whether a scenario names another client than Whitewater's own.
func HasClientProgram(s *scenarios.Scenario) bool {
	return s.Target.Client != "" && s.Target.Client != OwnClient
}

// BuiltIn reports whether a name is that of a built-in scenario, and not a file of the user's.
func BuiltIn(name string) bool {
	return slices.Contains(scenarios.Builtin(), name) || slices.Contains(scenarios.Catalogue(), name)
}

// Spent is the CPU time that this program and its runs have used so far, on all machines.
func (r *Runner) Spent() time.Duration {
	if r.Workers == nil {
		return r.Simulator.Spent()
	}
	return r.Simulator.Spent() + r.Workers.Spent()
}

// Names returns the words that scenarios and flags may use.
func (r *Runner) Names() scenarios.Names {
	names := harness.Names()
	if r.Etcd != nil { // a Go test replaces the store that a scenario names
		for _, d := range r.Drivers {
			names.Targets = append(names.Targets, d.Name)
		}
	}
	return names
}

// vetting returns the names with the checks of releases and clients, for files that are about to be used.
func (r *Runner) vetting() scenarios.Names {
	names := r.Names()
	names.Client, names.Release = r.checkStoreClient, checkRelease
	return names
}

// Load returns a new copy of a scenario, or all errors in its file.
func (r *Runner) Load(name string) (*scenarios.Scenario, error) {
	text, err := readOnce(&r.texts, name, func() ([]byte, error) {
		_, text, err := scenarios.Source(name)
		return text, err
	})
	if err != nil {
		return nil, failure.Usage(err)
	}
	if BuiltIn(name) {
		name += ".yaml"
	}
	s, err := scenarios.Parse(name, text, r.vetting())
	if s == nil {
		return nil, failure.Usage(err)
	}
	if s.IsFinding() {
		regression.Locate(s, name)
	}
	if err == nil { // otherwise, it may have steps that couldn't be read
		err = checkNames(s)
	}
	return s, failure.Usage(errors.Join(err, checkClaims(s)))
}

// Store returns a new copy of the store that a target file describes, or nil if the name isn't that of a file.
func (r *Runner) Store(name string) (*target.Store, error) {
	if !scenarios.IsTargetFile(name) {
		return nil, nil
	}
	store, err := r.unamended(name)
	if err == nil && r.Amend != nil {
		r.Amend(store)
	}
	return store, err
}

// unamended returns a new copy of what a target file says.
func (r *Runner) unamended(name string) (*target.Store, error) {
	read, err := r.ReadStore(name)
	if err != nil {
		return nil, failure.Usage(err)
	}
	if len(read.Command) == 0 && !r.Connects {
		return nil, failure.Usagef("target %s: missing command: it starts a member; "+
			"to measure a store that is already running, use bench --endpoints", name)
	}
	store := *read
	if r.Connects {
		store.Compose = nil // the user has started the cluster
	}
	if err := LoadCompose(&store); err != nil {
		return nil, err
	}
	return &store, nil
}

// ReadStore reads a target file of any name.
func (r *Runner) ReadStore(file string) (*target.Store, error) {
	return readOnce(&r.stores, file, func() (*target.Store, error) { return scenarios.LoadTarget(file, r.vetting()) })
}

// readOnce keeps what a file says, so that an edit doesn't change the later runs of a command.
func readOnce[T any](files *sync.Map, name string, read func() (T, error)) (T, error) {
	once, _ := files.LoadOrStore(name, sync.OnceValues(read))
	return once.(func() (T, error))()
}
