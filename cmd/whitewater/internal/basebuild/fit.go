package basebuild

import (
	"context"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/fit/storeclient"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// GreetBase asks the base's client program what it supports, so that both builds are compared without what it lacks.
// Otherwise, a change that adds a setting or an operation would be blamed for every old bug.
func (c *Proposal) GreetBase(ctx context.Context) error {
	old, now := c.Pair.old.Store, c.Pair.now.Store
	if old == nil {
		return nil
	}
	if err := storeclient.Greet(ctx, c.Pair.Base, old, c.Pair.runner.Simulated); err != nil {
		return failure.Environment(err)
	}
	sendable := fit.Sendable(old, workloads.All)
	mayLackRequests := old.API == "" || len(sendable) < len(fit.Sendable(now, workloads.All))
	c.Fit = func(s *scenarios.Scenario) {
		s.Target.Args = withoutNewSettings(s.Target.Args, old, now)
		if mayLackRequests {
			fitLoad(&s.Load, sendable)
		}
	}
	return nil
}

// withoutNewSettings leaves out the settings that the change has added, and those whose value it has added.
func withoutNewSettings(args map[string]string, old, now *target.Store) map[string]string {
	values := func(store *target.Store, name string) []string {
		if i := slices.IndexFunc(store.Settings, func(s target.Setting) bool { return s.Name == name }); i >= 0 {
			return store.Settings[i].Values
		}
		return nil
	}
	args = maps.Clone(args)
	maps.DeleteFunc(args, func(name, value string) bool {
		before := values(old, name)
		return before == nil || slices.Contains(values(now, name), value) && !slices.Contains(before, value)
	})
	return args
}

// fitLoad leaves out the workloads and operations that a client can't send, unless nothing would be left.
func fitLoad(l *scenarios.Load, sendable []workloads.Workload) {
	operations := map[string]int{}
	names := slices.DeleteFunc(slices.Clone(l.Workloads), func(name string) bool {
		i := slices.IndexFunc(sendable, func(w workloads.Workload) bool { return w.Name == name })
		if i >= 0 {
			maps.Copy(operations, sendable[i].Params.Mix)
		}
		return i < 0
	})
	mix := maps.Clone(l.Mix)
	maps.DeleteFunc(mix, func(operation string, _ int) bool { _, can := operations[operation]; return !can })
	if len(mix) > 0 && len(mix)+len(names) < len(l.Mix)+len(l.Workloads) {
		l.Workloads, l.Mix, l.Mixes = names, mix, nil
		l.DropOtherWorkloads()
	}
}
