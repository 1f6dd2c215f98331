package huntspace

import (
	"context"
	"fmt"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness/campaign/hunt"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// FitMachines leaves out what the machines or the simulation of a hunt don't allow, or refuses the hunt if the user has asked for that. The
// runner's workers must have been started.
func FitMachines(ctx context.Context, r *runner.Runner, space *hunt.Space, o Options) error {
	base := &space.Base.Target
	store, err := r.Store(base.Name)
	if err != nil || base.Name == memkv.Driver.Name {
		return err
	}
	obstacle := func(feature string) error {
		if r.Simulated {
			return r.ObstacleInSimulation(ctx, feature, space.Base)
		}
		return r.Obstacle(feature, store)
	}
	var gaps runner.Gaps
	var possible []nemesis.Fault
	for _, f := range space.Faults {
		if why := obstacle(f.Name); why != nil {
			if !r.Simulated && f.Needs(nemesis.Disks) && runner.CanSimulate(space.Base, store) {
				why = fmt.Errorf("%w; or add --simulate, which needs no privileges", why)
			}
			gaps.Add(f.Name, why)
		} else {
			possible = append(possible, f)
		}
	}
	required := len(gaps) > 0 && (o.Faults || len(possible) == 0)
	if why := obstacle(runner.PowerCutsCheck); why != nil {
		if space.PowerCuts {
			gaps.Add(runner.PowerCutsCheck, why)
		}
		space.NoDisks, space.PowerCuts = true, false
		required = required || base.FileSystem != ""
	}
	if why := obstacle(runner.OwnNetworks); why != nil && base.Net {
		base.Net = false
		if o.Net {
			gaps.Add(runner.OwnNetworks, why)
			required = true
		}
	}
	if required || gaps.Inconclusive() {
		return failure.Environment(gaps)
	}
	space.Faults, space.Untested = possible, gaps.Lines()
	return nil
}
