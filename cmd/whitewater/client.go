package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/cluster/etcd"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// ownClient is the name of Whitewater's own client, the default.
const ownClient = "whitewater"

// clientOf returns the client program that a scenario names, or nil for Whitewater's own client. It starts the program once, to
// refuse one that can't send what the load needs.
func (a *app) clientOf(ctx context.Context, s *scenarios.Scenario, store *target.Store, quiet bool) (*clients.Program, error) {
	if store != nil && store.API != "" {
		return nil, nil
	}
	if store != nil {
		return clientOfStore(ctx, s, store)
	}
	if s.Target.Client == "" || s.Target.Client == ownClient {
		return nil, nil
	}
	if s.Target.Name != etcd.Driver.Name {
		return nil, usagef("client %s: store %s can only be reached by Whitewater's own client; other clients need target %s", s.Target.Client, s.Target.Name, etcd.Driver.Name)
	}
	p, builtIn := etcd.FindClient(s.Target.Client)
	if !builtIn {
		p = harness.ShellClient(s.Target.Client)
	}
	if words := strings.Fields(s.Target.Client); words[0] == "etcdctl" && builtIn {
		say := a.building
		if quiet {
			say = nil
		}
		if _, err := etcd.Etcdctl(ctx, words[1:], say); err != nil {
			return nil, fmt.Errorf("client %s: %w", p.Name, err)
		}
	}
	return &p, checkClient(ctx, s, &p)
}

// clientOfStore returns the client program of a target file, or the one that the scenario names instead.
func clientOfStore(ctx context.Context, s *scenarios.Scenario, store *target.Store) (*clients.Program, error) {
	if err := harness.Provide(ctx, store); err != nil {
		return nil, environment(err)
	}
	p, err := harness.ClientOf(s, store)
	if err != nil {
		return nil, usage(err)
	}
	err = checkClient(ctx, s, &p, history.Get, history.Put)                      // the faults' probes need these
	if unfit := harness.Unfit(s, store, &p); p.Supports != nil && unfit != nil { // another mix wouldn't help then
		return nil, usage(unfit)
	}
	return &p, err
}

// checkClient starts a client program once, to refuse one that can't send what the load and others need.
func checkClient(ctx context.Context, s *scenarios.Scenario, p *clients.Program, needs ...history.Kind) error {
	needs, err := harness.Needs(s, needs...)
	if err != nil {
		return usage(err)
	}
	err = p.Check(ctx, needs)
	if _, broken := errors.AsType[*cluster.EnvironmentError](err); broken {
		return environment(err)
	}
	if err != nil {
		return usage(fmt.Errorf("client %s can't send workload %s: %w%s", p.Name, strings.Join(s.Load.Workloads, ", "), err, otherMix(s.Load.Workloads, p.Supports)))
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
