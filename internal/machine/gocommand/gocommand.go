// Package gocommand runs the go command, for the program and for its tests.
package gocommand

import (
	"context"
	"os"
	"os/exec"
	"time"
)

// New returns a command for the go in PATH. If a test calls it, go test doesn't cache that test's result; see AvoidTestCache.
func New(ctx context.Context, args ...string) *exec.Cmd { return at(ctx, "go", args...) }

// cleanupTimeout is how long an interrupted go command may take to remove its temporary files.
const cleanupTimeout = 10 * time.Second

// at is New for the go command at a path.
func at(ctx context.Context, path string, args ...string) *exec.Cmd {
	AvoidTestCache()
	cmd := exec.CommandContext(ctx, path, args...)
	cmd.Cancel = func() error { return cmd.Process.Signal(os.Interrupt) }
	cmd.WaitDelay = cleanupTimeout
	return cmd
}
