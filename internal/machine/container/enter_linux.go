//go:build !whitewater_portable

package container

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"unsafe"
)

// setupFailed is the exit code of a container that couldn't be started, as in Docker.
const setupFailed = 125

// MaybeEnter becomes a container's program if Launcher has started this process. If it returns true, the process must exit with the code.
// Call it first in main, and in TestMain if tests start containers.
func MaybeEnter() (code int, ran bool) {
	enters = true
	if len(os.Args) < 2 || os.Args[1] != Program {
		return 0, false
	}
	runtime.LockOSThread() // capabilities and filters belong to a thread
	if err := enter(os.Args[2:]); err != nil {
		fmt.Fprintln(os.Stderr, failurePrefix+err.Error())
		return setupFailed, true
	}
	return 0, true
}

// enter only returns nil in a trial.
func enter(args []string) error {
	s, err := Lookup(args)
	if err != nil {
		return err
	}
	dir, err := syscall.Getwd()
	if err != nil {
		return err
	}
	isTrial := args[0] == trialVariable
	if isTrial { // the temporary directory may be on a file system that can't have a writable layer
		s.Image = filepath.Join(dir, "image")
		if err := errors.Join(ownMounts{}.Mount("tmpfs", dir, "tmpfs", 0, ""), os.Mkdir(s.Image, 0o755)); err != nil {
			return err
		}
	}
	if err := dieOfSIGTERM(); err != nil {
		return err
	}
	if err := s.changeRoot(dir); err != nil {
		return err
	}
	if err := errors.Join(os.NewSyscallError("sethostname", syscall.Sethostname([]byte(s.Hostname))), os.Chdir(s.Dir), dropPrivileges()); err != nil {
		return err
	}
	if isTrial {
		return nil
	}
	return s.execute()
}

// dieOfSIGTERM restores the signal's default action, which package signal can't. Go's handler also ends the process, but only after several
// yields. If the program is executed in the meantime, the signal is lost.
func dieOfSIGTERM() error {
	const maskBytes = 8
	var action [4]uint64 // a struct sigaction with SIG_DFL
	_, _, errno := syscall.RawSyscall6(syscall.SYS_RT_SIGACTION, uintptr(syscall.SIGTERM), uintptr(unsafe.Pointer(&action)), 0, maskBytes, 0, 0)
	if errno != 0 {
		return os.NewSyscallError("rt_sigaction", errno)
	}
	return nil
}

func (s *Spec) changeRoot(dir string) error {
	root, own := filepath.Join(stateOf(dir, s.Name), rootDir), ownMounts{}
	if err := os.MkdirAll(root, 0o700); err != nil {
		return err
	}
	if err := s.Assemble(own, dir, root); err != nil {
		return err
	}
	if err := own.Mount("proc", root+"/proc", "proc", syscall.MS_NOSUID|syscall.MS_NODEV|syscall.MS_NOEXEC, ""); err != nil {
		return fmt.Errorf("mount /proc: %w", err)
	}
	// If root runs Whitewater, the container's user owns these files, which control the host.
	for source, target := range map[string]string{"/sys": "/sys", root + "/proc/sys": "/proc/sys", root + "/proc/sysrq-trigger": "/proc/sysrq-trigger"} {
		err := own.Mount(source, root+target, "", syscall.MS_BIND|syscall.MS_REC, "")
		if err == nil {
			err = own.MakeReadOnly(root + target)
		}
		if err != nil && !errors.Is(err, syscall.ENOENT) {
			return fmt.Errorf("mount %s read-only: %w", target, err)
		}
	}
	if err := os.Chdir(root); err != nil {
		return err
	}
	if err := syscall.PivotRoot(".", "."); err != nil {
		return os.NewSyscallError("pivot_root", err)
	}
	return os.NewSyscallError("unmount the host's files", syscall.Unmount(".", syscall.MNT_DETACH))
}

// dropPrivileges leaves the next program only its Capabilities, so that it can't undo a read-only mount.
func dropPrivileges() error {
	const secureBits, noNewPrivileges, ambient, raise, clearAll, filterMode = 28, 38, 47, 2, 4, 2 // constants of prctl(2)
	prctl := func(option, first, second uintptr) error {
		if _, _, errno := syscall.RawSyscall6(syscall.SYS_PRCTL, option, first, second, 0, 0, 0); errno != 0 {
			return os.NewSyscallError("prctl", errno)
		}
		return nil
	}
	errs := []error{prctl(secureBits, NoRoot, 0), prctl(ambient, clearAll, 0), prctl(noNewPrivileges, 1, 0)}
	for _, capability := range Capabilities {
		errs = append(errs, prctl(ambient, raise, capability))
	}
	filter := IgnoreOwners()
	program := syscall.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if _, _, errno := syscall.RawSyscall(syscall.SYS_PRCTL, syscall.PR_SET_SECCOMP, filterMode, uintptr(unsafe.Pointer(&program))); errno != 0 {
		errs = append(errs, os.NewSyscallError("install a seccomp filter", errno))
	}
	return errors.Join(errs...)
}

func (s *Spec) execute() error {
	for _, variable := range s.Env {
		if path, found := strings.CutPrefix(variable, "PATH="); found {
			os.Setenv("PATH", path) // for LookPath
		}
	}
	args := s.Args()
	program, err := exec.LookPath(args[0])
	if err != nil && !errors.Is(err, exec.ErrDot) {
		return err
	}
	if err = syscall.Exec(program, args, s.Env); errors.Is(err, syscall.ENOENT) { // LookPath has found the file itself
		return fmt.Errorf("execute %s: the image lacks its interpreter, or the script has Windows line endings", args[0])
	}
	return fmt.Errorf("execute %s: %w", args[0], err)
}

// ownMounts is the Mounter of this process's namespace.
type ownMounts struct{}

func (ownMounts) Mount(source, target, fileSystem string, flags uintptr, options string) error {
	return syscall.Mount(source, target, fileSystem, flags, options)
}

func (ownMounts) MakeReadOnly(target string) error {
	path, err := syscall.BytePtrFromString(target)
	if err != nil {
		return err
	}
	attributes := ReadOnlyAttributes
	_, _, errno := syscall.Syscall6(MountSetattr, 0, uintptr(unsafe.Pointer(path)), Recursive, uintptr(unsafe.Pointer(&attributes)), unsafe.Sizeof(attributes), 0)
	if errno != 0 {
		return os.NewSyscallError("mount_setattr", errno)
	}
	return nil
}

func (ownMounts) Reach(path string) string { return path }
