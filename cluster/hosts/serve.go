package hosts

import (
	"context"
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// Command is a process to start on a host.
type Command struct {
	machine.Command
	OnDisk bool          // it sees its data through the disk that was opened for its name
	Within time.Duration // how long it may take; only to run it
}

// Signal is a change of a process, and how long it may take.
type Signal struct {
	Process int
	Do      string // "pause", "resume", "stop", or "kill"
	Within  time.Duration
}

// Ending is how a process has ended.
type Ending struct {
	State string
	Exit  levers.Exit
}

// Start starts a process, and returns its number.
func (a *Agent) Start(c Command, number *int) error {
	start := a.host.Start
	if c.OnDisk {
		own, err := a.disk(c.Name)
		if err != nil {
			return err
		}
		start = own.Start
	}
	p, err := start(c.Command)
	if err == nil {
		*number = a.add(c.Name, p)
	}
	return err
}

// Run runs a short command, and returns its output.
func (a *Agent) Run(c Command, output *string) (err error) {
	ctx, cancel := context.WithTimeout(context.Background(), c.Within)
	defer cancel()
	*output, err = a.host.Run(ctx, c.Command)
	return err
}

// add gives a process its number.
func (a *Agent) add(name string, p machine.Process) int {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.newest[name] = len(a.processes)
	a.processes = append(a.processes, p)
	return a.newest[name]
}

func (a *Agent) process(number int) (machine.Process, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if number < 0 || number >= len(a.processes) {
		return nil, fmt.Errorf("no process %d was started", number)
	}
	return a.processes[number], nil
}

// Signal changes the state of a process, and returns when that has happened.
func (a *Agent) Signal(s Signal, _ *None) error {
	p, err := a.process(s.Process)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), s.Within)
	defer cancel()
	switch s.Do {
	case "pause":
		return p.Pause(ctx)
	case "resume":
		return p.Resume(ctx)
	case "stop":
		return p.Stop(ctx)
	case "quit":
		return p.Quit(ctx)
	case "kill":
		return p.Kill(ctx)
	}
	return fmt.Errorf("unknown signal %q", s.Do)
}

// State returns the state of a process.
func (a *Agent) State(number int, state *string) error {
	p, err := a.process(number)
	if err == nil {
		*state = p.State()
	}
	return err
}

// Spent returns the processor time of a process.
func (a *Agent) Spent(number int, spent *time.Duration) error {
	p, err := a.process(number)
	if err == nil {
		*spent = p.Spent()
	}
	return err
}

// Totals returns what a process has used.
func (a *Agent) Totals(number int, totals *levers.Totals) error {
	p, err := a.process(number)
	if err == nil {
		*totals = p.Totals()
	}
	return err
}

// Wait returns when a process has ended.
func (a *Agent) Wait(number int, e *Ending) error {
	p, err := a.process(number)
	if err != nil {
		return err
	}
	<-p.Done()
	e.Exit, _ = p.Exit()
	e.State = p.State()
	return nil
}

// Lines asks for the last lines of a process's log.
type Lines struct{ Process, Number int }

// Tail returns the last lines of a process's log.
func (a *Agent) Tail(l Lines, lines *[]string) error {
	p, err := a.process(l.Process)
	if err == nil {
		*lines = p.Tail(l.Number)
	}
	return err
}
