package cluster

import (
	"context"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// Disks control the members' disks, which can break and lose power.
type Disks interface {
	// Break makes a member's disk misbehave from now on. The zero DiskFault heals it.
	Break(history.NodeID, DiskFault) error
	// CutPower ends the members' processes together, at a moment when something isn't synced, and drops that. It returns when they are gone.
	CutPower(context.Context, []history.NodeID, PowerCut) error
	// Events returns what the member's disk has done since its last fault began.
	Events(history.NodeID) DiskEvents
}

// Traps stop a member just before one of its file operations.
type Traps interface {
	// Catch returns when the member has reached the operation, or with the context's error. A member can have one trap at a time.
	Catch(context.Context, history.NodeID, levers.Trap) (*levers.Caught, error)
}

// DiskFault is how a disk misbehaves.
type DiskFault = levers.DiskFault

// PowerCut says when the power fails, and what survives.
type PowerCut = levers.PowerCut

// DiskEvents counts what a disk has done since its last fault began, and what the last power loss dropped.
type DiskEvents = levers.DiskEvents
