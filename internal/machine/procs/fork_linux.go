//go:build !whitewater_portable

package procs

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"sync"
	"sync/atomic"
	"syscall"

	"golang.org/x/sys/unix"
)

// attributes requests SIGKILL when the parent dies. Linux means the parent's thread and not its process, so fork uses a
// permanent thread.
func attributes(mounts bool) (*syscall.SysProcAttr, error) {
	a := &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if !mounts {
		return a, nil
	}
	a.Cloneflags = syscall.CLONE_NEWNS
	if Privileged() {
		return a, nil
	}
	// In a user namespace of its own, a process may mount, as the same user.
	a.Cloneflags |= syscall.CLONE_NEWUSER
	a.UidMappings = []syscall.SysProcIDMap{{ContainerID: os.Geteuid(), HostID: os.Geteuid(), Size: 1}}
	a.GidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getegid(), HostID: os.Getegid(), Size: 1}}
	a.AmbientCaps = []uintptr{unix.CAP_SYS_ADMIN}
	return a, nil
}

// Privileged reports whether this process may create namespaces without a user namespace. In most containers, even root may not.
func Privileged() bool {
	header := unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}
	var sets [2]unix.CapUserData
	return unix.Capget(&header, &sets[0]) == nil && sets[0].Effective&(1<<unix.CAP_SYS_ADMIN) != 0
}

// Unshare returns a Command.Wrapper that runs a program in a new namespace, such as "--net", with the privileges to set it up.
func Unshare(namespace string) []string {
	if Privileged() {
		return []string{"unshare", namespace, "--"}
	}
	return []string{"unshare", "--user", "--map-current-user", "--keep-caps", namespace, "--"}
}

// fork starts the command from a thread that lives as long as the harness. Go may end idle threads at any time, which
// would kill the children started from them.
func fork(cmd *exec.Cmd) error {
	failed := make(chan error)
	forks() <- func() { failed <- cmd.Start() }
	return <-failed
}

// Run runs a short command to its end. It dies with the harness, but stays in its process group, so that it can prompt on the terminal.
func Run(cmd *exec.Cmd) error {
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := fork(cmd); err != nil {
		return err
	}
	return cmd.Wait()
}

// ptraceKills is set once a seccomp filter has killed a child for calling ptrace. Each further attempt might leave another core dump.
var ptraceKills atomic.Bool

// ptraceWorks is set once a child has survived calling ptrace, so that the harness can risk it, too.
var ptraceWorks atomic.Bool

// forkHeld is like fork, but calls prepare before the program's first instruction. It holds the process with ptrace, because a wrapper would
// hide the errors of execve. If it returns false, nothing has been started, and the command can still be used. The command's streams must be files.
func forkHeld(cmd *exec.Cmd, prepare func(pid int)) bool {
	if ptraceKills.Load() || gainsPrivileges(cmd) { // Linux would withhold privileges from a traced process
		return false
	}
	traced, attributes := *cmd, *cmd.SysProcAttr
	attributes.Ptrace = true
	traced.SysProcAttr = &attributes
	started := make(chan bool)
	forks() <- func() { // only the thread that has started the process can detach from it
		if err := traced.Start(); err != nil {
			started <- false
			return
		}
		if !awaitTrap(traced.Process.Pid) {
			_ = traced.Wait()
			status, _ := traced.ProcessState.Sys().(syscall.WaitStatus)
			ptraceKills.Store(status.Signal() == syscall.SIGSYS)
			started <- false
			return
		}
		*cmd = traced
		ptraceWorks.Store(true)
		prepare(cmd.Process.Pid)
		_ = unix.PtraceDetach(cmd.Process.Pid) // this only fails if the process has been killed
		started <- true
	}
	return <-started
}

// awaitTrap waits until a traced child has stopped after execve, and returns false if it has ended instead. It doesn't reap the child.
func awaitTrap(pid int) bool {
	const exited, dumped = 1, 3 // CLD_EXITED to CLD_DUMPED are the ways to end
	for {
		var info unix.Siginfo
		if err := unix.Waitid(unix.P_PID, pid, &info, unix.WSTOPPED|unix.WEXITED|unix.WNOWAIT, nil); err != unix.EINTR {
			return info.Code < exited || info.Code > dumped
		}
	}
}

// gainsPrivileges reports whether a command's program is setuid or setgid, or has file capabilities.
func gainsPrivileges(cmd *exec.Cmd) bool {
	path := cmd.Path
	if !filepath.IsAbs(path) {
		path = filepath.Join(cmd.Dir, path)
	}
	if info, err := os.Stat(path); err == nil && info.Mode()&(os.ModeSetuid|os.ModeSetgid) != 0 {
		return true
	}
	_, err := unix.Getxattr(path, "security.capability", nil)
	return err == nil
}

var forks = sync.OnceValue(func() chan<- func() {
	work := make(chan func())
	go func() {
		runtime.LockOSThread() // for ever: the goroutine never ends
		for f := range work {
			f()
		}
	}()
	return work
})
