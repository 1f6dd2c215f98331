//go:build !whitewater_portable

package kernel

import (
	"encoding/binary"
	"fmt"
	"io"
	"math/rand/v2"
	"runtime/debug"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/machine/container"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer/ptrace"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer/sandbox"
)

// kernel is the state of one guest.
type kernel struct {
	scheduler
	conductor conductor
	start     wire.Start
	config    tracer.Config
	session   ptrace.Session
	sandbox   *sandbox.Sandbox
	container *container.Spec // nil = the program sees the host's files
	entropy   io.Reader       // for the program; the scheduler has its own source

	stage, dir   string     // the simulation's root directory on the host, and the program's directory within that
	processes    []*process // that haven't ended, in the order of their start
	main         *process   // the guest ends with it
	exit         *unix.WaitStatus
	stopping     stopping
	earlyCrashes map[string]unix.WaitStatus // by program: of processes that weren't listening, while no other was
	brokenReads  bool                       // as in wire.Turn

	sockets     map[int64]*socket // by their IDs in frames
	connections int               // that the program has opened
	futexes     []*futexWaiter    // in the order of their arrival
	inodes      inodeTable
	watched     map[uint64]bool // by their real inode numbers: the files whose writable mappings the disk model knows
	refused     map[string]bool // by their names: the calls whose refusal the conductor knows
	names       mutex           // of the disk's directories, so that the conductor and the program open the same file
	processor   processor
	watchdog    watchdog
	journal     journal
}

// Run is the main function of a tracer, and returns its exit code. Its goroutine must be locked to an OS thread.
func Run() int {
	k := &kernel{sockets: map[int64]*socket{}, inodes: inodeTable{known: map[inodeKey]*inode{}, used: map[uint64]bool{}}}
	k.watched, k.refused, k.watchdog.asked = map[uint64]bool{}, map[string]bool{}, map[int]time.Duration{}
	k.earlyCrashes = map[string]unix.WaitStatus{}
	k.session = ptrace.Session{OwnsChildren: true, Interrupted: k.checkForSpin}
	k.guard(k.loadConfig)
	k.start = k.conductor.readStart()
	k.guard(k.boot)
	for k.exit == nil {
		turn, frames := k.conductor.readTurn()
		var report wire.Report
		switch {
		case turn.Look == wire.AtKill:
			return k.shutDown(unix.WaitStatus(unix.SIGKILL))
		case turn.Look == 0:
			k.guard(func() { report.Next = k.takeTurn(turn, frames) })
		}
		report.More = turn.Look != 0 || k.exit != nil
		k.conductor.report(report)
	}
	return k.shutDown(*k.exit)
}

// takeTurn returns when there is something to do again, or 0.
func (k *kernel) takeTurn(turn wire.Turn, frames []byte) (next int64) {
	k.clock.Now, k.clock.DateOffset = max(k.clock.Now, turn.Now), turn.DateOffset
	k.brokenReads = turn.BrokenReads
	for len(frames) > 0 {
		f, data, rest := wire.Next(frames)
		k.receive(f, data)
		frames = rest
	}
	for k.exit == nil {
		again := k.signalRest()
		t, next := k.next(turn.End)
		if t == nil {
			return earlier(next, again)
		}
		t.run()
	}
	return 0
}

func (k *kernel) receive(f wire.Frame, data []byte) {
	switch f.Kind {
	case wire.Answer:
		k.conductor.answer(f, data)
	case wire.Signal:
		k.signalGroup(unix.Signal(f.A))
	case wire.Retime:
		copy(wire.Bytes(&k.timing), data)
		k.reseed(uint64(f.A))
	case wire.Incoming:
		k.admit(f)
	default:
		if s := k.sockets[f.ID]; s != nil {
			s.receive(f, data)
		}
	}
}

func (k *kernel) reseed(seed uint64) {
	var key [32]byte
	binary.LittleEndian.PutUint64(key[:], seed)
	k.rng, k.entropy = rand.New(rand.NewPCG(seed, 0)), rand.NewChaCha8(key)
}

// problem is the panic value of giveUp.
type problem struct{ what, hint string }

// giveUp ends the simulation without a verdict.
func giveUp(what, hint string) { panic(problem{what, hint}) }

// unsupported gives up because of a system call. It never returns, and only has a result so that a handler can end with it.
func unsupported(format string, args ...any) result {
	giveUp("it made a system call that isn't simulated: "+fmt.Sprintf(format, args...), "turn off the feature that needs the call, or run in real time")
	return 0
}

// must gives up if one of the tracer's own operations has failed.
func must(err error) {
	if err != nil {
		giveUp("its tracer failed: "+err.Error(), "whitewater doctor reports what this machine lacks")
	}
}

// problemOf converts a recovered value. It must be called while the stack of the panic still exists.
func problemOf(recovered any) problem {
	if p, expected := recovered.(problem); expected {
		return p
	}
	return problem{fmt.Sprint("its tracer failed: ", recovered), "please report this bug in Whitewater:\n" + string(debug.Stack())}
}

// guard does some work, unless there has been a problem. If the tracer crashed, the checks would take that for a crash of the member.
func (k *kernel) guard(work func()) {
	if k.journal.Problem != "" {
		return
	}
	defer func() {
		if recovered := recover(); recovered != nil {
			p := problemOf(recovered)
			k.journal.Problem, k.journal.Hint, k.exit = p.what, p.hint, nil
			k.journal.save()
			k.conductor.send(wire.Frame{Kind: wire.Unsimulated}, []byte(p.what))
		}
	}()
	work()
}

// shutDown kills what is left of the program, and has the tracer end in the same way: by a signal, or with the returned code.
func (k *kernel) shutDown(status unix.WaitStatus) int {
	k.guard(func() {
		for _, p := range k.processes {
			p.checkMappings()
		}
		for len(k.processes) > 0 {
			k.processes[0].kill(unix.SIGKILL)
			k.reapKilled()
		}
	})
	k.journal.save()
	if k.sandbox != nil {
		k.session.Interrupted = nil
		k.sandbox.Close()
	}
	if status.Signaled() {
		_ = unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0) // a core dump of the tracer would only waste space
		changeOwnAction(status.Signal(), func(action *ptrace.SignalAction) { *action = ptrace.SignalAction{} })
		_ = unix.Tgkill(unix.Getpid(), unix.Gettid(), status.Signal())
	}
	return status.ExitStatus()
}

// changeOwnAction changes how the tracer handles a signal, in ways that package os/signal doesn't offer.
func changeOwnAction(signal unix.Signal, change func(*ptrace.SignalAction)) {
	var action ptrace.SignalAction
	_, _, _ = unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(signal), 0, uintptr(unsafe.Pointer(&action)), ptrace.SignalSetBytes, 0, 0)
	change(&action)
	_, _, _ = unix.RawSyscall6(unix.SYS_RT_SIGACTION, uintptr(signal), uintptr(unsafe.Pointer(&action)), 0, ptrace.SignalSetBytes, 0, 0)
}
