//go:build !whitewater_portable

package disk

import (
	"errors"
	"fmt"
	"net"
	"os"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/role"
)

func init() { role.Play(role.Disk, mountAndExec) }

// mountAndExec mounts a folder and becomes another program, so it only returns if it fails. The arguments are the folder, the program,
// and its arguments. The standard input is a socket to the harness, which gets the mount's descriptor and answers when it serves the folder.
func mountAndExec() (code int) {
	runtime.LockOSThread() // rights belong to a thread
	conn, err := net.FileConn(os.Stdin)
	if err != nil {
		return 1
	}
	harness, ok := conn.(*net.UnixConn)
	if !ok {
		return 1
	}
	if err := enter(harness, os.Args[1], os.Args[2:]); err != nil {
		_ = procs.Hand(harness, 0, err)
		fmt.Fprintln(os.Stderr, err)
	}
	return 1
}

func enter(harness *net.UnixConn, folder string, command []string) error {
	fd, err := mount(folder)
	if err != nil {
		return err
	}
	if err := procs.Hand(harness, fd, nil); err != nil {
		return err
	}
	listener, noListener := procs.InterceptSyncs(command)
	if noListener != nil {
		fmt.Fprintln(os.Stderr, "whitewater: on this machine, sync and syncfs won't reach the simulated disk:", noListener)
	}
	if err := procs.Hand(harness, listener, noListener); err != nil {
		return err
	}
	if n, err := harness.Read(make([]byte, 1)); n == 0 {
		return errors.Join(errors.New("the directory isn't served"), err)
	}
	// Until the kernel has asked for the mount's attributes, it assumes that root owns it. A user namespace has no root, so it would refuse
	// to create files there.
	if _, err := os.Stat(folder); err != nil {
		return err
	}
	null, err := os.Open(os.DevNull)
	if err != nil {
		return err
	}
	if err := syscall.Dup3(int(null.Fd()), 0, 0); err != nil {
		return os.NewSyscallError("dup3", err)
	}
	const ambient, clearAll = 47, 4 // PR_CAP_AMBIENT and PR_CAP_AMBIENT_CLEAR_ALL of prctl(2)
	if _, _, err := syscall.RawSyscall(syscall.SYS_PRCTL, ambient, clearAll, 0); err != 0 {
		return os.NewSyscallError("prctl", err)
	}
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, role.Disk+"=") })
	return fmt.Errorf("start %s: %w", command[0], syscall.Exec(command[0], command, env))
}

const fileSystemType = "fuse.whitewater"

// mount puts a file system in place of the folder, for this process only.
func mount(folder string) (fd int, err error) {
	if err := syscall.Mount("", "/", "", syscall.MS_REC|syscall.MS_PRIVATE, ""); err != nil {
		return 0, fmt.Errorf("make mounts private: %w", err)
	}
	fd, err = syscall.Open(Device, syscall.O_RDWR|syscall.O_CLOEXEC, 0)
	if err != nil {
		return 0, fmt.Errorf("open %s: %w", Device, err)
	}
	// A server may drop root. No other user gets in by allow_other, because only this process has the mount.
	options := fmt.Sprintf("fd=%d,rootmode=%o,user_id=%d,group_id=%d,max_read=%d,allow_other", fd, syscall.S_IFDIR, os.Geteuid(), os.Getegid(), requestBytes)
	if err := syscall.Mount("whitewater", folder, fileSystemType, syscall.MS_NOSUID|syscall.MS_NODEV, options); err != nil {
		return 0, fmt.Errorf("mount a FUSE file system: %w", err)
	}
	return fd, nil
}
