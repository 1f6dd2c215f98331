// Package progress describes what a running harness tells its display. Package terminal has the displays.
package progress

import (
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Snapshot is what a run looks like at one moment. The harness takes one a second; the display never touches the
// measuring path.
type Snapshot struct {
	At     time.Duration // since the load's start; negative while warming up
	Length time.Duration // of the load, as planned
	Stage  string        // "warm-up", "load", "healing", "final reads", "checking"
	Ops    int64         // ended so far
	// Of the last second:
	OK, Fail, Unknown int64
	Offered           float64       // 0 in a closed loop
	P50, P99          time.Duration // from due time
	Recent            []int64       // OK of the last seconds, oldest first

	Nodes      []Node
	Leader     history.NodeID
	Term       uint64
	Leaderless time.Duration // for how long there has been no leader
	Fault      string        // what is active: "kill n1 (leader)  4 s"
	Next       string        // what comes next: "partition at 40 s"

	Certified  int64         // the revision up to which the run is certified so far; 0 = it is not
	CheckedOps int           // how many operations are checked so far, if there are no revisions to go by
	Behind     time.Duration // how long ago whatever has returned since was not certified yet
	Violations int           // found until there
}

// Node is a member in a snapshot.
type Node struct {
	ID    history.NodeID
	State string // as in history.Status: "running", "paused", "killed", …; "" = running
	Up    bool
}

// Display shows a run while it goes on. Its methods are called by one goroutine.
type Display interface {
	Show(Snapshot)
	// Event tells of a fault, a leader change, a warning; at is since the load's start.
	Event(at time.Duration, text string)
	Close()
}

// None is the display that shows nothing.
var None Display = silent{}

type silent struct{}

func (silent) Show(Snapshot)               {}
func (silent) Event(time.Duration, string) {}
func (silent) Close()                      {}
