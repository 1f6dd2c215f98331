package hosts

import (
	"context"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// signalTimeout limits a change of a process's state if the context has no deadline, and every question about it.
const signalTimeout = 30 * time.Second

// process implements machine.Process.
type process struct {
	host   *Host
	number int
	done   chan struct{}
	ending Report // valid once done is closed
}

// Start implements machine.Machine.
func (h *Host) Start(c machine.Command) (machine.Process, error) { return h.start(Command{Command: c}) }

// Run implements machine.Machine.
func (h *Host) Run(ctx context.Context, c machine.Command) (string, error) {
	return call[string](ctx, h, "Run", Command{Command: c, Within: within(ctx)})
}

// start has no time limit of its own, so that no process starts unnoticed. It ends if the host is lost.
func (h *Host) start(c Command) (machine.Process, error) {
	number, err := call[int](context.Background(), h, "Start", c)
	if err != nil {
		return nil, err
	}
	p := &process{host: h, number: number, done: make(chan struct{})}
	go p.wait()
	return p, nil
}

// wait waits for the end of the process. If the host is lost, its agent ends the process, so that counts as requested.
func (p *process) wait() {
	defer close(p.done)
	var err error
	p.ending, err = p.order(context.Background(), Order{Do: "wait"})
	if err != nil {
		p.ending = Report{State: "killed", Exit: levers.Exit{Status: err.Error(), Asked: true}}
	}
	p.ending.Exit.At = time.Now() // the host has another clock
}

// order has the agent carry out an order for this process.
func (p *process) order(ctx context.Context, o Order) (Report, error) {
	o.Process, o.Within = p.number, within(ctx)
	return call[Report](ctx, p.host, "Obey", o)
}

// ask gives an order that is carried out at once.
func (p *process) ask(o Order) (Report, error) {
	o.Process = p.number
	return callWithin[Report](p.host, signalTimeout, "Obey", o)
}

func (p *process) signal(ctx context.Context, do string) error {
	_, err := p.order(ctx, Order{Do: do})
	return err
}

func (p *process) Pause(ctx context.Context) error { return p.signal(ctx, "pause") }

func (p *process) Resume(ctx context.Context) error { return p.signal(ctx, "resume") }

func (p *process) Quit(ctx context.Context) error { return p.signal(ctx, "quit") }

func (p *process) Stop(ctx context.Context) error { return p.end(ctx, "stop") }

func (p *process) Kill(ctx context.Context) error { return p.end(ctx, "kill") }

func (p *process) end(ctx context.Context, how string) error {
	if _, ended := p.Exit(); ended {
		return nil
	}
	err := p.signal(ctx, how)
	if err != nil {
		return err
	}
	select {
	case <-p.done:
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (p *process) State() string {
	if _, ended := p.Exit(); ended {
		return p.ending.State
	}
	r, err := p.ask(Order{Do: "state"})
	if err != nil {
		return "killed"
	}
	return r.State
}

func (p *process) Done() <-chan struct{} { return p.done }

func (p *process) Exit() (levers.Exit, bool) {
	select {
	case <-p.done:
		return p.ending.Exit, true
	default:
		return levers.Exit{}, false
	}
}

func (p *process) Tail(lines int) []string {
	r, _ := p.ask(Order{Do: "tail", Lines: lines}) // the log is gone with the host
	return r.Tail
}

func (p *process) Spent() time.Duration {
	r, _ := p.ask(Order{Do: "spent"}) // then it isn't known
	return r.Spent
}

func (p *process) Totals() levers.Totals {
	r, _ := p.ask(Order{Do: "totals"}) // then they aren't known
	return r.Totals
}

// Servers implements machine.ServerWatcher.
func (p *process) Servers() levers.Servers {
	r, err := p.ask(Order{Do: "servers"})
	if err != nil {
		return levers.Servers{Unseen: "its host didn't say how its server had exited: " + err.Error()}
	}
	for i := range r.Servers.Exits { // the host has another clock
		exit := &r.Servers.Exits[i]
		exit.At = time.Now().Add(exit.At.Sub(r.Now))
	}
	return r.Servers
}
