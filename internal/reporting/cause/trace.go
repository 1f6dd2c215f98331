package cause

import "time"

// TraceFile is the file of a run that has its Trace. Only runs with timing.trace have it.
const TraceFile = "trace.json"

// Trace is what a simulated run has recorded of its processes. Its lists are in order of time.
type Trace struct {
	// Places are the different stacks with which goroutines have paused or used files. They have no member and no time.
	Places []Stack         `json:"places"`
	Pauses []Paused        `json:"pauses"`
	Deaths []Death         `json:"deaths"`
	Files  []FileOperation `json:"files,omitempty"`
}

// Paused is one pause of a goroutine.
type Paused struct {
	Place  int           `json:"place"` // an index of Trace.Places
	Member string        `json:"member"`
	At     time.Duration `json:"at"`
	For    time.Duration `json:"for"`
}

// Process is one life of a member.
type Process struct {
	Member string `json:"member"`
	Number int    `json:"process"` // among the member's processes, from 1
}

// Death is what a member was doing when a fault killed it.
type Death struct {
	Process
	Began time.Duration `json:"began"` // when the process was started
	At    time.Duration `json:"at"`    // when it last ran
	// Busy are the goroutines that were in a file operation, in a pause, or ready to run.
	Busy []Stack `json:"busy,omitempty"`
	// Waiting are those that waited at a place where few do, so that they were in the middle of something. Those that ran last come first.
	Waiting []Stack `json:"waiting,omitempty"`
}

// StackAt returns the stack of a place, as that of a member at some time.
func (t *Trace) StackAt(place int, member string, at time.Duration, doing string) Stack {
	s := t.Places[place]
	s.Member, s.At, s.Doing = member, at, doing
	return s
}

// ReadTrace returns the trace that is stored in the directory of a run, or nil if there is none.
func ReadTrace(dir string) (*Trace, error) { return read[Trace](dir, TraceFile) }
