package procs

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/machine/signals"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// UnknownStatus is the status of a server that has ended, if the system doesn't say how.
const UnknownStatus = "an unknown exit status"

const (
	// maxServerExits limits how many exits are kept of the servers behind one command, because a script may restart them without end.
	maxServerExits = 100
	// wrapperExitsWithin is how long a wrapper may take to exit after its server, for the two to count as one exit.
	wrapperExitsWithin = 2 * time.Second
	// serverLines is the number of log lines to search for the reason of a server's exit.
	serverLines = 10_000
)

// ServerLedger records how the servers behind one command have ended. Real and simulated processes share its rules. It isn't safe for
// concurrent use.
type ServerLedger struct {
	seen    levers.Servers
	inStop  string // the worst status of a server during a graceful stop; "" = none has failed
	logRead int64  // where the output of the last server that exited has ended
}

// Servers returns what has been recorded.
func (l *ServerLedger) Servers() levers.Servers {
	seen := l.seen
	seen.Exits = slices.Clone(seen.Exits)
	return seen
}

// Add records an exit that nobody asked for, with the lines that the log has got since the previous one.
func (l *ServerLedger) Add(exit Exit, log *Log) {
	if len(l.seen.Exits) == maxServerExits {
		l.seen.Unseen = fmt.Sprintf("its server exited more than %d times", maxServerExits)
		return
	}
	var lines []string
	lines, l.logRead = log.tailAfter(l.logRead, serverLines)
	l.seen.Exits = append(l.seen.Exits, levers.ServerExit{Exit: exit, Tail: slices.Clone(lastwords.Excerpt(lines))})
}

// AddInStop records how a server has ended during a graceful stop.
func (l *ServerLedger) AddInStop(status string) {
	switch {
	case status == UnknownStatus:
		l.seen.Unseen = "this machine doesn't show how a server behind a wrapper exits in a stop; that needs Linux 6.15 or ptrace"
	case IsCrash(status), l.inStop == "" && strings.HasPrefix(status, "exit status ") && status != succeeded:
		l.inStop = status
	}
}

// Conclude takes the command's own status, and returns that of the member. A wrapper's status gives way to that of a server that has failed.
// asked has the ends that were requested, as EndOf names them.
func (l *ServerLedger) Conclude(status string, asked []string) string {
	end := EndOf(status)
	if slices.Contains(asked, end) {
		if IsCrash(l.inStop) || l.inStop != "" && end == "stopped" {
			return l.inStop
		}
		return status
	}
	last := len(l.seen.Exits) - 1
	if last < 0 || time.Since(l.seen.Exits[last].At) > wrapperExitsWithin {
		return status
	}
	server := l.seen.Exits[last].Status
	l.seen.Exits = l.seen.Exits[:last]
	if slices.Contains([]string{succeeded, "signal: terminated", "signal: killed", UnknownStatus}, server) { // the wrapper may have caused these
		return status
	}
	return server
}

const succeeded = "exit status 0"

// StatusOf returns the status of a process that has ended, in the form of Exit.Status.
func StatusOf(status syscall.WaitStatus) string {
	if status.Signaled() {
		return "signal: " + status.Signal().String()
	}
	return fmt.Sprint("exit status ", status.ExitStatus())
}

// IsCrash reports whether a status points to a bug in the process, whatever it was asked to do.
func IsCrash(status string) bool {
	code, exited := strings.CutPrefix(status, "exit status ")
	return exited && slices.Contains(crashCodes, code) || isCrashSignal(status)
}

// isCrashSignal reports whether a status is that of a signal which a process brings on itself.
func isCrashSignal(status string) bool {
	return slices.ContainsFunc(signals.Crashes, func(signal syscall.Signal) bool { return strings.HasPrefix(status, "signal: "+signal.String()) })
}
