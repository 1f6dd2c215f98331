//go:build !whitewater_portable

package procs

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

func TestProcessors(t *testing.T) {
	const machine = "cpu  9 9 9 9 9 9 9 9\ncpu0 1 2 3 4 5 6 7 8 9 9\ncpu1 50 0 0 0 0 0 0 0 0 0\ncpu2 4 0 0 60 0 0 0 0 0 0\nintr 1 2 3 4 5 6 7 8 9\n"
	proc := t.TempDir()
	if err := os.WriteFile(filepath.Join(proc, "stat"), []byte(machine), 0o644); err != nil {
		t.Fatal(err)
	}
	if u := processors(proc, []int{0, 2, 3}); u.Cores != 2 || u.Busy != 100*time.Millisecond || u.All != time.Second ||
		u.Idle != 690*time.Millisecond || u.Stolen != 80*time.Millisecond {
		t.Errorf("%+v", u)
	}
}

// Our own usage has the descendants, and no other process.
func TestOwnUsage(t *testing.T) {
	if !listsChildren() {
		tier.Lacks(t, "a kernel that lists the children of a process")
	}
	p := shell(t, "(while :; do :; done) & wait", 0)
	until(t, "the grandchild's work counts", func() bool {
		own, _ := ReadOwnUsage()
		return len(own.Descendants(p.PID())) == 1 && own.Spent(Usage{}, p.PID()) >= 50*time.Millisecond
	})
	own, _ := ReadOwnUsage()
	if _, hasParent := own.processes[os.Getppid()]; hasParent || !own.below(p.PID(), os.Getpid()) {
		t.Errorf("our own processes are %v", own.processes)
	}
}

// The work of a child counts for this process.
func TestSpent(t *testing.T) {
	before, ok := ReadUsage()
	if !ok {
		tier.Lacks(t, "a system that counts processor time")
	}
	p := shell(t, "while :; do :; done", 0)
	until(t, "it has worked", func() bool {
		now, _ := ReadUsage()
		spent := now.Spent(before, p.PID())
		return spent >= 50*time.Millisecond && now.Spent(before, os.Getpid()) >= spent
	})
}
