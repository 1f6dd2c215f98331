// Package members runs the members of a store on machines of any kind, for all drivers that start processes.
package members

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/machine/netns"
	"github.com/whitewater-kv/whitewater/internal/machine/ports"
	"github.com/whitewater-kv/whitewater/internal/machine/valuetrace"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/internal/text/stacktrace"
)

// Member is a member's process, which may end and be started again. Drivers set Command and Reason, and a Group sets the other fields.
type Member struct {
	machine.Command
	// Reason chooses the lines that say why a process ended, from the last ones of its log; nil = lastwords.Excerpt.
	Reason func(tail []string) []string
	// Restarting is called between the end of a process and the start of the next one; nil = not needed.
	Restarting func()
	// Redact removes secrets from a line of the log; nil = it has none. The file itself is only redacted when the group is closed.
	Redact func(line string) string

	Machine machine.Machine
	Dir     string       // its folder in the run's folder
	Disk    machine.Disk // its own; nil = the machine's

	ports    []machine.Port
	private  *ports.Private     // nil = its ports have one of the machine's addresses
	network  *netns.Space       // its own; nil = the machine's
	outside  *netns.Space       // has the links to its peers; it may be the same as network
	follower *portFollower      // nil = only its reserved ports have links
	tracer   *valuetrace.Tracer // of its group
	meter    meter
	date     dateChanges

	mu                  sync.Mutex
	proc                machine.Process
	starts              int
	build, startedBuild Build         // of the next process, and of the newest one
	noted               chan struct{} // closed when the end of proc is recorded

	notes   sync.Mutex
	unasked []levers.Exit
	tails   [][]string
	hung    *shutdown   // the first one that took too long
	servers serverNotes // of the processes that have ended
	served  time.Time   // when the newest process was first seen to serve; zero = it hasn't been
}

// shutdown is a time in which a process had been asked to exit, and was still running.
type shutdown struct {
	from, to time.Time
	tail     []string
}

const (
	// tailLines is the number of log lines that an error or a report shows if they have no crash.
	tailLines = 10
	// reasonLines is the number of log lines to search for the reason of a crash. The stacks of all goroutines may follow it.
	reasonLines = 10_000
)

// ID returns the member's name as a node.
func (m *Member) ID() history.NodeID { return history.NodeID(m.Name) }

// WriteFile writes a file in the member's folder, both here and on its machine.
func (m *Member) WriteFile(ctx context.Context, name, text string) error {
	err := os.WriteFile(filepath.Join(m.Dir, name), []byte(text), 0o644)
	if err == nil {
		err = m.Machine.Send(ctx, filepath.Join(m.Name, name))
	}
	if err != nil {
		return Environment("prepare "+m.Name, err)
	}
	return nil
}

// Start starts the process. It doesn't wait for the member to answer, because a member that is cut off wouldn't.
func (m *Member) Start() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.proc != nil {
		if _, ended := m.proc.Exit(); !ended {
			return fmt.Errorf("start %s: already %s", m.Name, m.proc.State())
		}
		<-m.noted              // soon: the end of the log must still belong to the old process
		m.date.restore(m.proc) // the next process has the machine's date
		if m.Restarting != nil {
			m.Restarting()
		}
	}
	start := m.Machine.Start
	if m.Disk != nil {
		start = m.Disk.Start
	}
	proc, err := start(m.inNetwork(m.withPorts(m.withBuildLine(m.Command))))
	if err = budget.Process.Observe(err); err != nil {
		return Environment("launch "+m.Name, err)
	}
	m.proc, m.startedBuild = proc, m.build
	m.starts++
	m.notes.Lock()
	m.served = time.Time{}
	m.notes.Unlock()
	m.noted = make(chan struct{})
	go m.recordExit(proc, m.noted)
	return nil
}

// SetArgs replaces the arguments, from the next start on.
func (m *Member) SetArgs(args []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.Args = args
}

// Run runs another program as the member would see it: on its machine, in its folder, and with its environment.
func (m *Member) Run(ctx context.Context, program string, args ...string) (string, error) {
	m.mu.Lock()
	c := m.Command
	m.mu.Unlock()
	c.Path, c.Args = program, args
	output, err := m.Machine.Run(ctx, m.inNetwork(c))
	return output, budget.Process.Observe(err)
}

// inNetwork returns a command that runs in the member's own network, if it has one.
func (m *Member) inNetwork(c machine.Command) machine.Command {
	if m.network != nil {
		c.Wrapper = m.network.Enter()
	}
	return c
}

// recordExit records an unexpected end, or a crash during a shutdown, before a new process writes to the log.
func (m *Member) recordExit(proc machine.Process, noted chan<- struct{}) {
	defer close(noted)
	<-proc.Done()
	m.recordServers(proc)
	exit, _ := proc.Exit()
	if exit.Asked && (exit.Status == "exit status 0" || !strings.HasPrefix(exit.Status, "exit status ")) {
		return
	}
	tail := m.reason(proc)
	if exit.Asked && !crashedInShutdown(exit.Status, tail) {
		return
	}
	m.notes.Lock()
	defer m.notes.Unlock()
	m.unasked = append(m.unasked, exit)
	m.tails = append(m.tails, tail)
}

// crashedInShutdown reports whether the last lines of a process that was asked to stop show a crash. Other threads than the main one are
// judged by their reports in the log.
func crashedInShutdown(status string, tail []string) bool {
	if e, uncaught := stacktrace.OfMain(tail); uncaught && status == "exit status 1" {
		return e.Message == "" || e.Kind() == stacktrace.Failure
	}
	_, ofThread := stacktrace.OfThread(tail)
	return !ofThread && slices.ContainsFunc(tail, reportsCrash)
}

// reportsCrash reports whether a line shows that a process crashed while it shut down. Some stores log a fatal message whenever they are
// asked to stop, and others report errors that they survive. Those are left to the drivers, which read the whole log.
func reportsCrash(line string) bool {
	class := lastwords.Class(line)
	return !slices.Contains([]string{"", lastwords.Fatal, lastwords.Exception, lastwords.Sanitizer}, class)
}

func (m *Member) reason(proc machine.Process) []string {
	choose := m.Reason
	if choose == nil {
		choose = lastwords.Excerpt
	}
	exit, _ := proc.Exit()
	return exit.Reason(m.redacted(choose(proc.Tail(reasonLines))))
}

// noteShutdown records that a process hasn't exited yet, if it was asked to long ago.
func (m *Member) noteShutdown(proc machine.Process, asked time.Time) {
	if time.Since(asked) < history.TimeToShutDown {
		return
	}
	hung := &shutdown{asked, time.Now(), m.reason(proc)}
	m.notes.Lock()
	defer m.notes.Unlock()
	m.hung = cmp.Or(m.hung, hung)
}

// Process returns the newest process.
func (m *Member) Process() (machine.Process, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.proc == nil {
		return nil, fmt.Errorf("%s was never started", m.Name)
	}
	return m.proc, nil
}

// State is the state of the newest process, as cluster.Process defines it.
func (m *Member) State() string {
	proc, err := m.Process()
	if err != nil {
		return "stopped"
	}
	return proc.State()
}

// Tail returns the last lines of the newest process's log.
func (m *Member) Tail(lines int) []string {
	proc, err := m.Process()
	if err != nil {
		return nil
	}
	return m.redacted(proc.Tail(lines))
}

// Died returns an error if the process ended unexpectedly while the cluster was launched, with the reason from its log.
func (m *Member) Died() *cluster.EnvironmentError {
	proc, err := m.Process()
	if err != nil {
		return nil // it has not been started yet
	}
	exit, ended := proc.Exit()
	if !ended {
		return nil
	}
	return &cluster.EnvironmentError{Doing: "launch " + m.Name, Err: fmt.Errorf("%w: %s", cluster.ErrEnded, exit.Status), Tail: m.reason(proc),
		Node: m.ID()}
}

// awaitNote waits until the end of the newest process is recorded, if it has ended.
func (m *Member) awaitNote() {
	m.mu.Lock()
	proc, noted := m.proc, m.noted
	m.mu.Unlock()
	if proc == nil {
		return
	}
	if _, ended := proc.Exit(); ended {
		<-noted // soon
	}
}

// Record adds to the evidence how often the process was started, its unexpected exits, and a shutdown that hung. epoch is the
// start of the run.
func (m *Member) Record(epoch time.Time, e *history.Evidence) {
	m.awaitNote()
	m.mu.Lock()
	e.Restarts = max(0, m.starts-1)
	m.mu.Unlock()
	m.serversSoFar().record(epoch, e)
	e.MissesSyncs = m.Disk != nil && m.Disk.Events().MissesSyncs
	m.notes.Lock()
	defer m.notes.Unlock()
	for i, exit := range m.unasked {
		e.Exits = append(e.Exits, recordOf(exit, m.tails[i], epoch))
	}
	slices.SortStableFunc(e.Exits, func(a, b history.Exit) int { return cmp.Compare(a.At, b.At) })
	if s := m.hung; s != nil {
		e.Hung = &history.Shutdown{From: s.from.Sub(epoch), To: s.to.Sub(epoch), Tail: slices.Clone(s.tail)}
	}
}

func recordOf(exit levers.Exit, tail []string, epoch time.Time) history.Exit {
	return history.Exit{At: exit.At.Sub(epoch), Status: exit.Status, Tail: slices.Clone(tail), DiskFull: exit.Full != "", Refused: exit.Refused}
}

// close ends the process in any state, and fetches its log, or all its files.
func (m *Member) close(ctx context.Context, allFiles bool) error {
	proc, err := m.Process()
	if err != nil {
		return nil // it was never started
	}
	if err = proc.Kill(ctx); err == nil {
		m.awaitNote()
		if m.Disk != nil {
			err = m.Disk.Close()
		}
	}
	name := filepath.Join(m.Name, m.Log)
	if allFiles {
		name = m.Name
	}
	return errors.Join(err, m.Machine.Fetch(ctx, name), m.redactLog())
}

// Environment makes an error for a problem of the machine, with hints for the usual reasons.
func Environment(doing string, err error) error {
	if _, already := errors.AsType[*cluster.EnvironmentError](err); already {
		return err
	}
	e := &cluster.EnvironmentError{Doing: doing, Err: err}
	switch {
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		e.Hint = "the disk is full"
	case errors.Is(err, fs.ErrPermission) && failedToExecute(err):
		e.Hint = "the program must be executable, and the system must allow this user to start it"
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS):
		e.Hint = "the directory must be writable"
	case errors.Is(err, syscall.ENOTDIR), errors.Is(err, fs.ErrExist):
		e.Hint = "a component of the path is not a directory"
	}
	return e
}

// failedToExecute reports whether an error comes from starting a program, rather than from accessing a file.
func failedToExecute(err error) bool {
	_, inLookup := errors.AsType[*exec.Error](err)
	pathErr, hasPath := errors.AsType[*fs.PathError](err)
	return inLookup || hasPath && pathErr.Op == "fork/exec"
}
