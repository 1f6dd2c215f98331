package container

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"

	"github.com/whitewater-kv/whitewater/internal/machine/role"
)

// mapUser is the option of unshare that names a container's user.
const mapUser = "--map-user="

// Launcher returns the words that take the place of Program in real time.
//
// This program is the container's init process, so the server gets signals as it would with "init: true". The processes around the server
// ignore those that ask it to stop or to print its stacks, because the container would end with them.
func Launcher(user User) ([]string, error) {
	self, err := os.Executable()
	return []string{
		"/bin/sh", "-c", `trap "" TERM QUIT; exec "$@"`, "sh",
		"unshare", "--user", fmt.Sprint(mapUser, user.UID), fmt.Sprint("--map-group=", user.GID), "--keep-caps",
		"--mount", "--pid", "--uts", "--ipc", "--kill-child", "--",
		self, role.Container,
	}, err
}

// failurePrefix begins the last line of a container that couldn't be started.
const failurePrefix = "whitewater: start the container: "

// FailedToStart reports whether a line of a container's output says that its program never ran.
func FailedToStart(line string) bool {
	return strings.HasPrefix(line, failurePrefix) || strings.HasPrefix(line, "unshare: ")
}

// signalBase plus the number of a signal is the exit code of a container whose program that signal has ended.
const signalBase = 128

// ProgramStatus returns how a container's program has ended, given the status of the launcher.
func ProgramStatus(status string) string {
	const lastSignal = 31
	code, err := strconv.Atoi(strings.TrimPrefix(status, "exit status "))
	if err != nil || code <= signalBase || code > signalBase+lastSignal {
		return status
	}
	return "signal: " + syscall.Signal(code-signalBase).String()
}

// Try starts a container that has no files and no command, and returns why that failed, or nil.
func Try(ctx context.Context) error {
	words, err := Launcher(User{})
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "whitewater-container-")
	if err != nil {
		return err
	}
	defer removeAll(dir)
	cmd := exec.CommandContext(ctx, words[0], append(words[1:], trialVariable)...)
	cmd.Dir, cmd.Env = dir, []string{"PATH=" + os.Getenv("PATH"), trialVariable + "=" + new(Spec{Name: "trial", Dir: "/"}).Encode()}
	if output, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s (%w)", strings.TrimSpace(string(output)), err)
	}
	return nil
}

// trialVariable has the spec of Try.
const trialVariable = "WHITEWATER_TRIAL_CONTAINER"
