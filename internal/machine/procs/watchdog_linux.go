//go:build !whitewater_portable

package procs

import (
	"crypto/rand"
	"encoding/binary"
	"maps"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"syscall"
)

// watchdog hands out the marks of trees, and kills their processes if the harness dies. The kernel only does that for their roots.
//
// It is a shell that waits for the end of its input. Starting this program again instead wouldn't work in a user's Go test.
type watchdog struct {
	mu     sync.Mutex
	prefix uint64 // of all marks of this harness: twelve digits, which six more follow
	serial uint64
	trees  int // that haven't been released
	shell  *exec.Cmd
	roots  map[uint64]int // of those trees, by their marks
}

var orphanWatchdog = watchdog{roots: map[uint64]int{}}

const marksPerPrefix = 1_000_000

// watchdogScript gets the prefix. It has several rounds, because a process may start another one before it is killed.
const watchdogScript = `read -r line
for round in 1 2 3; do
	for file in $(grep -ls "^Max file locks  *$1[0-9]\{6\} " /proc/[0-9]*/limits); do
		file=${file%/limits}
		kill -9 "${file#/proc/}"
	done
done`

// acquire returns the mark for a new tree.
func (w *watchdog) acquire() uint64 {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.prefix == 0 {
		const smallest = 100_000_000_000
		var random [8]byte
		rand.Read(random[:])
		w.prefix = smallest + binary.LittleEndian.Uint64(random[:])%(9*smallest)
	}
	if w.trees++; w.shell == nil {
		w.shell = startWatchdog(w.prefix)
	}
	w.serial++
	return w.prefix*marksPerPrefix + w.serial%marksPerPrefix
}

// startWatchdog returns nil if the machine has no shell, or no room for one. Orphans then live until Cleanup.
func startWatchdog(prefix uint64) *exec.Cmd {
	shell := exec.Command("/bin/sh", "-c", watchdogScript, "whitewater-watchdog", strconv.FormatUint(prefix, 10))
	shell.Dir, shell.Env = "/", []string{"PATH=/usr/bin:/bin:" + os.Getenv("PATH")}
	shell.SysProcAttr = &syscall.SysProcAttr{Setsid: true}               // no signal for the harness's group or terminal reaches it
	if _, err := shell.StdinPipe(); err != nil || shell.Start() != nil { // Wait closes that pipe
		return nil
	}
	return shell
}

// setRoot notes that a tree's root has been started.
func (w *watchdog) setRoot(t *tree, pid int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	t.root, w.roots[t.mark] = pid, pid
}

func (w *watchdog) rootsByMark() map[uint64]int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return maps.Clone(w.roots)
}

// release ends the shell together with the last tree.
func (w *watchdog) release(t *tree) {
	w.mu.Lock()
	defer w.mu.Unlock()
	delete(w.roots, t.mark)
	if w.trees--; w.trees == 0 && w.shell != nil {
		_ = w.shell.Process.Kill() // somebody else may have ended it
		_ = w.shell.Wait()
		w.shell = nil
	}
}
