package capability

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
)

// namespaceSettings are the sysctls that can forbid namespaces, each with the value that forbids them and one that allows them.
var namespaceSettings = []struct{ name, forbids, allows string }{
	{"user.max_user_namespaces", "0", "10000"},
	{"user.max_net_namespaces", "0", "10000"},
	{"user.max_mnt_namespaces", "0", "10000"},
	{"kernel.unprivileged_userns_clone", "0", "1"},             // Debian
	{"kernel.apparmor_restrict_unprivileged_userns", "1", "0"}, // Ubuntu
}

// diagnoseNamespaces explains why a namespace couldn't be created or set up. readProc reads a file below /proc.
func diagnoseNamespaces(err error, readProc func(name string) ([]byte, error)) *Missing {
	if failed := probeFailure(err); failed != nil {
		return failed
	}
	if mentions(err, "util-linux") || mentions(err, "unrecognized option") {
		return lacks(oneLine(err), "install util-linux 2.35 or later")
	}
	if !refusedByKernel(err) {
		return &Missing{Cause: oneLine(err)}
	}
	// A container sees the host's settings, too, but its filter refuses the call before they matter.
	if status, _ := readProc("self/status"); strings.Contains(string(status), "\nSeccomp:\t2") && mentions(err, syscall.EPERM.Error()) {
		return lacks("a container or a seccomp filter forbids namespaces", "run on the host, or in a privileged container")
	}
	for _, setting := range namespaceSettings {
		value, _ := readProc("sys/" + strings.ReplaceAll(setting.name, ".", "/")) // not every kernel has every setting
		if strings.TrimSpace(string(value)) == setting.forbids {
			return lacks("a kernel setting forbids namespaces", "run sudo sysctl "+setting.name+"="+setting.allows)
		}
	}
	return lacks("the kernel refuses namespaces ("+oneLine(err)+")", "run as root on the host, or in a privileged container")
}

// probeFailure returns an inconclusive result if the probe has run out of a resource or of time, and nil otherwise.
func probeFailure(err error) *Missing {
	failed := &Missing{Cause: "the capability probe failed: " + oneLine(err), Inconclusive: true}
	pathErr, hasPath := errors.AsType[*fs.PathError](err)
	exhausted := []error{syscall.EMFILE, syscall.ENFILE, syscall.EAGAIN, syscall.ENOMEM, os.ErrDeadlineExceeded, context.DeadlineExceeded}
	switch {
	case slices.ContainsFunc(exhausted, func(target error) bool { return errors.Is(err, target) }):
		failed.Remedy = "raise the machine's limits, or stop other programs"
	case hasPath && pathErr.Op != "fork/exec" && strings.HasPrefix(pathErr.Path, filepath.Clean(os.TempDir())):
		failed.Remedy = "set TMPDIR to a writable directory with free space"
	default:
		return nil
	}
	return failed
}

// refusedByKernel reports whether an error is one with which the kernel denies a namespace.
func refusedByKernel(err error) bool {
	return mentions(err, syscall.EPERM.Error()) || mentions(err, syscall.EACCES.Error()) || mentions(err, syscall.ENOSPC.Error())
}

// diagnoseClocks explains why the clock of a child process couldn't be changed.
func diagnoseClocks(err error) *Missing {
	if failed := probeFailure(err); failed != nil {
		return failed
	}
	missing := &Missing{Cause: oneLine(err)}
	if errors.Is(err, fs.ErrPermission) && mentions(err, "/proc/") {
		missing.Remedy = "allow a process to trace its children (kernel.yama.ptrace_scope=1), or run as root"
	}
	return missing
}

// tryDevice opens the device of a kernel module, and explains a failure.
func tryDevice(path, module string) error {
	device, err := os.OpenFile(path, os.O_RDWR, 0)
	switch {
	case err == nil:
		device.Close()
		return nil
	case errors.Is(err, syscall.EACCES):
		return lacks("this user can't open "+path, "run sudo chmod 666 "+path)
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENODEV), errors.Is(err, syscall.EPERM):
		return lacks(path+" isn't available", "run sudo modprobe "+module+", or pass the device to the container")
	}
	return cmp.Or(probeFailure(err), &Missing{Cause: err.Error()})
}

// both combines two results, so that a user who removes one obstacle isn't surprised by the other.
func both(first, second error) error {
	a, hasFirst := errors.AsType[*Missing](first)
	b, hasSecond := errors.AsType[*Missing](second)
	if !hasFirst || !hasSecond {
		return cmp.Or(first, second)
	}
	if a.Inconclusive {
		return b
	}
	return lacks(a.Cause+", and "+b.Cause, strings.Trim(a.Remedy+"; "+b.Remedy, "; "))
}

// mentions reports whether an error's message contains a lowercase text. Child processes report their errors only as text.
func mentions(err error, text string) bool {
	return strings.Contains(strings.ToLower(err.Error()), text)
}

func oneLine(err error) string { return strings.ReplaceAll(err.Error(), "\n", "; ") }
