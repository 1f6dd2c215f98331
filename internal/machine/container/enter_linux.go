//go:build !whitewater_portable

package container

import (
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/machine/role"
)

// setupFailed is the exit code of a container that couldn't be started, as in Docker.
const setupFailed = 125

func init() { role.Play(role.Container, beInit) }

// beInit is the init process of a container that Launcher has started. It stays on the main thread, on which Go initializes packages.
// Capabilities and filters belong to a thread, and those of the main one decide who may write to /proc/1/fd/1.
func beInit() (code int) {
	runtime.LockOSThread()
	code, err := enter(os.Args[2:])
	if err != nil {
		fmt.Fprintln(os.Stderr, failurePrefix+err.Error())
		return setupFailed
	}
	return code
}

func enter(args []string) (code int, err error) {
	stops := make(chan os.Signal, 1)
	signal.Notify(stops, syscall.SIGTERM)
	signal.Notify(make(chan os.Signal, 1), syscall.SIGQUIT, syscall.SIGABRT) // the container would end with this process
	s, err := Lookup(args)
	if err != nil {
		return 0, err
	}
	dir, err := syscall.Getwd()
	if err != nil {
		return 0, err
	}
	isTrial := args[0] == trialVariable
	if isTrial { // the temporary directory may be on a file system that can't have a writable layer
		s.Image = filepath.Join(dir, "image")
		if err := errors.Join(ownMounts{}.Mount("tmpfs", dir, "tmpfs", 0, ""), os.Mkdir(s.Image, 0o755)); err != nil {
			return 0, err
		}
	}
	if err := errors.Join(os.WriteFile("/proc/self/comm", []byte(InitName), 0), s.changeRoot(dir)); err != nil {
		return 0, err
	}
	hostnameErr := os.NewSyscallError("sethostname", syscall.Sethostname([]byte(s.Hostname)))
	if err := errors.Join(hostnameErr, os.Chdir(s.Dir), dropPrivileges(), emulateUsers(s.User)); err != nil || isTrial {
		return 0, err
	}
	return s.supervise(stops)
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

// dropPrivileges leaves this thread and its children only their Capabilities, so that they can't undo a read-only mount.
func dropPrivileges() error {
	var sets [2]unix.CapUserData
	for _, capability := range Capabilities {
		sets[0].Permitted |= 1 << capability
	}
	sets[0].Effective, sets[0].Inheritable = sets[0].Permitted, sets[0].Permitted // the ambient set, which Launcher has filled, shrinks with these
	return os.NewSyscallError("drop privileges", errors.Join(
		unix.Prctl(unix.PR_SET_SECUREBITS, NoRoot, 0, 0, 0),
		unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0),
		unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0]),
	))
}

// ownMounts is the Mounter of this process's namespace.
type ownMounts struct{}

func (ownMounts) Mount(source, target, fileSystem string, flags uintptr, options string) error {
	return syscall.Mount(source, target, fileSystem, flags, options)
}

func (ownMounts) MakeReadOnly(target string) error {
	return os.NewSyscallError("mount_setattr", unix.MountSetattr(0, target, unix.AT_RECURSIVE, &unix.MountAttr{Attr_set: unix.MOUNT_ATTR_RDONLY}))
}

func (ownMounts) Reach(path string) string { return path }
