//go:build !whitewater_portable

package simulated

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/disk"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// firstPID is below that of the first process. No PID is used twice.
const firstPID = 10_000

func (m *Machine) start(c machine.Command, own *ownDisk, stdio duplex) (machine.Process, error) {
	p, err := m.launch(c, own, stdio)
	if err != nil {
		return nil, err
	}
	return p, nil
}

// launch starts a process, which waits for its first turn. own is its disk, and stdio its standard streams; both may be nil.
func (m *Machine) launch(c machine.Command, own *ownDisk, stdio duplex) (*Process, error) {
	dir, err := m.Path(c.Name)
	if err == nil {
		err = os.MkdirAll(dir, 0o755)
	}
	if err != nil {
		return nil, err
	}
	conductor := m.conductor
	p := &Process{
		name: c.Name, program: filepath.Base(c.Path), machine: m, conductor: conductor, logPath: filepath.Join(dir, filepath.Base(c.Log)), done: make(chan struct{}),
		sockets: map[int64]*connection{}, bindings: map[int64]*binding{}, lastID: wire.StreamsID,
		clock: newClock(), disk: own, ports: c.Ports, files: map[int64]*disk.File{},
	}
	p.shownPID = int64(firstPID + conductor.number())
	if err := p.fork(c, dir); err != nil {
		return nil, fmt.Errorf("start %s: %w", c.Name, err)
	}
	start := wire.Start{
		Magic: wire.Magic, Guest: true, Streams: stdio != nil, Disk: own != nil, Trace: conductor.plan.Trace, PID: p.shownPID, IP: m.host.ip,
		BusyLoops: conductor.plan.BusyLoops, Inventories: conductor.plan.Inventories && stdio == nil,
	}
	copy(start.Host[:], m.host.name)

	conductor.mu.Lock()
	defer conductor.mu.Unlock()
	conductor.started[p.name]++
	p.number = conductor.started[p.name]
	start.Seed, start.Timing = conductor.choices.seedOf(p), conductor.choices.timingOf(p)
	p.start, p.next = &start, now()
	if stdio != nil {
		p.carry(wire.StreamsID, stdio)
	}
	conductor.processes = append(conductor.processes, p)
	conductor.wakeAt(p.next.nextTurn())
	return p, nil
}

// fork starts the program. The kernel needs the real paths for that.
func (p *Process) fork(c machine.Command, dir string) (err error) {
	log, err := os.OpenFile(p.logPath, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer log.Close()
	if err := procs.AppendToLog(p.logPath, c.Preface); err != nil {
		return err
	}
	info, err := log.Stat()
	if err != nil {
		return err
	}
	counters, err := os.OpenFile(c.Path+CountersSuffix, os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return err
	}
	defer counters.Close()
	trace, err := os.OpenFile(TraceFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return err
	}
	defer trace.Close()
	var in, out [2]int
	if err := errors.Join(syscall.Pipe2(in[:], syscall.O_CLOEXEC), syscall.Pipe2(out[:], syscall.O_CLOEXEC)); err != nil {
		return err
	}
	defer syscall.Close(in[0])
	defer syscall.Close(out[1])
	p.to, p.from = in[1], out[0]
	p.pid, err = syscall.ForkExec(wire.RootPath+c.Path, append([]string{c.Path}, c.Args...), &syscall.ProcAttr{
		Dir: wire.RootPath + dir,
		Env: slices.Concat(RuntimeEnv, c.Env, []string{"HOME=/", "TMPDIR=/tmp"}), // the first value of a name counts
		Files: []uintptr{
			wire.In: uintptr(in[0]), 1: log.Fd(), 2: log.Fd(), wire.Root: wire.Root, wire.Out: uintptr(out[1]),
			wire.Counters: counters.Fd(), wire.Trace: trace.Fd(),
		},
		Sys: &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL},
	})
	if err != nil {
		return errors.Join(err, syscall.Close(p.to), syscall.Close(p.from))
	}
	p.log = procs.WatchLog(p.logPath, info.Size(), 0)
	names := p.name + "\x00" + p.program
	began := wire.Note{Kind: wire.Began, TextBytes: uint32(len(names)), PID: p.shownPID, At: int64(now()), A: int64(p.pid)}
	_, _ = trace.Write(append(wire.Bytes(&began), names...)) // a run doesn't need its trace
	return nil
}
