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

// Order is a call of one of a process's methods, with the arguments that it takes.
type Order struct {
	Process int
	Do      string        // see Agent.Obey
	Within  time.Duration // how long it may take

	Lines    int // of the log
	Resource levers.Resource
	Clock    levers.ClockKind
	Jump     time.Duration
	Rate     float64
}

// Report has the results of an Order. The fields that it doesn't ask for are zero.
type Report struct {
	State  string
	Exit   levers.Exit
	Tail   []string
	Spent  time.Duration // processor time
	Totals levers.Totals

	Servers levers.Servers
	Now     time.Time // when Servers was read, by the host's clock

	Shown, Right time.Duration // what the process last saw on its clock, and the host's time at that moment
	Has, Most    uint64        // of a resource
}

// Obey carries out an order. A change of the process's state has happened when it returns.
func (a *Agent) Obey(o Order, r *Report) error {
	p, err := a.process(o.Process)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.Background(), o.Within)
	defer cancel()
	switch o.Do {
	case "pause":
		err = p.Pause(ctx)
	case "resume":
		err = p.Resume(ctx)
	case "stop":
		err = p.Stop(ctx)
	case "quit":
		err = p.Quit(ctx)
	case "kill":
		err = p.Kill(ctx)
	case "wait": // for as long as the process runs
		<-p.Done()
		r.Exit, _ = p.Exit()
		r.State = p.State()
	case "state":
		r.State = p.State()
	case "tail":
		r.Tail = p.Tail(o.Lines)
	case "spent":
		r.Spent = p.Spent()
	case "totals":
		r.Totals = p.Totals()
	case "servers":
		if watcher, watches := p.(machine.ServerWatcher); watches {
			r.Servers, r.Now = watcher.Servers(), time.Now()
		}
	case "shift clock":
		err = p.Clock().Shift(ctx, o.Clock, o.Jump, o.Rate)
	case "read clock":
		r.Shown, r.Right, err = p.Clock().Read(o.Clock)
	case "restore clock":
		err = p.Clock().Restore(ctx)
	case "limit":
		err = p.Limits().Limit(o.Resource)
	case "use":
		r.Has, r.Most, err = p.Limits().Use(o.Resource)
	case "lift":
		err = p.Limits().Lift()
	default:
		err = fmt.Errorf("unknown command %q", o.Do)
	}
	return err
}
