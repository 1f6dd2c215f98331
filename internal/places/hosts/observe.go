package hosts

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
)

// Share returns what a member's newest process has had of the processors until now.
func (h *Host) Share(ctx context.Context, member string) (levers.Share, error) {
	return call[levers.Share](ctx, h, "Share", member)
}

// Share adds up what the kernel has counted for the threads of a member's processes.
func (a *Agent) Share(member string, s *levers.Share) error {
	a.mu.Lock()
	number, started := a.newest[member]
	a.mu.Unlock()
	if !started {
		return fmt.Errorf("%s was never started", member)
	}
	p, err := a.process(number)
	if err != nil {
		return err
	}
	var threads []string
	for _, pid := range p.(*local.Process).PIDs() {
		own, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*", pid)) // the pattern is valid
		threads = append(threads, own...)
	}
	if !platform.Linux || len(threads) == 0 {
		return errors.New("the kernel doesn't list the threads of the process")
	}
	s.Processors = runtime.NumCPU()
	for _, thread := range threads {
		times, err := os.ReadFile(filepath.Join(thread, "schedstat"))
		if err != nil {
			continue // the thread has ended
		}
		var ran, waited time.Duration
		if _, err := fmt.Sscan(string(times), &ran, &waited); err != nil {
			return fmt.Errorf("read %s/schedstat: %w", thread, err)
		}
		s.Ran, s.Waited = s.Ran+ran, s.Waited+waited
		text, _ := os.ReadFile(filepath.Join(thread, "status"))
		for line := range strings.Lines(string(text)) {
			var times uint64
			if n, _ := fmt.Sscanf(line, "nonvoluntary_ctxt_switches: %d", &times); n == 1 {
				s.Replaced += times
			}
		}
	}
	return nil
}

// Try writes, syncs, and reads a file in the agent's folder.
func (h *Host) Try(ctx context.Context, name string) (levers.Trial, error) {
	return call[levers.Trial](ctx, h, "Try", name)
}

// Try writes, syncs, and reads a file.
func (a *Agent) Try(name string, t *levers.Trial) error {
	path, err := a.host.Path(name)
	if err != nil {
		return err
	}
	if t.Sync, err = rewrite(path); err != nil {
		t.Write = err.Error()
	}
	if _, err := os.ReadFile(path); err != nil {
		t.Read = err.Error()
	}
	return nil
}

// rewrite writes a file and returns how long it took to sync it.
func rewrite(path string) (time.Duration, error) {
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return 0, err
	}
	file, err := os.Create(path)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	if _, err := file.WriteString("written to see whether the disk works"); err != nil {
		return 0, err
	}
	began := time.Now()
	err = file.Sync()
	return time.Since(began), err
}
