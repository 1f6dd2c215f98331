//go:build !whitewater_portable

package simulated

import (
	"context"
	"math"
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/refusals"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// instant is a simulated time, in nanoseconds since 1970.
type instant int64

const (
	never = instant(math.MaxInt64)
	// turnLength is also the longest way of a message that isn't late. Longer turns need fewer switches between processes.
	turnLength = instant(time.Millisecond)
)

func now() instant { return instant(time.Now().UnixNano()) }

// turnStart returns the start of the turn that an instant is in.
func (i instant) turnStart() instant { return i - i%turnLength }

// nextTurn returns the start of the first turn that isn't before an instant.
func (i instant) nextTurn() instant { return (i + turnLength - 1).turnStart() }

// Conductor runs all processes of a simulation.
type Conductor struct {
	plan *Plan

	// mu guards the conductor, and all processes and their sockets.
	mu        sync.Mutex
	choices   choices
	processes []*Process // that haven't ended, in the order of their start
	tasks     []func()   // to be done before the next turn
	timer     *time.Timer
	next      instant // for which the timer is set; 0 = the conductor is awake
	sampled   instant // when a traced simulation last looked at all goroutines
	numbers   int
	started   map[string]int // processes, by their names
	network   network
	refused   *Unsimulated // the first such call
	problem   *Problem     // the first one
	refusals  refusals.Log // of the calls that only fail, by the PIDs that processes are shown
}

// NewConductor returns a conductor. Its processes only run during Conduct.
func NewConductor(s seed.Seed, plan *Plan) *Conductor {
	return &Conductor{plan: plan, choices: choose(s, &plan.First), timer: time.NewTimer(0), network: newNetwork(), started: map[string]int{}}
}

// Conduct gives the processes their turns until ctx ends, until one makes a call that isn't simulated, or until there is a Problem. It
// returns that call, or nil. No process runs after it, so this program should exit.
func (c *Conductor) Conduct(ctx context.Context) *Unsimulated {
	for {
		select {
		case <-c.timer.C:
		case <-ctx.Done():
			return nil
		}
		if c.deliver(); c.refused != nil || c.Problem() != nil {
			return c.refused
		}
		syscall.RawSyscall(wire.SettleCall, 0, 0, 0)
		c.turn()
	}
}

// Problem returns what has ended Conduct, unless that was its context or a call; nil = there is none.
func (c *Conductor) Problem() *Problem {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.problem
}

// deliver passes on what the processes did in the last turn.
func (c *Conductor) deliver() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.next = 0
	for _, p := range c.processes {
		p.deliver()
	}
	for _, task := range c.tasks {
		task()
	}
	c.tasks = nil
	c.processes = slices.DeleteFunc(c.processes, func(p *Process) bool { return p.ended })
}

// turn lets the processes run that have something to do, and sets the timer for the next turn in which anything happens.
func (c *Conductor) turn() {
	c.mu.Lock()
	defer c.mu.Unlock()
	start := now()
	end := start.turnStart() + turnLength
	c.followPlan(start)
	for _, p := range c.processes {
		p.beginTurn(start, end)
	}
	next := never
	for _, p := range c.processes {
		p.endTurn()
		next = min(next, p.due())
	}
	if len(c.tasks) > 0 {
		next = end
	}
	c.next = never
	if next != never {
		c.wakeAt(max(next, end))
	}
}

// wakeAt makes sure that there is a turn at its start. c.mu is held.
func (c *Conductor) wakeAt(start instant) {
	if start < c.next {
		c.next = start
		c.timer.Reset(time.Duration(start - now()))
	}
}

// between does something between two turns, with c.mu held, and returns when it is done. Only then have processes got exactly as far as
// the conductor's own clock.
func (c *Conductor) between(task func()) {
	done := make(chan struct{})
	c.mu.Lock()
	c.tasks = append(c.tasks, task, func() { close(done) })
	c.wakeAt(now().nextTurn())
	c.mu.Unlock()
	<-done
}

// running returns the processes that haven't ended. c.mu is held.
func (c *Conductor) running() []*Process {
	return slices.DeleteFunc(slices.Clone(c.processes), func(p *Process) bool { return p.ended })
}

// number returns 1, 2, 3, and so on.
func (c *Conductor) number() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.numbers++
	return c.numbers
}
