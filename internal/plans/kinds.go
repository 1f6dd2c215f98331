package plans

import (
	"errors"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// list makes a plan send the requests of a list in place of its workloads.
func (p *Plan) list(texts []string) (err error) {
	if p.Requests, err = history.ParseLines(texts); err != nil {
		return fmt.Errorf("load.requests: %w", err)
	}
	p.Loads, p.Meta.Workloads = nil, nil
	p.Meta.Workload, p.Meta.Rate, p.Meta.Open, p.Meta.Clients = history.ListedRequests, 0, false, len(ByClient(p.Requests))
	return nil
}

// ByClient returns the lines of each client, in the order in which the clients first appear.
func ByClient(lines []history.Line) (all [][]history.Line) {
	places := map[history.Process]int{}
	for _, l := range lines {
		if _, known := places[l.Client]; !known {
			places[l.Client], all = len(all), append(all, nil)
		}
		all[places[l.Client]] = append(all[places[l.Client]], l)
	}
	return all
}

// follow makes a plan carry out the scenario's program in place of its workloads.
func (p *Plan) follow(s *scenarios.Scenario) (err error) {
	if p.choices.Program, err = program.ParseAll(s.Load.Program, s.Target.Nodes); err != nil {
		return fmt.Errorf("load.program: %w", err)
	}
	p.Loads, p.Meta.Workloads, p.Warmup = nil, nil, 0
	p.Meta.Workload, p.Meta.Rate, p.Meta.Open, p.Meta.Clients, p.Meta.MostClients = history.ProgramSteps, 0, false, 1, 0
	return nil
}

// ErrNoGivingUp is the error of a load whose clients should cancel requests, and can't.
var ErrNoGivingUp = errors.New("load.give-up doesn't work with a target file, a client program, or with load generators, which can't be told to cancel a request")

// ErrNoCalls is the error of a load that calls any method of the API, on a cluster that doesn't allow that.
var ErrNoCalls = errors.New("the edges workload needs an etcd that Whitewater starts, without data, logins, proxies, a client program, or load generators")

// allowCalls prepares a plan whose load has requests of the kind Call, or returns why it can't have them.
func (p *Plan) allowCalls(s *scenarios.Scenario) error {
	t := &s.Target
	drawn := fit.AnyWorkload(fit.Running(s.Load), func(w traits.Workload) bool { return w.DrawsCalls })
	program := t.Client != "" && t.Client != "whitewater"
	switch {
	case p.choices.GiveUp > 0 && program:
		return ErrNoGivingUp
	case !drawn && !slices.Contains(fit.KindsOf(p.Requests), history.Call):
		return nil
	case len(p.Loads) > 1:
		return errors.New("the edges workload may change anything, so it can't run alongside other workloads")
	case !traits.Of(t.Name).Has(traits.FullClient) || t.Fronted() || t.AuthToken != "" || s.Seeded() || program:
		return ErrNoCalls
	case drawn && p.Schedule.Needs(nemesis.Upkeep, nemesis.Files, nemesis.Releases):
		return errors.New("the edges workload changes the membership and alarms, so it can't run with faults that do, or with upgrades")
	}
	p.Observe, p.Meta.Unusual = false, append(p.Meta.Unusual, workloads.Edges.Name) // watches would only show writes that no check knows
	return nil
}

// onExistingKeys changes loads so that they write nothing, or says why they can't do without.
func onExistingKeys(loads []Load, keys scenarios.Keys) error {
	field := "load.keys.prefix"
	if keys.Key != "" {
		field = "load.keys.key"
	}
	for i := range loads {
		w := &loads[i].Workload
		if !w.OnlyReads() || !w.Takes("load.keys.distribution") { // it must choose keys by their numbers
			return fmt.Errorf("%s: workload %s can't read existing keys; allowed: reads, serializable-reads, ranges", field, w.Name)
		}
		if ranges := slices.Contains(w.Sends(nil), history.Range); keys.Key != "" && ranges != (keys.RangeEnd != "") {
			return fmt.Errorf("%s: load.keys.range-end is required for the ranges workload, and not allowed for others", field)
		}
		w.Setup = nil
	}
	return nil
}

// onlyRead returns the one request that a load with load.keys.key sends, or nil.
func onlyRead(l scenarios.Load) *history.Request {
	switch {
	case l.Keys.RangeEnd != "":
		return &history.Request{Kind: history.Range, Key: l.Keys.Key, End: l.Keys.RangeEnd, Limit: int64(l.Limit)}
	case l.Keys.Key != "":
		return &history.Request{Kind: history.Get, Key: l.Keys.Key}
	}
	return nil
}
