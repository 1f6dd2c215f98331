package load

import (
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/plans"
)

// edges is the kind of load that calls any method of the API. Only the cluster can draw such requests.
type edges struct{ *Workloads }

func drawsCalls(p *plans.Plan) bool {
	return slices.ContainsFunc(p.Loads, func(l plans.Load) bool { return l.Workload.Traits.DrawsCalls })
}

func (e edges) Open(ctx, ending context.Context) error {
	if e.Cluster.Calls == nil || e.Choices.Generators > 1 {
		return plans.ErrNoCalls
	}
	e.Plan.Loads = slices.Clone(e.Plan.Loads) // the caller's plan stays as it is
	for i := range e.Plan.Loads {
		e.Plan.Loads[i].Params.Draw = e.Cluster.Calls.Draw
	}
	return e.Workloads.Open(ctx, ending)
}
