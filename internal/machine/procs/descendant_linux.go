//go:build !whitewater_portable

package procs

import (
	"fmt"
	"os/exec"
	"runtime"
	"strconv"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/machine/procfs"
)

// descendant is a process whose exit status goes to another parent. From Linux 6.15 on, a pidfd keeps a copy of it. Before that, only a
// tracer is sure to get one.
type descendant struct {
	pid    int
	start  string      // as startTime returns it
	pidfd  int         // -1 = there is none
	traced chan string // gets the status; nil = it isn't traced
}

// openDescendant returns nil if the process has ended.
func openDescendant(pid int) *descendant {
	_, fields, alive := procfs.Living(pid)
	if !alive {
		return nil
	}
	d := &descendant{pid: pid, start: fields[startField], pidfd: -1}
	if !pidfdsKeepStatus() {
		return d
	}
	if pidfd, err := unix.PidfdOpen(pid, 0); err == nil {
		d.pidfd = pidfd
	}
	return d
}

// The places of the start time and the exit status among the fields that procfs.Stat returns.
const startField, exitField = 19, 49

func (d *descendant) close() {
	if d.pidfd >= 0 {
		unix.Close(d.pidfd)
		d.pidfd = -1
	}
}

// status returns how the process has ended, which may be UnknownStatus.
func (d *descendant) status() (status string, ended bool) {
	_, fields, alive := procfs.Living(d.pid)
	exists := fields != nil && fields[startField] == d.start
	switch {
	case exists && alive:
		return "", false
	case !exists && d.isUnreadable():
		return "", false
	case d.traced != nil:
		const patience = 10 * time.Second // the tracer only has to wake up
		select {
		case status := <-d.traced:
			return status, true
		case <-time.After(patience):
			return UnknownStatus, true
		}
	}
	if status, known := statusOfPidfd(d.pidfd); known {
		return status, true
	}
	if !exists || len(fields) <= exitField {
		return UnknownStatus, true
	}
	code, _ := strconv.Atoi(fields[exitField]) // it is a zombie
	if code != 0 || d.showsStatus() {
		return StatusOf(syscall.WaitStatus(code)), true
	}
	return "", false // until its parent has reaped it
}

// isUnreadable reports whether the process is still there, although its files in /proc couldn't be opened, as when descriptors have run out.
func (d *descendant) isUnreadable() bool {
	if unix.Kill(d.pid, 0) == unix.ESRCH {
		return false
	}
	_, fields, _ := procfs.Living(d.pid)
	return fields == nil || fields[startField] == d.start
}

// showsStatus reports whether /proc has the exit status of a zombie. It shows 0 for that of another user.
func (d *descendant) showsStatus() bool {
	var info unix.Stat_t
	return unix.Stat(fmt.Sprint("/proc/", d.pid), &info) == nil && (unix.Geteuid() == 0 || int(info.Uid) == unix.Geteuid())
}

// statusOfPidfd returns the status of a process that has been reaped.
func statusOfPidfd(pidfd int) (status string, known bool) {
	info := unix.PidfdInfo{Mask: unix.PIDFD_INFO_EXIT}
	if unix.IoctlPidfdInfo(pidfd, &info) != nil || info.Mask&unix.PIDFD_INFO_EXIT == 0 {
		return "", false
	}
	return StatusOf(syscall.WaitStatus(info.Exit_code)), true
}

// pidfdsKeepStatus tries that on a process of its own. It is a variable so that tests can do without.
var pidfdsKeepStatus = sync.OnceValue(func() bool {
	cmd := exec.Command("/bin/sh", "-c", ":")
	if cmd.Start() != nil {
		return false
	}
	pidfd, err := unix.PidfdOpen(cmd.Process.Pid, 0)
	_ = cmd.Wait() // any status will do
	if err != nil {
		return false
	}
	defer unix.Close(pidfd)
	_, known := statusOfPidfd(pidfd)
	return known
})

// ensureStatus traces the process until it ends, unless its status will be known anyway. Tracing delays signals, so it is only meant for a
// shutdown.
func (d *descendant) ensureStatus() {
	if d.pidfd >= 0 || d.traced != nil || !ptraceWorks.Load() {
		return
	}
	attached, status := make(chan error), make(chan string, 1)
	go func() {
		runtime.LockOSThread() // a tracer is a thread
		defer runtime.UnlockOSThread()
		err := unix.PtraceSeize(d.pid)
		attached <- err
		if err == nil {
			status <- trace(d.pid)
		}
	}()
	if <-attached == nil {
		d.traced = status
	}
}

// trace passes on the signals of a tracee until it ends. Its main thread is enough, because that gets the status of the whole process.
// It polls, because a blocking wait may never return if another thread calls execve, which replaces the main one with an untraced one.
func trace(pid int) string {
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for {
		var status syscall.WaitStatus
		changed, err := syscall.Wait4(pid, &status, syscall.WALL|syscall.WNOHANG, nil)
		switch {
		case err != nil:
			return UnknownStatus
		case changed == 0:
			<-tick.C
		case !status.Stopped():
			return StatusOf(status)
		case status>>16 != unix.PTRACE_EVENT_STOP:
			_ = unix.PtraceCont(pid, int(status.StopSignal())) // it may have been killed
		case status.StopSignal() == syscall.SIGTRAP: // it was resumed
			_ = unix.PtraceCont(pid, 0)
		default:
			if err := sitOutPause(pid); err != nil {
				return UnknownStatus
			}
		}
	}
}

// sitOutPause lets go of a tracee while it is paused, because /proc would show it as traced, and not as stopped.
func sitOutPause(pid int) error {
	if unix.PtraceDetach(pid) != nil {
		return nil // it has been killed, which the next wait reports
	}
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for range tick.C {
		if _, fields, alive := procfs.Living(pid); !alive || fields[0] != "T" {
			break
		}
	}
	return unix.PtraceSeize(pid)
}
