package plans

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
)

// FirstKeys returns some of the keys with which a plan's workloads begin.
func FirstKeys(plan *Plan) (keys []string) {
	const samples, keysPerLoad = 200, 10
	for _, l := range plan.Loads {
		limit := len(keys) + keysPerLoad
		for _, r := range SampleRequests(plan, l, samples) {
			if r.Key != "" && len(keys) < limit && !slices.Contains(keys, r.Key) {
				keys = append(keys, r.Key)
			}
		}
	}
	return keys
}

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
