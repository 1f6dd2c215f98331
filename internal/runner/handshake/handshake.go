// Package handshake asks a client program whether it can run a scenario. The harness inside a simulation uses it, too.
package handshake

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Check starts a client program once, and returns an error if it can't send a scenario's requests, open its watches, or
// carry out its faults. store is nil unless a target file describes it.
func Check(ctx context.Context, s *scenarios.Scenario, store *target.Store, client *clients.Program) error {
	var probes []history.Kind // around faults; a built-in store has its own client for them
	if store != nil {
		probes = []history.Kind{history.Get, history.Put}
	}
	needs, err := harness.Needs(s, probes...)
	if err != nil {
		return err
	}
	err = client.Check(ctx, needs)
	if _, broken := errors.AsType[*cluster.EnvironmentError](err); broken {
		return err
	}
	if store != nil {
		if unfit := harness.Unfit(s, store, client); unfit != nil { // another mix wouldn't help then
			return unfit
		}
	}
	if err != nil {
		return fmt.Errorf("client %s can't send workload %s: %w%s",
			client.Name, strings.Join(s.Load.Workloads, ", "), err, otherMix(s.Load.Workloads, client.Supports))
	}
	return nil
}

// otherMix suggests the part of a workload's mix that a client can send, if there is one.
func otherMix(loads, supports []string) string {
	load, err := workloads.Find(loads[0])
	if len(loads) != 1 || err != nil {
		return ""
	}
	var mix []string
	for _, name := range slices.Sorted(maps.Keys(load.Params.Mix)) {
		weight := load.Params.Mix[name]
		lacks := slices.ContainsFunc(load.Sends(map[string]int{name: 1}), func(k history.Kind) bool { return !slices.Contains(supports, k.Function()) })
		if weight > 0 && !lacks {
			mix = append(mix, fmt.Sprintf("%s=%d", name, weight))
		}
	}
	if len(mix) == 0 {
		return ""
	}
	return "; it can send --mix " + strings.Join(mix, ",")
}
