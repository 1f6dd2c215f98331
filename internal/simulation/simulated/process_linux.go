//go:build !whitewater_portable

package simulated

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/disk"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/refusals"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer"
)

// succeeded is the status of a process that ended with exit code 0.
const succeeded = "exit status 0"

// Process implements machine.Process.
type Process struct {
	name      string
	number    int    // among the processes with this name, from 1
	program   string // the name of its file
	machine   *Machine
	conductor *Conductor
	logPath   string
	log       *procs.Log
	done      chan struct{}
	pid       int // the real one
	shownPID  int64
	to, from  int // the pipes for turns and reports
	disk      *ownDisk

	// Guarded by conductor.mu:
	turns
	clock    clock
	sockets  map[int64]*connection
	bindings map[int64]*binding
	files    map[int64]*disk.File
	syncs    map[int64]*disk.Syncing // that have begun, by the IDs of their frames
	lastID   int64                   // of sockets and files that were named here
	listing  int64                   // the last request for an inventory
	listed   chan []byte
	brief    bool // it is a command that may fail, such as a readiness probe
	paused   bool
	doomed   bool // it stands still until it is killed; see Plan.Crash
	ended    bool
	asked    []string // requested ends: "killed", "stopped"
	state    string   // after the end
	exit     levers.Exit
	ports    []int // as in machine.Command
	servers  procs.ServerLedger
	quitting bool // it has been sent SIGQUIT
}

// Pause implements machine.Process: the process gets no turns.
func (p *Process) Pause(context.Context) error { return p.change(func() { p.paused = true }) }

// Resume implements machine.Process.
func (p *Process) Resume(context.Context) error { return p.change(func() { p.paused = false }) }

// change does something between two turns, unless the process has ended by then.
func (p *Process) change(do func()) (err error) {
	p.conductor.between(func() {
		if p.ended {
			err = fmt.Errorf("%s has exited: %s", p.name, p.exit.Status)
			return
		}
		do()
	})
	return err
}

// Stop implements machine.Process.
func (p *Process) Stop(ctx context.Context) error {
	_ = p.change(func() { // if it has ended, that is as good
		p.asked = append(p.asked, "stopped")
		p.signal(syscall.SIGTERM)
	})
	select {
	case <-p.done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%s did not exit after %v: %w", p.name, syscall.SIGTERM, ctx.Err())
	}
}

// Quit implements machine.Process.
func (p *Process) Quit(context.Context) error {
	return p.change(func() {
		p.quitting = true
		p.signal(syscall.SIGQUIT)
	})
}

// signal sends a real signal, which the process notices in its next turn.
func (p *Process) signal(number syscall.Signal) {
	p.paused = false
	p.post(now(), wire.Frame{Kind: wire.Signal, A: int64(number)}, nil)
	_ = syscall.Kill(p.pid, number) // it wasn't waited for, so it exists
}

// Kill implements machine.Process.
func (p *Process) Kill(ctx context.Context) error {
	p.awaitPlannedDeath(ctx)
	_ = p.change(p.kill) // if it has ended, that is as good
	<-p.done
	return nil
}

func (p *Process) kill() {
	p.asked = append(p.asked, "killed")
	p.spareFiles()
	if p.start == nil && !p.gone {
		p.write(wire.Bytes(&wire.Turn{Look: wire.AtKill}))
	} else {
		_ = syscall.Kill(p.pid, syscall.SIGKILL) // it wasn't waited for, so it exists
	}
	p.end()
}

// end waits for the real process, and releases what it had, as the kernel would.
func (p *Process) end() {
	var status syscall.WaitStatus
	for {
		if _, err := syscall.Wait4(p.pid, &status, 0, nil); err != syscall.EINTR {
			break
		}
	}
	syscall.Close(p.to)
	syscall.Close(p.from)
	p.ended, p.state = true, "exited"
	p.exit = levers.Exit{At: time.Now(), Status: p.servers.Conclude(procs.StatusOf(status), p.asked)}
	if end := procs.EndOf(p.exit.Status); slices.Contains(p.asked, end) {
		p.state, p.exit.Asked = end, true
	}
	if p.exit.Status != succeeded && len(p.asked) == 0 {
		p.blameRefusal()
	}
	for _, id := range slices.Sorted(maps.Keys(p.bindings)) {
		p.bindings[id].close()
	}
	for _, id := range slices.Sorted(maps.Keys(p.sockets)) {
		p.sockets[id].close(p.sockets[id].unread())
	}
	go func() {
		p.releaseFiles()
		p.log.Close()
		close(p.done)
	}()
}

// blameRefusal ends the simulation if a member has crashed right after one of its calls was refused.
func (p *Process) blameRefusal() {
	c := p.conductor
	isMember := !p.brief && p.machine.host != c.network.own
	// Other processes are asked about, too, so that a call that has ended one of them doesn't count as survived.
	call := c.refusals.Blame(int(p.shownPID), time.Now(), refusals.SimulatedWindow)
	if call != "" && isMember {
		c.problem = cmp.Or(c.problem, &Problem{
			Process: p.name, What: "it crashed right after the simulation had refused its system call " + call,
			Hint: "turn off the feature that needs the call, or run in real time",
		})
	}
}

// State implements machine.Process.
func (p *Process) State() string {
	_, ended := p.Exit()
	p.conductor.mu.Lock()
	defer p.conductor.mu.Unlock()
	switch {
	case ended:
		return p.state
	case p.paused:
		return "paused"
	}
	return "running"
}

// Done implements machine.Process.
func (p *Process) Done() <-chan struct{} { return p.done }

// Exit implements machine.Process.
func (p *Process) Exit() (levers.Exit, bool) {
	select {
	case <-p.done:
		return p.exit, true
	default:
		return levers.Exit{}, false
	}
}

// Tail implements machine.Process.
func (p *Process) Tail(lines int) []string { return p.log.Tail(lines) }

// Spent implements machine.Process: computing takes no time.
func (*Process) Spent() time.Duration { return 0 }

// Totals implements machine.Process. What a simulated process uses says nothing about a real one.
func (*Process) Totals() levers.Totals { return levers.Totals{} }

// Clock implements machine.Process.
func (p *Process) Clock() machine.Clock { return processClock{p} }

// Limits implements machine.Process: only the kernel has them.
func (*Process) Limits() machine.Limits { return nil }

// serveProcess carries out a frame about processes.
func (p *Process) serveProcess(f wire.Frame, data []byte) {
	switch f.Kind {
	case wire.Unsimulated:
		p.conductor.refused = cmp.Or(p.conductor.refused, &Unsimulated{Process: p.name, Call: string(data)})
	case wire.Refused:
		p.conductor.refusals.Note(int(p.shownPID), string(data), time.Now())
	case tracer.ServerEnded:
		p.serverEnded(syscall.WaitStatus(f.A), data)
	case wire.Inventory:
		if f.ID == p.listing {
			p.listed <- slices.Clone(data)
		}
	default:
		answer := wire.Frame{Kind: wire.Answer, ID: f.ID}
		if slices.ContainsFunc(p.conductor.running(), func(q *Process) bool { return q.shownPID == f.A && q.machine.host == p.machine.host }) {
			answer.B = 1
		}
		p.post(now(), answer, nil)
	}
}

// serverEnded takes a tracer's news that a process behind the command has ended, after it had listened on some ports.
func (p *Process) serverEnded(status syscall.WaitStatus, ports []byte) {
	isServer := false
	for port := range slices.Chunk(ports, 2) {
		isServer = isServer || slices.Contains(p.ports, int(binary.BigEndian.Uint16(port)))
	}
	switch {
	case !isServer, p.quitting:
	case len(p.asked) > 0:
		p.servers.AddInStop(procs.StatusOf(status))
	default:
		if status != 0 {
			p.blameRefusal()
		}
		p.servers.Add(levers.Exit{At: time.Now(), Status: procs.StatusOf(status)}, p.log)
	}
}

// Servers implements machine.ServerWatcher.
func (p *Process) Servers() levers.Servers {
	p.conductor.mu.Lock()
	defer p.conductor.mu.Unlock()
	return p.servers.Servers()
}

func (p *Process) newID() int64 {
	p.lastID--
	return p.lastID
}
