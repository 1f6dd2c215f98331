package generate

import (
	"path/filepath"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Generator is one way to come up with scenarios.
type Generator interface {
	// Propose returns some candidates for the next run, or none. At most one of them is run.
	Propose(rng Random) []Candidate
	// Observe gets every run of the search, whichever generator has proposed it.
	Observe(*Run)
	// Notes returns rows for the result of the hunt, a label and a sentence each.
	Notes() [][]string
}

// Entry is a generator's line in the list.
type Entry struct {
	Name  string // findings record it
	Share schedule.Share
	New   func(*Search) Generator
	// SkipsCalibration says that the generator only needs to know the store's pace, and needn't wait for all calibration runs.
	SkipsCalibration bool
}

// All lists the generators.
var All = []Entry{
	{"calibration", schedule.Calibration, newCalibration, true},
	{"textbook", schedule.Textbook, newTextbook, true},
	{"upgrades", schedule.Upgrades, newUpgrades, true},
	{"storms", schedule.Storms, newStorms, true},
	{"retries", schedule.Storms, newRetries, true},
	{"trials", schedule.Trials, newTrials, true},
	{"storm-mutants", schedule.StormMutants, newStormMutants, true},
	{"programs", schedule.Programs, newPrograms, false},
	{"untried-faults", schedule.UntriedFaults, newUntriedFaults, false},
	{"directed", schedule.Directed, newDirected, false},
	{"random", schedule.Scenarios, newRandomScenarios, false},
	{"seeds", schedule.Scenarios, newSeedScenarios, false},
	{"corpus", schedule.Scenarios, newKeptScenarios, false},
	{"mutants", schedule.Scenarios, newMutants, false},
	{"timers", schedule.Scenarios, newTimers, false},
	{"traps", schedule.Scenarios, newTraps, false},
	{"holds", schedule.Scenarios, newHolds, false},
}

// Candidate is a scenario that may be run next.
type Candidate struct {
	Scenario *scenarios.Scenario
	// Features decide what it is worth. In the long run, a generator gets its turn as often as Runs × √(Worth / cost) of its own feature says.
	Features []schedule.Feature
	// Cost takes the place of the estimated cost when candidates are compared; 0 = it doesn't.
	Cost float64
	// Chosen tells the generator that the candidate is run; nil = not needed.
	Chosen func()

	generator string // its name
}

// Run is the result of a candidate.
type Run struct {
	campaign.Result
	// Proposed is the candidate's scenario. That of the result may spell out what the run has drawn.
	Proposed *scenarios.Scenario
	Dir      string // of the run; "" = there is none
	// The blocks and the functions of the server that it has reached, sorted; none = the server has no counters.
	Blocks    []int
	Functions []string
	// Repeat says that it only has violations which the hunt already had.
	Repeat bool
}

func (r *Run) file(name string) string { return filepath.Join(r.Dir, name) }

func (r *Run) isProgram() bool { return len(r.Scenario.Load.Program) > 0 }

// isUpgrade reports whether the members began on another build. Only the generator of such runs can vary them.
func (r *Run) isUpgrade() bool { return r.Scenario.Target.UpgradeFrom != "" }

// reusable reports whether a run has passed, and can be repeated with changes.
func (r *Run) reusable() bool {
	return r.Exit() == reports.ExitPass && len(r.Scenario.Timing.Holds) == 0 && !r.isProgram() && !r.isUpgrade()
}

// sparse reports whether a run has so few faults that it shows what follows from which.
func (r *Run) sparse() bool {
	return r.Summary != nil && !r.isProgram() && !r.isUpgrade() && !r.Scenario.Faults.HasStorm()
}

// stateless implements the optional parts of a Generator.
type stateless struct{ *Search }

func (stateless) Observe(*Run)      {}
func (stateless) Notes() [][]string { return nil }
