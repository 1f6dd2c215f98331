package chaos

import (
	"context"
	"errors"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// Disks is the cluster.Disks lever: it delays and refuses what members do to the files of a volume.
type Disks struct {
	Mesh   *Mesh
	Volume string // where it is mounted in each pod
	Files  string // a pattern for the paths that faults affect; ** stands for any folders
	// Try writes, syncs, and reads a file of the member's pod whose path matches the pattern.
	Try func(context.Context, history.NodeID) (levers.Trial, error)

	mu   sync.Mutex
	last map[history.NodeID]*diskFault // the last fault of each member
}

// diskFault is a fault of a member's disk, which may have ended.
type diskFault struct {
	cluster.DiskFault
	running running
	ended   bool
	events  cluster.DiskEvents
}

// tryTimeout limits the time for one look at a disk.
const tryTimeout = 2 * time.Second

var errDisk = errors.New("not possible in Kubernetes: Chaos Mesh can only delay syncs, and fail reads and writes")

// Break implements cluster.Disks.
func (d *Disks) Break(id history.NodeID, f cluster.DiskFault) error {
	d.mu.Lock()
	last := d.last[id]
	d.mu.Unlock()
	ctx := context.Background() // each fault has its own time limit
	if last != nil && !last.ended {
		err := d.Mesh.end(ctx, last.running.fault, last.running.name, healTimeout)
		d.mu.Lock()
		last.ended = true
		d.mu.Unlock()
		if err != nil {
			return err
		}
	}
	if f == (cluster.DiskFault{}) {
		return nil
	}
	wanted, ok := d.files(id, f)
	if !ok {
		return errDisk
	}
	name, err := d.Mesh.start(ctx, wanted)
	if err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.last == nil {
		d.last = map[history.NodeID]*diskFault{}
	}
	d.last[id] = &diskFault{DiskFault: f, running: running{wanted, name}}
	return nil
}

// files returns a fault of a member's files, if Chaos Mesh has one like that.
func (d *Disks) files(id history.NodeID, f cluster.DiskFault) (_ fault, ok bool) {
	spec := map[string]any{"mode": "all", "selector": d.Mesh.these([]history.NodeID{id}), "volumePath": d.Volume, "path": d.Files, "action": "fault"}
	changes := []any{"write", "fsync", "create", "mkdir", "rename", "unlink"}
	switch f {
	case cluster.DiskFault{SyncDelay: f.SyncDelay}:
		spec["action"], spec["delay"], spec["methods"] = "latency", f.SyncDelay.String(), []any{"fsync"}
	case cluster.DiskFault{FailWrites: true}:
		spec["errno"], spec["methods"] = int64(syscall.EIO), changes
	case cluster.DiskFault{FailReads: true}:
		spec["errno"], spec["methods"] = int64(syscall.EIO), []any{"read"}
	case cluster.DiskFault{Full: true}:
		spec["errno"], spec["methods"] = int64(syscall.ENOSPC), []any{"write", "create", "mkdir"} // a store can still free space
	default:
		return fault{}, false
	}
	return fault{ioChaos, spec}, true
}

// CutPower implements cluster.Disks.
func (d *Disks) CutPower(context.Context, []history.NodeID, cluster.PowerCut) error { return errDisk }

// Events implements cluster.Disks. What members do isn't counted in their pods, so each call tries the disk itself while a fault lasts.
func (d *Disks) Events(id history.NodeID) cluster.DiskEvents {
	d.mu.Lock()
	defer d.mu.Unlock()
	last := d.last[id]
	if last == nil {
		return cluster.DiskEvents{}
	}
	if last.ended {
		return last.events
	}
	ctx, cancel := context.WithTimeout(context.Background(), tryTimeout)
	defer cancel()
	t, err := d.Try(ctx, id)
	switch {
	case err != nil: // nothing is known of the disk
	case last.SyncDelay > 0:
		if t.Write == "" && t.Sync >= last.SyncDelay {
			last.events.Delayed++
		}
	case last.FailReads && t.Read != "", !last.FailReads && t.Write != "":
		last.events.Refused++
	}
	return last.events
}
