package levers

import (
	"strconv"
	"strings"
	"time"
)

// ClockKind is one of the two clocks that programs read.
type ClockKind string

// The clocks of a process.
const (
	Date      ClockKind = "date"
	Monotonic ClockKind = "monotonic" // the time that has passed, for timeouts and leases
)

// Resource is something that processes need.
type Resource string

// The resources that can be limited.
const (
	Memory    Resource = "memory" // address space, in bytes
	OpenFiles Resource = "files"  // open files and connections
	Processor Resource = "cpu"    // limited to a twentieth of a processor, or to another share: "cpu=25%"
)

// ProcessorShare returns the share of one processor to which the resource limits a process, or 0 if it is another resource.
func (r Resource) ProcessorShare() float64 {
	percent := 0.0
	if r == Processor {
		percent = 5
	} else if text, ok := strings.CutPrefix(string(r), string(Processor)+"="); ok {
		percent, _ = strconv.ParseFloat(strings.TrimSuffix(text, "%"), 64) // 0 after an error
	}
	return percent / 100
}

// Share is how long a process ran, how long it had to wait for a processor, and how often another process took its place.
type Share struct {
	Ran, Waited time.Duration
	Replaced    uint64
	Processors  int // of its machine
}

// Totals is what a process and its descendants have used; zeros = not known.
type Totals struct {
	Memory  int64 // most resident bytes since the last look
	Heap    int64 // resident bytes without those of files
	CPU     time.Duration
	Written int64 // bytes, to disks
}

// Exit is the end of a process.
type Exit struct {
	At     time.Time
	Status string        // "exit status 1", "signal: killed"
	Asked  bool          // requested by Kill or Stop, and it ended in that way
	CPU    time.Duration // processor time, with that of its own children that have ended
	// Full is the system's error if the process ended by itself while the disk of its log was full; "" = it had room. Such a process
	// can't log why it ends.
	Full string
	// ProcessLimit names the limit that left too few processes or threads for a server when this one failed, such as "ulimit -u"; "" = none.
	ProcessLimit string
	// Refused is a system call that the member's simulated disk doesn't have, and that it refused right before the process crashed; "" = none.
	Refused string
}

// Servers is what has been seen of a command's servers: the processes that it has started, and that listen on the member's ports.
type Servers struct {
	Exits []ServerExit // that nobody asked for, and that the command has outlived
	// Unidentified says that none of the command's processes has been seen to listen, and that the command itself isn't the server.
	Unidentified bool
	// Unseen says why else a crash of a server may have gone unnoticed; "" = there is no such reason.
	Unseen string
}

// ServerExit is the end of a server behind a wrapper.
type ServerExit struct {
	Exit
	Tail []string // the crash in the log, or else its last lines
}

// Reason returns lines of the process's log, followed by any that say what the machine lacked.
func (e Exit) Reason(tail []string) []string {
	if e.ProcessLimit != "" {
		tail = append(tail, "whitewater: the process limit was exhausted: "+e.ProcessLimit)
	}
	if e.Refused != "" {
		tail = append(tail, "whitewater: the simulated disk had just refused the system call "+e.Refused)
	}
	if e.Full == "" {
		return tail
	}
	return append(tail, "whitewater: the disk was full: "+e.Full)
}
