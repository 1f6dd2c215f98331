package cause

import "time"

// TraceFile is the file of a run that has its Trace. Only runs with timing.trace have it.
const TraceFile = "trace.json"

// Trace is what a simulated run has recorded of its processes.
type Trace struct {
	// Places are the different stacks with which goroutines have paused. They have no member and no time.
	Places []Stack  `json:"places"`
	Pauses []Paused `json:"pauses"` // in order of time
	Deaths []Death  `json:"deaths"` // in order of time
}

// Paused is one pause of a goroutine.
type Paused struct {
	Place  int           `json:"place"` // an index of Trace.Places
	Member string        `json:"member"`
	At     time.Duration `json:"at"`
	For    time.Duration `json:"for"`
}

// Death is what a member was doing when a fault killed it.
type Death struct {
	Member string        `json:"member"`
	At     time.Duration `json:"at"`
	// Busy are the goroutines that were in a file operation, in a pause, or ready to run.
	Busy []Stack `json:"busy,omitempty"`
	// Waiting are those that waited at a place where few do, so that they were in the middle of something. Those that ran last come first.
	Waiting []Stack `json:"waiting,omitempty"`
	// Unsynced has the last change of each file and directory that no sync had followed, the latest first.
	Unsynced []Stack `json:"unsynced,omitempty"`
}

// ReadTrace returns the trace that is stored in the directory of a run, or nil if there is none.
func ReadTrace(dir string) (*Trace, error) { return read[Trace](dir, TraceFile) }
