// Package procs starts, signals, and monitors child processes, so that none outlives the harness.
//
// Each child has its own process group, so that Ctrl-C on the terminal only reaches the harness. On Linux, it dies with
// the harness, and so does its whole tree if it has one. Elsewhere, Cleanup ends what a killed harness left, because the Own hook gets pid and start time before
// Start returns.
package procs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
)

// Command describes the process to start.
type Command struct {
	Name string // for messages: "n1"
	Path string
	Args []string // without the program name
	Env  []string // complete environment
	Dir  string
	Log  string // file to which stdout and stderr are appended
	// LogBytes is the size above which the middle of the log is left out; 0 = defaultLogBytes. See Shortened.
	LogBytes int64
	// WholeLines merges stdout and stderr line by line, through two files whose names begin with that of Log. No other running process
	// may have the same Log. It has no effect with Stdout.
	WholeLines bool
	// Stdin and Stdout are pipes to and from the process, whose ends the caller closes; nil = no input, and Log.
	Stdin, Stdout *os.File
	// Mounts gives the process mounts of its own, and the right to make some: nobody else sees them, and they end with it. Only on Linux.
	Mounts bool
	// Tree makes everything that the process starts a part of it, also in other groups and sessions. Signals, limits, and totals then
	// cover the whole tree, and the process has only ended when all of it has.
	Tree bool
	// Ports are those on which the server in the Tree listens. See Process.Servers.
	Ports []int
	// Wrapper is a command that runs first, such as nsenter, and then replaces itself with the program; nil = none.
	Wrapper []string
	// Killed is called after every SIGKILL, so that requests that the process waits for can be answered. Until then, it can't end.
	// nil = not needed.
	Killed func()
	// Refused returns Exit.Refused for a process that has crashed at some time; nil = no call is ever refused.
	Refused func(crash time.Time) string
	// Own is called with ("pid", "PID STARTTIME") before Start returns. If it returns an error, the process is ended.
	// nil = not needed.
	Own func(kind, what string) error
}

// Words returns the whole command line: the wrapper, the program, and its arguments.
func (c Command) Words() []string { return slices.Concat(c.Wrapper, []string{c.Path}, c.Args) }

// Process is a child process. It is safe for concurrent use.
type Process struct {
	name    string
	log     *Log
	merger  *merger // nil = the process writes to the log itself
	group   int     // also the pid
	tree    *tree   // nil = signals only go to the group
	servers serverWatch
	done    chan struct{}
	killed  func()
	refused func(crash time.Time) string

	pausing sync.Mutex // one change between paused and running at a time
	paused  pauseCache

	hook       func(kind, what string) error // Command.Own
	restraints restraints                    // guarded by mu

	mu    sync.Mutex
	asked []string // requested ends: "killed", "stopped"
	state string   // "killed", "stopped" or "exited", valid once done is closed
	exit  Exit     // valid once done is closed
}

// Exit is the end of a process.
type Exit = levers.Exit

// Start starts the command.
func Start(c Command) (*Process, error) {
	cmd, log, err := c.prepare()
	if err != nil {
		return nil, fmt.Errorf("start %s: %w", c.Name, err)
	}
	var descendants *tree
	start := fork
	if c.Tree {
		descendants = newTree()
		start = descendants.forkRoot
	}
	info, err := log.Stat()
	var merged *merger
	if err == nil && c.WholeLines && c.Stdout == nil {
		merged, err = forkMerged(start, cmd, c.Log, logLimit(c.LogBytes))
	} else if err == nil {
		err = start(cmd)
	}
	log.Close() // the child has its own handle
	if err != nil {
		if c.Tree {
			descendants.release()
		}
		return nil, fmt.Errorf("start %s: %w", c.Name, err)
	}
	p := &Process{name: c.Name, merger: merged, hook: c.Own, group: cmd.Process.Pid, done: make(chan struct{}), killed: c.Killed, refused: c.Refused}
	p.paused.query = func() bool { return allStopped(p.group) }
	if c.Tree {
		p.tree = descendants
		p.paused.query = p.tree.isStopped
	}
	p.log = WatchLog(c.Log, info.Size(), c.LogBytes)
	p.servers.start(p, c.Ports)
	go p.reap(cmd)
	if c.Own == nil {
		return p, nil
	}
	if err := p.own(c.Own); err != nil {
		return nil, errors.Join(fmt.Errorf("start %s: %w", c.Name, err), p.Kill(context.Background()))
	}
	return p, nil
}

func (c Command) prepare() (*exec.Cmd, *os.File, error) {
	log, err := os.OpenFile(c.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, nil, err
	}
	words := c.Words()
	cmd := exec.Command(words[0], words[1:]...)
	cmd.Env, cmd.Dir = c.Env, c.Dir
	cmd.Stdout, cmd.Stderr = log, log
	if c.Stdin != nil { // a nil file in the interface wouldn't mean no input
		cmd.Stdin = c.Stdin
	}
	if c.Stdout != nil {
		cmd.Stdout = c.Stdout
	}
	cmd.SysProcAttr, err = attributes(c.Mounts)
	if err != nil {
		log.Close()
		return nil, nil, err
	}
	return cmd, log, nil
}

func (p *Process) own(hook func(kind, what string) error) error {
	start, err := startTime(p.group)
	if err != nil {
		select {
		case <-p.done: // it has already ended
			return nil
		case <-time.After(time.Second):
			return err
		}
	}
	return hook("pid", fmt.Sprintf("%d %s", p.group, start))
}

// reap waits for the end of the process, and ends what is left of its group or tree. Nothing else may wait for it.
func (p *Process) reap(cmd *exec.Cmd) {
	wait := waitAndKillGroup
	if p.tree != nil {
		wait = (*exec.Cmd).Wait
	}
	err := wait(cmd)
	status := succeeded
	if err != nil {
		status = err.Error()
	}
	if p.tree != nil {
		p.endTree(status)
	}
	p.mu.Lock()
	asked := p.asked
	p.mu.Unlock()
	status = p.servers.conclude(status, asked)
	_ = p.Lift() // the process has ended, but its control group hasn't
	p.merger.finish()
	p.log.Close()
	p.mu.Lock()
	p.state = "exited"
	if end := EndOf(status); slices.Contains(p.asked, end) {
		p.state = end
	}
	if p.state == "killed" {
		p.merger.markKill()
	}
	p.exit = Exit{At: time.Now(), Status: status, Asked: true}
	if p.state == "exited" {
		p.exit = p.unaskedExit(status)
	}
	if state := cmd.ProcessState; state != nil {
		p.exit.CPU = state.UserTime() + state.SystemTime()
	}
	p.mu.Unlock()
	p.merger.removeSpools() // only now, because the freed space would hide that the disk was full
	close(p.done)
}

// unaskedExit describes an exit that has just happened, with whatever the machine lacked at that moment.
func (p *Process) unaskedExit(status string) Exit {
	exit := Exit{At: time.Now(), Status: status, Full: full(filepath.Dir(p.log.path))}
	if status == succeeded {
		return exit
	}
	exit.ProcessLimit = budget.Process.ExhaustedProcessLimit()
	if p.refused != nil {
		exit.Refused = p.refused(exit.At)
	}
	return exit
}

// Servers returns what has been seen of the processes that listen on Command.Ports, other than the command itself. If the command ends
// with its server, or the server fails in a graceful stop, that is the Exit of the process instead.
func (p *Process) Servers() levers.Servers { return p.servers.servers() }

// EndOf returns the request that explains this end of a process, if there was one. One that was asked to stop and then killed
// may end in either way. Many servers exit with a code other than 0 after SIGTERM. Only crashCodes mean a crash.
func EndOf(status string) string {
	code, exited := strings.CutPrefix(status, "exit status ")
	switch {
	case status == "signal: killed":
		return "killed"
	case exited && !slices.Contains(crashCodes, code), status == "signal: terminated":
		return "stopped"
	}
	return ""
}

// crashCodes are the exit codes of a panic in Go and in Rust, and of a shell whose child died of a signal that isCrashSignal knows.
var crashCodes = []string{"2", "101", "132", "133", "134", "135", "136", "139"}

// PID returns the process ID. Another process may have it once Done is closed.
func (p *Process) PID() int { return p.group }

// Done returns a channel that is closed when the process has ended.
func (p *Process) Done() <-chan struct{} { return p.done }

// Exit returns how the process ended, and false if it is still running.
func (p *Process) Exit() (Exit, bool) {
	select {
	case <-p.done:
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.exit, true
	default:
		return Exit{}, false
	}
}

// State returns the state that the operating system reports: "running", "paused", and after the end "killed" or
// "stopped" (on request) or "exited". Outside Linux, it may take a second to notice that another program has paused or resumed the process.
func (p *Process) State() string { return p.recentState(stateMaxAge) }

// recentState is State with a limit on the age of the answer.
func (p *Process) recentState(maxAge time.Duration) string {
	if _, ended := p.Exit(); ended {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.state
	}
	if p.paused.get(maxAge) {
		return "paused"
	}
	return "running"
}

// Kill sends SIGKILL, also to a paused process, and returns when the process is gone.
func (p *Process) Kill(ctx context.Context) error {
	return p.end(ctx, "killed", syscall.SIGKILL)
}

// Stop sends SIGTERM and returns when the process is gone. It resumes a paused process first, which couldn't handle the
// signal otherwise.
func (p *Process) Stop(ctx context.Context) error {
	if p.recentState(0) == "paused" {
		if err := p.Resume(ctx); err != nil {
			return err
		}
	}
	return p.end(ctx, "stopped", syscall.SIGTERM)
}

func (p *Process) end(ctx context.Context, asked string, sig syscall.Signal) error {
	if _, ended := p.Exit(); ended {
		return nil
	}
	p.mu.Lock()
	p.asked = append(p.asked, asked)
	p.mu.Unlock()
	if err := p.Signal(sig); err != nil {
		if _, ended := p.Exit(); ended { // it has exited by itself in the meantime
			return nil
		}
		return err
	}
	if sig == syscall.SIGKILL && p.killed != nil {
		p.killed()
	}
	select {
	case <-p.done:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%s (pid %d) did not exit after %v: %w", p.name, p.group, sig, ctx.Err())
	}
}

// Pause sends SIGSTOP and returns when every thread has stopped.
func (p *Process) Pause(ctx context.Context) error {
	p.pausing.Lock()
	defer p.pausing.Unlock()
	return p.until(ctx, sigStop, "paused")
}

// Resume sends SIGCONT and returns when the process runs again.
func (p *Process) Resume(ctx context.Context) error {
	p.pausing.Lock()
	defer p.pausing.Unlock()
	return p.until(ctx, sigCont, "running")
}

// Still calls do while every thread is stopped. After that, the process runs again, unless it was paused before.
func (p *Process) Still(ctx context.Context, do func() error) error {
	p.pausing.Lock()
	defer p.pausing.Unlock()
	if p.recentState(0) == "paused" {
		return do()
	}
	err := p.until(ctx, sigStop, "paused")
	if err == nil {
		err = do()
	}
	return errors.Join(err, p.until(context.WithoutCancel(ctx), sigCont, "running"))
}

func (p *Process) until(ctx context.Context, sig syscall.Signal, want string) error {
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for {
		if err := p.Signal(sig); err != nil { // a tree stops one generation at a time
			return err
		}
		state := p.recentState(0)
		if state == want {
			return nil
		}
		select {
		case <-p.done:
			return fmt.Errorf("%s (pid %d) exited before it was %s", p.name, p.group, want)
		case <-ctx.Done():
			return fmt.Errorf("%s (pid %d) is %s, not %s, after %v: %w", p.name, p.group, state, want, sig, ctx.Err())
		case <-tick.C:
		}
	}
}

// Interrupt sends SIGINT to the process alone, and not to those that it has started.
func (p *Process) Interrupt() error {
	leader, err := os.FindProcess(p.group)
	if err != nil {
		return err
	}
	defer leader.Release()
	if _, ended := p.Exit(); ended {
		return os.ErrProcessDone
	}
	return leader.Signal(os.Interrupt)
}

// Signal sends a signal to the whole group or tree. No other group can have the ID until the process is reaped. In the short
// time after that, the result is "no such process".
func (p *Process) Signal(sig syscall.Signal) error {
	if exit, ended := p.Exit(); ended {
		return fmt.Errorf("%v to %s (pid %d): it has exited: %s", sig, p.name, p.group, exit.Status)
	}
	switch sig {
	case syscall.SIGTERM:
		p.servers.beginStop()
	case syscall.SIGKILL, syscall.SIGQUIT:
		p.servers.end()
	}
	var err error
	if p.tree != nil {
		err = p.tree.signal(sig)
	} else {
		err = send(p.group, sig)
	}
	if err != nil {
		return fmt.Errorf("%v to %s (pid %d): %w", sig, p.name, p.group, err)
	}
	return nil
}

// Tail returns the last lines that the process wrote to its log, without those of earlier processes.
func (p *Process) Tail(lines int) []string {
	unfinished := p.merger.flush()
	all := append(p.log.Tail(lines), unfinished...)
	return all[max(0, len(all)-lines):]
}

// StartWithPipes is Start with a pipe to the process's input, and one from its output. The caller must close both.
func StartWithPipes(c Command) (p *Process, in, out *os.File, err error) {
	if c.Stdin, in, err = os.Pipe(); err != nil {
		return nil, nil, nil, err
	}
	defer c.Stdin.Close() // the child has its own
	if out, c.Stdout, err = os.Pipe(); err != nil {
		return nil, nil, nil, errors.Join(err, in.Close())
	}
	defer c.Stdout.Close()
	if p, err = Start(c); err != nil {
		return nil, nil, nil, errors.Join(err, in.Close(), out.Close())
	}
	return p, in, out, nil
}
