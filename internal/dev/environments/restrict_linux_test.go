//go:build !whitewater_portable

package environments

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"testing"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// restrictions describe a machine.
type restrictions struct {
	// Unprivileged runs as an ordinary user, who may open the FUSE and TUN devices, as on most distributions.
	Unprivileged bool
	// Container takes away namespaces, capabilities, and those devices, as Docker does by default.
	Container bool
	// Files is the hard limit on file descriptors; 0 = unchanged.
	Files uint64
}

const (
	// restrictArgument makes the test's program apply the restrictions in its next argument, and execute the rest.
	restrictArgument = "restrict"
	// ordinaryUser is the user and group ID that root switches to.
	ordinaryUser = 54321
)

// command returns a command that runs under the restrictions.
func (r restrictions) command(t *testing.T, words ...string) *exec.Cmd {
	t.Helper()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	encoded, _ := json.Marshal(r) // it can't fail
	return exec.CommandContext(t.Context(), self, append([]string{restrictArgument, string(encoded)}, words...)...)
}

// execRestricted restricts this process and replaces it with a command. It only returns after an error.
func execRestricted(encoded string, command []string) error {
	runtime.LockOSThread() // namespaces, capabilities, and filters belong to a thread
	var r restrictions
	if err := json.Unmarshal([]byte(encoded), &r); err != nil {
		return err
	}
	var errs []error
	if (r.Unprivileged || r.Container) && procs.Privileged() {
		errs = append(errs, replaceDevices(!r.Container))
	}
	if r.Container {
		errs = append(errs, forbidNamespaces())
	}
	if r.Files > 0 {
		errs = append(errs, syscall.Setrlimit(syscall.RLIMIT_NOFILE, &syscall.Rlimit{Cur: r.Files, Max: r.Files}))
	}
	if r.Unprivileged && os.Geteuid() == 0 {
		errs = append(errs, syscall.Setgroups(nil), syscall.Setgid(ordinaryUser), syscall.Setuid(ordinaryUser))
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	return syscall.Exec(command[0], command, os.Environ())
}

// replaceDevices gives this thread a private /dev.
func replaceDevices(withFUSEAndTUN bool) error {
	if err := unix.Unshare(unix.CLONE_NEWNS); err != nil {
		return fmt.Errorf("create a mount namespace: %w", err)
	}
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_PRIVATE, ""); err != nil {
		return fmt.Errorf("make mounts private: %w", err)
	}
	if err := unix.Mount("tmpfs", "/dev", "tmpfs", 0, "mode=755"); err != nil {
		return fmt.Errorf("mount /dev: %w", err)
	}
	devices := map[string]uint64{"null": unix.Mkdev(1, 3), "zero": unix.Mkdev(1, 5), "urandom": unix.Mkdev(1, 9)}
	if withFUSEAndTUN {
		devices["fuse"], devices["net/tun"] = unix.Mkdev(10, 229), unix.Mkdev(10, 200)
	}
	errs := []error{os.Mkdir("/dev/net", 0o755), os.Symlink("/proc/self/fd", "/dev/fd")}
	for name, number := range devices {
		errs = append(errs, unix.Mknod("/dev/"+name, unix.S_IFCHR, int(number)), os.Chmod("/dev/"+name, 0o666))
	}
	return errors.Join(errs...)
}

// forbidNamespaces drops this thread's capabilities, and installs a seccomp filter that refuses new namespaces.
func forbidNamespaces() error {
	const (
		load, jumpIfEqual, jumpIfSet = unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, unix.BPF_JMP | unix.BPF_JEQ, unix.BPF_JMP | unix.BPF_JSET
		callNumber, firstArgument    = 0, 16 // offsets in struct seccomp_data
	)
	filter := []unix.SockFilter{
		{Code: load, K: callNumber},
		{Code: jumpIfEqual, K: unix.SYS_CLONE3, Jt: 6},
		{Code: jumpIfEqual, K: unix.SYS_UNSHARE, Jt: 4},
		{Code: jumpIfEqual, K: unix.SYS_CLONE, Jf: 2},
		{Code: load, K: firstArgument},
		{Code: jumpIfSet, K: unix.CLONE_NEWUSER | unix.CLONE_NEWNS | unix.CLONE_NEWNET | unix.CLONE_NEWPID, Jt: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.EPERM)},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(unix.ENOSYS)}, // a filter can't read clone3's flags, so callers must use clone
	}
	var none [2]unix.CapUserData
	err := errors.Join(
		unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), // so root doesn't regain its capabilities either
		unix.Capset(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &none[0]),
	)
	program := unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	if _, _, errno := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, 0, uintptr(unsafe.Pointer(&program))); errno != 0 {
		return fmt.Errorf("install a seccomp filter: %w", errno)
	}
	return err
}
