// Package around describes what a run measures beside its history. It is separate from the reports, so that the harness inside a
// simulation can be compiled without them.
package around

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
)

// Fidelity is what the harness measured of itself and of the machine.
type Fidelity struct {
	GCPauseMax   time.Duration
	GeneratorCPU float64 // of this process, in cores
	Cores        int
	Steal        float64 // share of the usable CPUs' time that went to other machines, 0 to 1
	FsyncP50     time.Duration
	FsyncP99     time.Duration
	// What processes used of the processors during the load, in cores; zeros = not measured.
	AllCPU         float64 // all of them, on average
	OtherCPU       float64 // other programs, on average
	OtherCPUPeak   float64 // other programs, in the busiest second
	ProgramCPU     float64 `json:",omitempty"` // the client programs
	ProgramCPUPeak float64 `json:",omitempty"` // the busiest of their processes
	// Delays says when the machine kept the run waiting; nil = it wasn't measured.
	Delays *delay.Record `json:",omitempty"`
}

// Gauge is a member's metric before and after the run.
type Gauge struct {
	Node          history.NodeID
	Name          string
	Unit          string
	Before, After float64
}

// Space is what a benchmark did to the database of an existing cluster. The sizes are those of the member with the least room.
type Space struct {
	// BeforeBytes and AfterBytes are the sizes before the run and after its clean-up; 0 = the member doesn't report them.
	BeforeBytes int64 `json:"before_bytes,omitempty"`
	AfterBytes  int64 `json:"after_bytes,omitempty"`
	// WrittenBytes is an upper estimate of the space that the run's writes take.
	WrittenBytes int64 `json:"written_bytes"`
	QuotaBytes   int64 `json:"quota_bytes"`
	QuotaAssumed bool  `json:"quota_assumed,omitempty"` // the member reports no quota, so etcd's default was used
	Revision     int64 `json:"revision"`                // of the store, after the clean-up
	Stopped      bool  `json:"stopped,omitempty"`       // the load was ended, or not started, for lack of space
	Alarm        bool  `json:"alarm,omitempty"`         // the cluster refuses writes, evicts keys, or is about to
	InMemory     bool  `json:"in_memory,omitempty"`     // the sizes are those of the member's memory
	// FittingValueBytes is a size of values with which a load that wasn't started would fit; 0 = there is none.
	FittingValueBytes int64 `json:"fitting_value_bytes,omitempty"`
}
