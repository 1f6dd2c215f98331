package runner

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/machine/probes"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// composeTimeout limits docker compose config, which usually takes a fraction of a second.
const composeTimeout = time.Minute

// LoadCompose completes a store from its Compose file, if it has one.
func LoadCompose(store *target.Store) error {
	if store.Compose != nil && !platform.Linux { // installing Docker wouldn't help
		return failure.Environment(fmt.Errorf("this machine can't test a Compose file: %w", probes.Containers()))
	}
	ctx, cancel := context.WithTimeout(context.Background(), composeTimeout)
	defer cancel()
	err := fit.LoadCompose(ctx, store)
	if failed, ok := errors.AsType[*cluster.EnvironmentError](err); ok && failed.Hint != "" || ctx.Err() != nil { // it isn't the file's fault
		return failure.Environment(err)
	}
	return failure.Usage(err)
}

// checkCompose returns why a scenario can't run on the members of a store's Compose file, or nil.
func (r *Runner) checkCompose(s *scenarios.Scenario, store *target.Store) error {
	const instead = "start the cluster with docker compose up, and measure it with bench --endpoints"
	all, _ := harness.ParseClaims(s.Claims) // they are valid
	switch {
	case store.Compose == nil:
	case !slices.Equal(store.Command, compose.Command()) || store.Simulate.Server != "":
		return errors.New("the server can't be replaced, because the Compose file says how its image is built")
	case s.Target.Direct:
		return errors.New("the members of a Compose file can only be reached through proxies, which would distort a benchmark; " + instead)
	case slices.ContainsFunc(all, func(c claims.Claim) bool { return !c.Metric.Timeless }):
		return errors.New("claims about speed or resources can't be judged through the proxies that the members of a Compose file need; " + instead)
	case !s.Target.Net:
		return errors.New("target.net can't be turned off with a Compose file, because each member needs its own address")
	case r.UsesWorkers || r.Workers != nil:
		return errors.New("the members of a Compose file can only run on this machine, which has their images")
	}
	return nil
}
