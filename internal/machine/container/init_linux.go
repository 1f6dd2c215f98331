//go:build !whitewater_portable

package container

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"
)

// supervise runs the container's program, reaps orphans, and returns the container's exit code, as a shell reports it. It forwards each
// SIGTERM from stops to the program, even one that arrived before the program started.
func (s *Spec) supervise(stops <-chan os.Signal) (code int, err error) {
	forwarded := make(chan os.Signal, 4) // a script may send these to PID 1, which is the server in Docker
	signal.Notify(forwarded, syscall.SIGHUP, syscall.SIGINT, syscall.SIGUSR1, syscall.SIGUSR2)
	files := []uintptr{0, 1, 2}
	if s.OpenStdin {
		var ends [2]int // this process keeps both, so the input never ends
		if err := syscall.Pipe2(ends[:], syscall.O_CLOEXEC); err != nil {
			return 0, os.NewSyscallError("pipe2", err)
		}
		files[0] = uintptr(ends[0])
	}
	program, err := s.start(files)
	if err != nil {
		return 0, err
	}
	stop := &gracefulStop{program: program, ports: s.Ports}
	go func() {
		for {
			select {
			case <-stops:
				stop.begin()
			case received := <-forwarded:
				_ = syscall.Kill(program, received.(syscall.Signal)) // it may have ended
			}
		}
	}()
	for {
		var status syscall.WaitStatus
		ended, err := syscall.Wait4(-1, &status, 0, nil)
		if err != nil && err != syscall.EINTR {
			return 0, os.NewSyscallError("wait4", err)
		}
		if ended != program {
			continue
		}
		stop.await(status)
		if status.Signaled() {
			return signalBase + int(status.Signal()), nil
		}
		return status.ExitStatus(), nil
	}
}

func (s *Spec) start(files []uintptr) (pid int, err error) {
	for _, variable := range s.Env {
		if path, found := strings.CutPrefix(variable, "PATH="); found {
			os.Setenv("PATH", path) // for LookPath
		}
	}
	args := s.Args()
	program, err := exec.LookPath(args[0])
	if err != nil && !errors.Is(err, exec.ErrDot) {
		return 0, err
	}
	ownGroup := &syscall.SysProcAttr{Setpgid: true} // otherwise, the program would get SIGTERM both from the harness and from init
	switch pid, err = syscall.ForkExec(program, args, &syscall.ProcAttr{Env: s.Env, Files: files, Sys: ownGroup}); {
	case errors.Is(err, syscall.ENOENT): // LookPath has found the file itself
		return 0, fmt.Errorf("execute %s: the image lacks its interpreter, or the script has Windows line endings", args[0])
	case err != nil:
		return 0, fmt.Errorf("execute %s: %w", args[0], err)
	}
	return pid, nil
}

// emulateUsers gives each process that this thread starts an Identity, if it can change its user. A signal without SA_RESTART that comes
// in the microseconds before the listener has received a call makes even getuid fail, so other containers do without.
func emulateUsers(user User) error {
	if _, err := installFilter(Filter(unix.SECCOMP_RET_ALLOW), 0); err != nil || user.UID != 0 {
		return err
	}
	listener, err := Listen(identityCalls)
	if err == nil {
		go func() {
			users := Users{First: user.Identity()}
			for {
				AnswerCall(listener, users.Answer)
			}
		}()
	} else if !isEmulated(user) {
		fmt.Fprintf(os.Stderr, "whitewater: on this machine, the entrypoint can't drop root (%v); if it tries, set the service's user\n", err)
	}
	return nil
}

// isEmulated reports whether a process may take a group that doesn't exist here, as it may under the listener of a member's disk.
func isEmulated(user User) bool {
	defer syscall.RawSyscall(syscall.SYS_SETGID, uintptr(user.GID), 0, 0)
	_, _, errno := syscall.RawSyscall(syscall.SYS_SETGID, uintptr(user.GID+1), 0, 0)
	return errno == 0
}
