package harness

import (
	"errors"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/harness/internal/faults"
	"github.com/whitewater-kv/whitewater/harness/internal/judge"
	"github.com/whitewater-kv/whitewater/harness/internal/load"
	"github.com/whitewater-kv/whitewater/harness/internal/powercut"
	"github.com/whitewater-kv/whitewater/harness/internal/quota"
	"github.com/whitewater-kv/whitewater/harness/internal/survey"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/internal/simulation/inventory"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Files of a run's folder that the harness writes itself.
const (
	ScenarioFile  = "scenario.yaml"    // resolved: it runs again as it is
	ScheduleFile  = judge.ScheduleFile // the faults, a line each
	logFile       = "whitewater.log"
	clientLogFile = "client.log"
	clientsFolder = "clients" // what client programs wrote to stderr

	commandsFolder = faults.CommandsFolder // the output of the commands of faults: 0.log for the first step of the schedule
	generatorsLog  = load.GeneratorsLog    // what load generators wrote to stderr, if anything
	fileLogFile    = powercut.FileLogFile  // what the members did to their files, if the run checks power cuts
	ActivitiesFile = survey.ActivitiesFile // the FileActivities of a simulated run with overtime
)

// Config is one run to be carried out. Scenario, Driver, and Store are required.
type Config struct {
	Scenario *scenarios.Scenario // its seed is set
	Driver   cluster.Driver
	Store    string           // the folder of all runs
	Client   *clients.Program // sends the load's operations; nil = the driver's own client
	// Generators is the number of processes that send the load; 0 or 1 = this one does. The program must call MaybeGenerate first in main.
	Generators int
	Schedule   nemesis.Schedule // in place of the scenario's faults, for a replay; nil = the scenario's
	Progress   progress.Display // nil = not shown
	// Began is called with the run's folder before anything is started in it.
	Began func(*store.Run)
	// Live is called with the new records, at least once a second; nil = not needed. An error ends the run.
	Live func([]history.Record) error
	// Preparing is told how far a long step before the launch is, possibly by several goroutines; nil = not needed.
	Preparing func(what string, done, of int64)
	// Streamed keeps only what is in flight, so that the run may have any length. Recorded.Stream then reads the history from its file.
	// A run that checks power cuts keeps its history anyway.
	Streamed bool
	// Simulated says that this is the harness inside a simulation. Its history doesn't name the run, so that it is the same in any folder.
	Simulated bool
	// Inventory asks a member what it holds; nil = that isn't possible.
	Inventory inventory.Taker
	// Quota helps to keep the load from filling an existing cluster.
	Quota Quota
}

// Quota is what the caller knows about the space in an existing cluster. The zero value will do.
type Quota = quota.Quota

// FileActivity is work of a member that begins by creating, renaming, or removing a file. A hunt interrupts such work at each of its steps.
type FileActivity = survey.FileActivity

// Errors of checking power cuts.
var (
	// ErrNoFileLog is the error of a run that didn't record what its members did to their files.
	ErrNoFileLog = powercut.ErrNoFileLog
	// ErrNoPowerCuts is the error of a driver that can't check them.
	ErrNoPowerCuts = powercut.ErrNoPowerCuts
)

// ErrOtherFiles is the error of a run that should check power cuts, and has faults that change members' files or releases.
var ErrOtherFiles = errors.New("power cuts can't be checked in a run with faults that change disks, files, or releases, or with the remove fault " +
	"for a target file: the record of file operations doesn't include their changes")

// Unrecordable reports whether a scenario checks power cuts, and its faults change files in a way that isn't recorded; see ErrOtherFiles.
func Unrecordable(s *scenarios.Scenario, faults nemesis.Schedule) bool {
	wipes := traits.Of(s.Target.Name).Has(traits.Described) && faults.Needs(nemesis.Upkeep)
	return s.Checker.PowerCuts && (wipes || faults.Needs(nemesis.Disks, nemesis.Files, nemesis.Releases))
}

// check returns an error that names what a program forgot to set.
func (cfg Config) check() error {
	switch {
	case cfg.Scenario == nil:
		return errors.New("harness.Config: Scenario is missing")
	case cfg.Driver.Launch == nil:
		return errors.New("harness.Config: Driver has no Launch function")
	case cfg.Store == "":
		return errors.New("harness.Config: Store is missing: the directory for all runs")
	case cfg.Generators > 1 && !canGenerate.Load():
		return errors.New("harness.Config: Generators needs a call to harness.MaybeGenerate at the start of main or TestMain")
	case cfg.Scenario.Checker.PowerCuts && cfg.Driver.PowerCuts == nil:
		return ErrNoPowerCuts
	}
	return nil
}
