package runner

import (
	"context"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/fit/storeclient"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/workloads"
)

// addLists gives the default run the lists that a store has, beside its registers. A write that is applied twice only shows in a list.
func (r *Runner) addLists(ctx context.Context, req *Request, c *Checked, store *target.Store) {
	s, lists := c.Scenario, workloads.ListAppend
	choosesLoad := slices.ContainsFunc([]string{"load.workload", "load.mix", "load.requests", "load.program"}, req.Has)
	if store == nil || store.API != "" || !req.Default || req.Search || choosesLoad {
		return
	}
	if storeclient.Greet(ctx, s, store, r.Simulated) != nil || len(fit.Sendable(store, []workloads.Workload{lists})) == 0 {
		return // Prepare says why a client program doesn't start
	}
	if len(s.Claims) > 0 {
		c.Unsupported = append(c.Unsupported, capability.Gap{
			Role: capability.Workload, Subject: lists.Name, Demand: capability.Optional, Provider: capability.Settings,
			Lack: capability.Lack{Reason: "lists would change the figures of the claims", Remedy: "name it with --workload"},
		})
		return
	}
	if mix, left := fit.Mix(&s.Load, store.Supports); mix != nil { // the harness only narrows the mix of a single workload
		s.Load.Mix = maps.Clone(lists.Params.Mix)
		maps.Copy(s.Load.Mix, mix)
		c.Unsupported = append(c.Unsupported, fit.LeftOut(left, store.Described != nil && s.Target.Client == "")...)
	}
	s.Load.Workloads = append(slices.Clip(s.Load.Workloads), lists.Name)
}
