//go:build !whitewater_portable

package simulated

import (
	"bytes"
	"cmp"
	"context"
	"path/filepath"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/disk"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// longestDoom is how long a process stands still and waits for a fault to kill it.
const longestDoom = instant(15 * time.Second)

// allMembers is the Crash.Member that stands for every member.
const allMembers = "all"

// planned reports whether Plan.Crash is about the process.
func (p *Process) planned() bool {
	crash := &p.conductor.plan.Crash
	return crash.Process == int64(p.number) && (says(crash.Member[:], p.name) || says(crash.Member[:], allMembers))
}

// doom stops the process whose moment to die has come. The harness must not find it dead before a fault has killed it, so it only stands still,
// which leaves the same files. c.mu is held.
func (c *Conductor) doom(at instant) {
	dies := instant(c.plan.Crash.At)
	for _, p := range c.processes {
		if p.doomed = dies != 0 && at >= dies && p.planned(); p.doomed && at >= dies+longestDoom {
			c.problem = cmp.Or(c.problem, &Problem{
				Process: p.name, What: "timing.crash has stopped it, but no fault has killed it since",
				Hint: "name a process that one of the scenario's faults kills",
			})
		}
	}
}

// Doomed implements cluster.Cluster's function.
func (c *Conductor) Doomed() history.NodeID {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, p := range c.processes {
		if p.doomed && !p.ended {
			return history.NodeID(p.name)
		}
	}
	return ""
}

// awaitPlannedDeath delays a kill that comes before the moment that the plan has for it.
func (p *Process) awaitPlannedDeath(ctx context.Context) {
	if instant(p.conductor.plan.Crash.At) > now() && p.planned() {
		_ = p.Resume(ctx) // it may have been paused for the kill, or have ended
		_ = sleep.For(ctx, time.Duration(instant(p.conductor.plan.Crash.At)-now()))
	}
}

// spareFiles tells the disk what the plan lets survive a power loss.
func (p *Process) spareFiles() {
	if p.disk == nil || !p.planned() {
		return
	}
	path := string(bytes.TrimRight(p.conductor.plan.Crash.Synced[:], "\x00"))
	if path != "" && path != disk.Everything && !filepath.IsAbs(path) {
		path = filepath.Join(filepath.Dir(p.logPath), path)
	}
	p.disk.Spare(path)
}
