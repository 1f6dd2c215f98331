//go:build !whitewater_portable

package container

import (
	"encoding/binary"
	"errors"
	"os"
	"runtime"
	"slices"
	"syscall"
	"unsafe"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/machine/role"
)

// Listen installs a seccomp filter in the current thread, and returns the descriptor that gets the given calls. Linux allows a process only
// one such listener, so that of a member's disk also takes the calls of its container: see CallsOf.
func Listen(calls []uint32) (listener int, err error) {
	const flags = unix.SECCOMP_FILTER_FLAG_NEW_LISTENER
	if auditArchitectures[runtime.GOARCH] == 0 {
		return 0, errors.ErrUnsupported
	}
	filter := newFilter(rule{calls, unix.SECCOMP_RET_USER_NOTIF})
	// Linux 5.19 can promise that no signal handler interrupts a call once it has been received.
	if listener, err = installFilter(filter, flags|unix.SECCOMP_FILTER_FLAG_WAIT_KILLABLE_RECV); err == nil {
		return listener, nil
	}
	return installFilter(filter, flags)
}

// installFilter installs a seccomp filter in the current thread.
func installFilter(filter []syscall.SockFilter, flags uintptr) (listener int, err error) {
	program := syscall.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	flags |= unix.SECCOMP_FILTER_FLAG_SPEC_ALLOW
	fd, _, errno := syscall.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, flags, uintptr(unsafe.Pointer(&program)))
	if errno != 0 {
		return 0, os.NewSyscallError("install a seccomp filter", errno)
	}
	return int(fd), nil
}

// CallsOf returns the calls that a listener must take for a command, if that launches a container as root.
func CallsOf(command []string) []uint32 {
	if slices.Contains(command, role.Container) && slices.Contains(command, mapUser+"0") {
		return identityCalls
	}
	return nil
}

// Call and Answer are the structs seccomp_notif and seccomp_notif_resp.
type (
	Call struct {
		id                    uint64
		pid, flags, Number, _ uint32
		_                     uint64
		args                  [6]uint64
	}
	Answer struct {
		id           uint64
		value        int64
		Errno, flags int32 // Errno is negative
	}
)

// AnswerCall waits for the next call at a listener, and answers it. It returns early if a signal interrupts either side.
func AnswerCall(listener int, answerTo func(Call) Answer) {
	var call Call
	if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_RECV, uintptr(unsafe.Pointer(&call))); errno != 0 {
		return
	}
	answer := answerTo(call)
	answer.id = call.id
	syscall.Syscall(syscall.SYS_IOCTL, uintptr(listener), unix.SECCOMP_IOCTL_NOTIF_SEND, uintptr(unsafe.Pointer(&answer))) // the caller may be gone
}

// Users numbers the identities in a container. It keeps a process's number in its limit on resident memory, which Linux doesn't enforce,
// but passes on through fork and execve.
type Users struct {
	First      Identity // of a process that hasn't changed it; the zero value is root
	identities []Identity
}

// Answer carries out a call about the identity of a process.
func (u *Users) Answer(call Call) Answer {
	const firstMark = 1 << 62
	var limit unix.Rlimit
	_ = unix.Prlimit(int(call.pid), unix.RLIMIT_RSS, nil, &limit) // a caller that was killed needs no answer
	identity := u.First
	if number := limit.Cur - firstMark; number < uint64(len(u.identities)) {
		identity = u.identities[number]
	} else if slices.Contains(identityQueries, call.Number) { // Linux knows, also for the programs that launch the container
		return Answer{flags: unix.SECCOMP_USER_NOTIF_FLAG_CONTINUE}
	}
	result := identity.Call(call.Number, call.args, func(address uint64, id uint32) { storeID(call.pid, address, id) })
	if !slices.Contains(u.identities, identity) {
		u.identities = append(u.identities, identity)
	}
	limit.Cur = firstMark + uint64(slices.Index(u.identities, identity))
	if unix.Prlimit(int(call.pid), unix.RLIMIT_RSS, &limit, nil) != nil {
		result = -int64(syscall.EPERM)
	}
	return Answer{value: max(result, 0), Errno: int32(min(result, 0))}
}

// storeID writes to the memory of another process, unless that has ended.
func storeID(pid uint32, address uint64, id uint32) {
	value := binary.NativeEndian.AppendUint32(nil, id)
	local, remote := unix.Iovec{Base: &value[0]}, unix.RemoteIovec{Base: uintptr(address), Len: len(value)}
	local.SetLen(len(value))
	_, _ = unix.ProcessVMWritev(int(pid), []unix.Iovec{local}, []unix.RemoteIovec{remote}, 0)
}
