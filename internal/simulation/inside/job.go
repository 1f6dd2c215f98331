// Package inside is the harness within a simulation: it carries out one job, and stores what happened.
//
// It sees one folder as "/", which package simulation has prepared. Everything in there is the same for each run of a job, because even the
// length of a path could change where objects are in memory, and so the order of maps.
package inside

import (
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

// Paths in a simulation.
const (
	JobFile  = "/job.json"
	PlanFile = "/plan"     // has a simulated.Plan
	runs     = "/runs"     // the store, which gets one run
	Programs = "/programs" // has Server, Client, the servers of upgrades as "build-1" or "etcd-3.6.8", and tools such as "etcdutl"
	Here     = "/here"     // the folder of the target file
	Temp     = "/tmp"
	// Samples begins with counting.Orders. Servers that count their work append to it.
	Samples = Programs + "/" + Server + simulated.CountersSuffix
)

// Names in the folder Programs.
const (
	Server = "server"
	Client = "client"
)

// Job is what to run.
type Job struct {
	Scenario string
	Schedule string
	Store    *target.Store `json:",omitempty"` // nil = the scenario names a driver
	Counted  bool          `json:",omitempty"` // the server counts its work, and doesn't probe waits
}

// News is a line that the harness writes for the progress display. It writes one at least every simulated second.
type News struct {
	Snapshot *progress.Snapshot `json:",omitempty"`
	Event    string             `json:",omitempty"`
	At       time.Duration      `json:",omitempty"` // of the event
	// Stored is the folder of the run, as soon as there is one.
	Stored string `json:",omitempty"`
	// Halted says that the simulation stands still, as its plan asks.
	Halted bool `json:",omitempty"`
	// Refused or Problem is the last news of a simulation that can't go on.
	Refused *simulated.Unsimulated `json:",omitempty"`
	Problem *simulated.Problem     `json:",omitempty"`
}
