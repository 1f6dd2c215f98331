package procs

import (
	"bytes"
	"errors"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// mergeInterval is how often new lines are copied to the log. The order between stdout and stderr is only that precise.
const mergeInterval = 10 * time.Millisecond

// merger copies whole lines of a process's stdout and stderr to its log. If both went there directly, a crash report would begin
// wherever the last block of a buffered stdout had ended.
//
// The process writes to spool files rather than pipes, so it never waits for the harness, and its output survives the death of either.
// No descriptor stays open between two copies. A nil merger does nothing.
type merger struct {
	log   string
	done  chan struct{}
	watch sync.WaitGroup

	mu             sync.Mutex
	stdout, stderr spool
	unwritten      []byte // lines that the log hasn't taken yet, for example because the disk is full
	lastStderr     string // the last line of stderr
	ended          bool
	complete       bool // the log has all output of the ended process
}

func newMerger(log string, limitBytes int64) *merger {
	return &merger{
		log:    log,
		done:   make(chan struct{}),
		stdout: spool{path: log + ".stdout", limitBytes: limitBytes},
		stderr: spool{path: log + ".stderr", limitBytes: limitBytes},
	}
}

// forkMerged starts a command, and copies its output to the log until finish is called.
func forkMerged(fork func(*exec.Cmd) error, cmd *exec.Cmd, log string, limitBytes int64) (_ *merger, err error) {
	m := newMerger(log, limitBytes)
	defer func() {
		if err != nil {
			m.stdout.remove()
			m.stderr.remove()
		}
	}()
	stdout, err := m.stdout.create()
	if err != nil {
		return nil, err
	}
	defer stdout.Close() // the child has its own handles
	stderr, err := m.stderr.create()
	if err != nil {
		return nil, err
	}
	defer stderr.Close()
	cmd.Stdout, cmd.Stderr = stdout, stderr
	if err := fork(cmd); err != nil {
		return nil, err
	}
	m.watch.Go(func() { sleep.Every(m.done, mergeInterval, func() { m.flush() }) })
	return m, nil
}

// flush brings the log up to date, and returns the lines that the process hasn't finished yet.
func (m *merger) flush() (unfinished []string) {
	if m == nil {
		return nil
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.ended {
		return nil
	}
	if err := m.copyLines(); err != nil {
		return nil // the next call tries again
	}
	return slices.DeleteFunc([]string{string(m.stdout.pending), string(m.stderr.pending)}, func(line string) bool { return line == "" })
}

// finish copies the remaining output of a process that has ended.
func (m *merger) finish() {
	if m == nil {
		return
	}
	close(m.done)
	m.watch.Wait()
	m.mu.Lock()
	defer m.mu.Unlock()
	m.ended = true
	m.complete = m.copyLines() == nil
	if !m.complete {
		m.unwritten = append(m.unwritten, LostOutput+"\n"...)
		_ = m.write() // a full disk and a missing log are noticed elsewhere
	}
}

// KilledInReport is the line of a log that follows a stack trace which a requested kill may have cut off.
const KilledInReport = "whitewater: the process was killed here"

// markKill follows finish, if the process was killed on request.
func (m *merger) markKill() {
	if m == nil {
		return
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	last := m.lastStderr
	if strings.HasPrefix(last, "  ") || strings.HasPrefix(last, "Traceback ") || lastwords.Class(last) == lastwords.Exception {
		m.unwritten = append(m.unwritten, KilledInReport+"\n"...)
		_ = m.write() // without the line, the report counts as unclear
	}
}

// removeSpools follows finish. It keeps the files if they have output that the log lacks.
func (m *merger) removeSpools() {
	if m != nil && m.complete {
		m.stdout.remove()
		m.stderr.remove()
	}
}

func (m *merger) copyLines() error {
	for more := true; more; {
		if err := m.write(); err != nil {
			return err
		}
		// Reading stderr first ensures that a report comes with everything that was logged before it.
		err := errors.Join(m.stderr.read(), m.stdout.read())
		m.unwritten = m.stdout.takeLines(m.ended)
		if !m.stdout.behind {
			lines := m.stderr.takeLines(m.ended)
			if text := bytes.TrimRight(lines, "\n"); len(text) > 0 {
				m.lastStderr = string(text[bytes.LastIndexByte(text, '\n')+1:])
			}
			m.unwritten = interleave(m.unwritten, lines)
		}
		if err != nil { // the other stream still gets through
			return errors.Join(err, m.write())
		}
		more = m.stdout.behind || m.stderr.behind
	}
	return m.write()
}

// interleave orders lines that were written at about the same time. Those of stderr come last, because that is where a process says why it
// dies. Only a signal handler's report, which Redis writes to stdout, follows the failed assertion that raised the signal.
func interleave(stdout, stderr []byte) []byte {
	if len(stderr) == 0 {
		return stdout
	}
	at := 0
	for line := range bytes.Lines(stdout) {
		if bytes.Contains(line, []byte("signal")) && lastwords.IsSequel(string(line)) {
			break
		}
		at += len(line)
	}
	return slices.Concat(stdout[:at], stderr, stdout[at:])
}

func (m *merger) write() error {
	if len(m.unwritten) == 0 {
		return nil
	}
	shortening.RLock()
	defer shortening.RUnlock()
	log, err := os.OpenFile(m.log, os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	n, err := log.Write(m.unwritten)
	m.unwritten = m.unwritten[n:]
	return errors.Join(err, log.Close())
}
