package plans

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
)

// SampleRequests returns up to count requests that a worker of a load might send. It doesn't see those that depend on earlier answers.
func SampleRequests(plan *Plan, l Load, count int) (requests []history.Request) {
	if l.Workload.New == nil {
		return nil
	}
	params := l.Params
	params.ValSize, params.Changes = 1, nil
	var shared any
	if l.Workload.Share != nil {
		shared = l.Workload.Share(params)
	}
	next := l.Workload.New(params, 0, shared, plan.Seed.Stream("forecast"))
	for range count {
		request, more := next(history.Op{})
		if !more {
			break
		}
		requests = append(requests, request)
	}
	return requests
}

// LoadCompacts reports whether a plan's workloads or its listed requests have compactions.
func LoadCompacts(plan *Plan) bool {
	return slices.ContainsFunc(plan.Loads, func(l Load) bool { return l.Params.Uses("compact") }) ||
		slices.Contains(fit.KindsOf(plan.Requests), history.Compact)
}
