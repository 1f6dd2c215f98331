package cluster

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// Clock changes the time that a member's process sees. Each process starts with the machine's time.
type Clock interface {
	// Shift changes one of the member's clocks: it jumps, and then runs at the rate. 1 = as fast as usual.
	Shift(ctx context.Context, node history.NodeID, kind ClockKind, jump time.Duration, rate float64) error
	// Read returns what the process saw when it last read the clock, and the machine's time at that moment.
	Read(node history.NodeID, kind ClockKind) (shown, right time.Duration, err error)
	// Restore sets the member's date right, and lets both of its clocks run as fast as usual. A monotonic clock that is ahead
	// stays ahead, because it can't go back.
	Restore(ctx context.Context, node history.NodeID) error
}

// ClockKind is one of the two clocks that programs read.
type ClockKind = levers.ClockKind

// The clocks of a process.
const (
	Date      = levers.Date
	Monotonic = levers.Monotonic
)
