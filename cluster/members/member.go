// Package members runs the processes of a store's members, and makes levers of them.
package members

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/disk"
	"github.com/whitewater-kv/whitewater/internal/procs"
)

// Member is a member's process, which may end and be started again. Its exported fields are set before the first start.
type Member struct {
	procs.Command
	// BeforeStart is called before each start, when no earlier process is running; nil = nothing to do.
	BeforeStart func()
	// Disk is the member's own disk; nil = the machine's.
	Disk Disk
	// Elsewhere starts the process on another machine; nil = on this one.
	Elsewhere func(procs.Command) (Process, error)
	// Reason chooses the lines that say why a process ended, from the last ones of its log; nil = those from a panic on, or the last few.
	Reason func(tail []string) []string

	mu     sync.Mutex
	proc   Process
	starts int
	noted  chan struct{} // closed when the end of proc is recorded

	notes   sync.Mutex
	unasked []procs.Exit
	tails   [][]string
}

// Process is a member's process: a *procs.Process, or one on another machine.
type Process interface {
	Pause(context.Context) error
	Resume(context.Context) error
	Stop(context.Context) error
	Kill(context.Context) error
	State() string
	Done() <-chan struct{}
	Exit() (procs.Exit, bool)
	Tail(lines int) []string
}

const (
	// TailLines is the number of log lines that an error or a report shows.
	TailLines = 10
	// reasonLines is the number of log lines to search for the reason of a crash. The stacks of all goroutines may follow it.
	reasonLines = 10_000
)

// Start starts the process. It doesn't wait for the member to answer, because a member that is cut off wouldn't.
func (m *Member) Start() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.proc != nil {
		if _, ended := m.proc.Exit(); !ended {
			return fmt.Errorf("start %s: already %s", m.Name, m.proc.State())
		}
		<-m.noted // soon: the end of the log must still belong to the old process
	}
	if m.BeforeStart != nil {
		m.BeforeStart()
	}
	proc, err := m.begin()
	if err != nil {
		return Environment("launch "+m.Name, err)
	}
	m.proc = proc
	m.starts++
	m.noted = make(chan struct{})
	go m.recordExit(proc, m.noted)
	return nil
}

func (m *Member) begin() (Process, error) {
	switch {
	case m.Elsewhere != nil:
		return m.Elsewhere(m.Command)
	case m.Disk != nil:
		return m.Disk.(*disk.Disk).Start(m.Command) // on this machine
	}
	return procs.Start(m.Command)
}

// recordExit records an unexpected end, before a new process writes to the log.
func (m *Member) recordExit(proc Process, noted chan<- struct{}) {
	defer close(noted)
	<-proc.Done()
	exit, _ := proc.Exit()
	if exit.Asked {
		return
	}
	tail := m.reason(proc)
	m.notes.Lock()
	defer m.notes.Unlock()
	m.unasked = append(m.unasked, exit)
	m.tails = append(m.tails, tail)
}

func (m *Member) reason(proc Process) []string {
	choose := m.Reason
	if choose == nil {
		choose = fromPanic
	}
	exit, _ := proc.Exit()
	return exit.Reason(choose(proc.Tail(reasonLines)))
}

// fromPanic returns the lines from the last panic of a Go program on, because its stacks follow the reason. Otherwise it returns the last lines.
func fromPanic(tail []string) []string {
	from := max(0, len(tail)-TailLines)
	for i, line := range tail[:from] {
		if strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ") {
			from = i
		}
	}
	return slices.Clone(tail[from:min(len(tail), from+TailLines)])
}

// Process returns the newest process.
func (m *Member) Process() (Process, error) {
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
	return proc.Tail(lines)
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
	return &cluster.EnvironmentError{Doing: "launch " + m.Name, Err: fmt.Errorf("%w: %s", cluster.ErrEnded, exit.Status), Tail: m.reason(proc)}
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

// Record adds to the evidence how often the process was started, and its unexpected ends. epoch is the start of the run.
func (m *Member) Record(epoch time.Time, e *history.Evidence) {
	m.awaitNote()
	m.mu.Lock()
	e.Restarts = max(0, m.starts-1)
	m.mu.Unlock()
	m.notes.Lock()
	defer m.notes.Unlock()
	for i, exit := range m.unasked {
		e.Exits = append(e.Exits, history.Exit{At: exit.At.Sub(epoch), Status: exit.Status, Tail: slices.Clone(m.tails[i])})
	}
}

// End ends the process in any state, for good.
func (m *Member) End(ctx context.Context) error {
	proc, err := m.Process()
	if err != nil {
		return nil // there is none
	}
	if err := proc.Kill(ctx); err != nil {
		return err
	}
	m.awaitNote()
	if m.Disk != nil {
		return m.Disk.Close()
	}
	return nil
}

// Environment makes an error for a problem of the machine, with hints for the usual reasons.
func Environment(doing string, err error) error {
	var already *cluster.EnvironmentError
	if errors.As(err, &already) {
		return err
	}
	e := &cluster.EnvironmentError{Doing: doing, Err: err}
	switch {
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT):
		e.Hint = "the disk is full"
	case errors.Is(err, fs.ErrPermission), errors.Is(err, syscall.EROFS):
		e.Hint = "the folder must be writable"
	case errors.Is(err, syscall.ENOTDIR), errors.Is(err, fs.ErrExist):
		e.Hint = "something that is not a folder is in the way"
	}
	return e
}
