// Package gocommand runs the go command, for the program and for its tests.
package gocommand

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/room"
)

// New returns a command for the go in PATH. If a test calls it, go test doesn't cache that test's result; see AvoidTestCache.
func New(ctx context.Context, args ...string) *exec.Cmd { return At(ctx, "go", args...) }

// cleanupTimeout is how long an interrupted go command may take to remove its temporary files.
const cleanupTimeout = 10 * time.Second

// At is New for the go command at a path.
func At(ctx context.Context, path string, args ...string) *exec.Cmd {
	AvoidTestCache()
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = cleanupTimeout
	return cmd
}

// BuildEnv returns environment variables that make a build cheaper, and don't change its output. With them, the compiler and the linker
// only collect garbage at a memory limit. It returns none if the user has set GOMEMLIMIT, or if memory is short.
func BuildEnv() []string {
	if os.Getenv("GOMEMLIMIT") != "" {
		return nil
	}
	memory, _ := room.MemoryNow() // if it isn't known, none counts as free
	return collectorSettings(memory.Free, runtime.GOMAXPROCS(0))
}

// These bound the memory limit of each process in a build. Below the minimum, the linker would collect garbage all the time.
const minHeapBytes, maxHeapBytes = 1 << 30, 2 << 30

// collectorSettings divides half of the free memory among the go command and its compilers, of which it runs one for each processor.
func collectorSettings(freeBytes int64, processors int) []string {
	limit := min(freeBytes/2/int64(processors+1), maxHeapBytes)
	if limit < minHeapBytes {
		return nil
	}
	return []string{"GOGC=off", fmt.Sprintf("GOMEMLIMIT=%dMiB", limit>>20)}
}
