//go:build !whitewater_portable

package simulated

import (
	"slices"
	"syscall"
	"time"
	"unsafe"

	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// sampleEvery is how often the processes of a traced simulation note their goroutines. That shows where those usually wait.
const sampleEvery = instant(400 * time.Millisecond)

// followPlan samples, halts, stops a process, or branches, if the time for that has come. c.mu is held, and no process is in a turn.
func (c *Conductor) followPlan(at instant) {
	plan := c.plan
	if plan.Trace && at >= c.sampled+sampleEvery {
		c.sampled = at
		for _, p := range c.processes {
			p.look(wire.AtSample)
		}
	}
	if plan.HaltAt != 0 && at >= instant(plan.HaltAt) {
		plan.HaltAt = 0
		for _, p := range c.processes {
			p.look(wire.AtHalt)
		}
		syscall.RawSyscall(wire.HaltCall, uintptr(unsafe.Pointer(unsafe.StringData(halted))), uintptr(len(halted)), 0)
	}
	c.doom(at)
	if plan.BranchAt != 0 && at >= instant(plan.BranchAt) {
		plan.BranchAt = 0
		c.choices = choose(seed.Seed(plan.BranchSeed), &plan.Branch)
		for _, p := range c.processes {
			timing := c.choices.timingOf(p)
			p.post(at, wire.Frame{Kind: wire.Retime, A: int64(c.choices.seedOf(p))}, slices.Clone(wire.Bytes(&timing)))
		}
	}
}

// look has the process note its goroutines, and waits until it has. It allocates nothing, so the run stays the same.
func (p *Process) look(occasion wire.Occasion) {
	if p.start != nil || p.gone || p.ended {
		return
	}
	p.looking = wire.Turn{Look: occasion}
	p.write(wire.Bytes(&p.looking))
	if size := int(unsafe.Sizeof(wire.Report{})); p.fill(size) {
		p.has = copy(p.in, p.in[size:p.has])
	}
}
