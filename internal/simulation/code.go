package simulation

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"

	"github.com/whitewater-kv/whitewater/internal/machine/cache"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/internal/simulation/inside"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
)

// CountersFile has the coverage counters of a run's servers, which Code can read.
const CountersFile = inside.Server + simulated.CountersSuffix

// Code returns the functions of a run's server, or nil if the store has no program that is built from source.
func (s *Simulator) Code(ctx context.Context, cfg Config) (*coverage.Code, error) {
	p, err := s.prepare(ctx, cfg)
	if err != nil {
		return nil, err
	}
	server, has := p.programs[inside.Server]
	if !has || server.tracer {
		return nil, nil
	}
	root, err := cache.Scratch(p.tool.cache)
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(root)
	start := wire.Start{Magic: wire.Magic, Now: epoch.UnixNano(), Describe: true}
	cmd := exec.CommandContext(ctx, server.path)
	cmd.Dir, cmd.Env, cmd.Stdin = root, simulated.RuntimeEnv, bytes.NewReader(wire.Bytes(&start))
	description, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("ask %s for its functions: %w", server.Title, err)
	}
	code, err := coverage.Parse(bytes.NewReader(description))
	if err == nil {
		code.Source = server.linesOf
	}
	return code, err
}
