package etcd

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
)

// toolsOf returns the spec's tools, or those that build releases when they are first needed.
func toolsOf(spec cluster.Spec) *cluster.Tools {
	if spec.Tools != nil {
		return spec.Tools
	}
	find := func(ctx context.Context, release, program string) (string, error) {
		return releases.Get(ctx, release, releases.Program(program), func(step string) { spec.Log.Info(step) })
	}
	return &cluster.Tools{Find: find, Run: runHere}
}

// runHere runs a program without input, and returns its output.
func runHere(ctx context.Context, c machine.Command) (string, error) {
	cmd := exec.CommandContext(ctx, c.Path, c.Args...)
	cmd.Env = c.Env
	cmd.Dir = os.TempDir()
	cmd.WaitDelay = time.Second
	out, err := cmd.CombinedOutput()
	if ctx.Err() != nil {
		return "", ctx.Err()
	}
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		if said := strings.TrimSpace(string(out)); said != "" {
			err = fmt.Errorf("%w: %s", err, said)
		}
		return "", err
	}
	return string(out), nil
}
