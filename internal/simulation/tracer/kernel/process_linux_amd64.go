//go:build !whitewater_portable

package kernel

import (
	"cmp"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/machine/container"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer/ptrace"
)

// process is one process of the program.
type process struct {
	kernel      *kernel
	parent      *process  // nil = it has none that is traced
	threads     []*thread // the main thread first
	descriptors map[int]*openFile
	aio         map[uint64]*aioContext
	identity    container.Identity
	program     string // the path of its executable
	served      []int  // the ports on which it has begun to listen, or that an earlier server has left to it
	accepted    []int  // the ports on which it has accepted connections

	changes  waitQueue // for the end of a child or of a thread, and for a child's execve
	signals  waitQueue
	signaled bool // it has ever been sent a signal
	vforked  bool // its parent waits until it calls execve or ends
	doubtful bool // it may have been killed

	alarm        *intervalTimer   // ITIMER_REAL; nil = it was never set
	timers       []*intervalTimer // of timer_create, by their IDs; nil = deleted
	faultAction  ptrace.SignalAction
	sharesMemory bool
	mappings     []ptrace.Mapping // the shared ones; nil = they must be read again
	auxv         []byte
}

func (k *kernel) addProcess(parent *process) *process {
	p := &process{kernel: k, parent: parent, descriptors: map[int]*openFile{}, aio: map[uint64]*aioContext{}, identity: k.user().Identity()}
	if parent != nil {
		p.faultAction, p.sharesMemory, p.auxv, p.identity = parent.faultAction, parent.sharesMemory, parent.auxv, parent.identity
		p.program = parent.program
		for fd, f := range parent.descriptors {
			p.install(fd, f)
		}
	}
	k.processes = append(k.processes, p)
	return p
}

// pid returns the process's ID outside of the sandbox.
func (p *process) pid() int { return p.threads[0].TID }

// unsupportedCloneFlags would take a child out of the tracer's sight or out of its sandbox.
const unsupportedCloneFlags = unix.CLONE_UNTRACED | unix.CLONE_PIDFD | unix.CLONE_PARENT |
	unix.CLONE_NEWNS | unix.CLONE_NEWUSER | unix.CLONE_NEWPID | unix.CLONE_NEWNET

func (t *thread) clone(a args) result {
	if a[0]&unix.CLONE_UNTRACED != 0 {
		giveUp("it started a process that can't be traced, as LeakSanitizer does", "set ASAN_OPTIONS: detect_leaks=0 in the target file's env")
	}
	return unsupported("clone with the flags %#x", a[0]&unsupportedCloneFlags)
}

// adoptChild handles the event of a new thread or process.
func (t *thread) adoptChild(vfork bool) {
	var flags uint64
	if t.Regs.Orig_rax == unix.SYS_CLONE {
		flags = t.Regs.Rdi
	}
	p := t.process
	switch flags & (unix.CLONE_THREAD | unix.CLONE_FILES) {
	case 0:
		p = t.kernel.addProcess(p)
		p.vforked = vfork
	case unix.CLONE_THREAD, unix.CLONE_FILES:
		unsupported("clone with only one of CLONE_THREAD and CLONE_FILES")
	}
	p.addThread(t.Child(), nil)
	for vfork && p.vforked {
		t.park(never, &t.process.changes)
	}
	t.spendTime()
}

// exit ends one thread. Linux wouldn't report the end of a main thread before that of the others, so that one only pretends to exit until then.
func (t *thread) exit(args) result {
	p := t.process
	if t == p.threads[0] && len(p.threads) > 1 {
		t.Block(^ptrace.SignalSet(0))
		store(t, t.clearTID, uint32(0))
		p.threadEnded()
		for len(p.threads) > 1 {
			t.park(never, &p.changes)
		}
	}
	t.exiting = true
	return passOn
}

func (t *thread) exitGroup(args) result {
	t.process.checkMappings()
	return passOn
}

func (t *thread) setTIDAddress(a args) result {
	t.clearTID = a[0]
	return passOn
}

func (p *process) threadEnded() {
	p.kernel.wakeChangedFutexes()
	p.changes.wakeAll()
}

// end cleans up after a process whose threads have all ended or are about to.
func (p *process) end() {
	k, leader := p.kernel, p.threads[0]
	for _, t := range slices.Backward(slices.Clone(p.threads)) {
		if t.status == nil {
			t.status = new(t.Wait())
		}
		t.remove()
	}
	k.processes = without(k.processes, p)
	k.sandbox.Reap()
	p.reportEnd(*leader.status)
	p.closeAll()
	p.deleteTimers()
	p.alarm.stop()
	k.wakeChangedFutexes()
	for _, other := range k.processes {
		if other.parent == p { // it may have asked for a signal with PR_SET_PDEATHSIG
			other.parent = nil
			other.noticeSignals()
		}
	}
	if p.parent != nil {
		p.releaseParent()
		p.parent.noticeSignals()
	}
	k.processEnded(p, leader.status)
}

func (p *process) releaseParent() {
	p.vforked = false
	if p.parent != nil {
		p.parent.changes.wakeAll()
	}
}

// reapKilled ends the processes that have got SIGKILL, which is the only signal that acts on a stopped tracee.
func (k *kernel) reapKilled() {
	for {
		i := slices.IndexFunc(k.processes, func(p *process) bool { return p.doubtful })
		if i < 0 {
			return
		}
		p := k.processes[i]
		p.doubtful = false
		if p.threads[0].Killed() {
			p.end()
		}
	}
}

func (t *thread) wait4(a args) result {
	store(t, a[3], unix.Rusage{})
	return t.awaitChild(a[2], func() (result, bool) {
		r := t.linux(unix.SYS_WAIT4, a[0], a[1], a[2]|unix.WNOHANG)
		return r, r != 0
	})
}

// childInfo is the beginning of a siginfo_t for SIGCHLD.
type childInfo struct {
	_   [4]int32 // the signal, an error number, a code, and padding
	pid int32
	_   [2]int32 // the user ID and the status
}

func (t *thread) waitid(a args) result {
	store(t, a[4], unix.Rusage{})
	return t.awaitChild(a[3], func() (result, bool) {
		info := cmp.Or(a[2], t.scratch(nil))
		r := t.linux(unix.SYS_WAITID, a[0], a[1], info, a[3]|unix.WNOHANG)
		return r, r < 0 || load[childInfo](t, info).pid != 0
	})
}

func (t *thread) awaitChild(options uint64, try func() (r result, done bool)) (r result) {
	deadline := never
	if options&unix.WNOHANG != 0 {
		deadline = 0
	}
	errno := t.await(deadline, func() (done bool) {
		r, done = try()
		return done
	}, &t.process.changes)
	if errno == unix.EINTR && deadline == never {
		return restartable
	}
	return r
}

func (t *thread) prctl(a args) result {
	switch a.int(0) {
	case unix.PR_SET_DUMPABLE: // the tracer would lose access to the process
		return 0
	case unix.PR_GET_AUXV: // Linux's copy leads to the real vDSO
		return failure(unix.EINVAL)
	case unix.PR_SET_TSC, unix.PR_SET_SECCOMP, unix.PR_SET_CHILD_SUBREAPER:
		return unsupported("prctl with the option %d", a.int(0))
	}
	return passOn
}
