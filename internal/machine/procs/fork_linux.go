//go:build !whitewater_portable

package procs

import (
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
)

// attributes requests SIGKILL when the parent dies. Linux means the parent's thread and not its process, so fork uses a
// permanent thread.
func attributes(mounts bool) (*syscall.SysProcAttr, error) {
	a := &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	if !mounts {
		return a, nil
	}
	a.Cloneflags = syscall.CLONE_NEWNS
	may, err := mayMount()
	if may || err != nil {
		return a, err
	}
	// In a user namespace of its own, a process may mount, as the same user.
	a.Cloneflags |= syscall.CLONE_NEWUSER
	a.UidMappings = []syscall.SysProcIDMap{{ContainerID: os.Geteuid(), HostID: os.Geteuid(), Size: 1}}
	a.GidMappings = []syscall.SysProcIDMap{{ContainerID: os.Getegid(), HostID: os.Getegid(), Size: 1}}
	a.AmbientCaps = []uintptr{capSysAdmin}
	return a, nil
}

const capSysAdmin = 21 // CAP_SYS_ADMIN of capabilities(7)

// mayMount reports whether this process has the right to mount.
func mayMount() (bool, error) {
	status, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return false, err
	}
	_, rest, _ := strings.Cut(string(status), "\nCapEff:")
	mask, _, _ := strings.Cut(rest, "\n")
	effective, err := strconv.ParseUint(strings.TrimSpace(mask), 16, 64)
	return effective>>capSysAdmin&1 == 1, err
}

// fork starts the command from a thread that lives as long as the harness. Go may end idle threads at any time, which
// would kill the children started from them.
func fork(cmd *exec.Cmd) error {
	failed := make(chan error)
	forks() <- func() { failed <- cmd.Start() }
	return <-failed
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
