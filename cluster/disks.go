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

// DiskFault is how a disk misbehaves.
type DiskFault = levers.DiskFault

// PowerCut says when the power fails, and what survives.
type PowerCut = levers.PowerCut

// DiskEvents counts what a disk has done since its last fault began, and what the last power loss dropped.
type DiskEvents = levers.DiskEvents
