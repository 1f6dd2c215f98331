package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/clients"
	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Impossible returns why a store can't have a fault, or nil. net says that each member has a network of its own.
func Impossible(store *target.Store, fault string, net bool) error {
	f, err := nemesis.Find(fault)
	if err != nil {
		return err
	}
	return store.Lacks(fault, f.Needs(nemesis.Links) && !net, f.Needs(nemesis.Admin, nemesis.Files))
}

// Retarget makes a scenario one for the store of a target file: without settings of another store's members, and without random faults
// that aren't possible. It returns what it left out.
func Retarget(s *scenarios.Scenario, file string, store *target.Store) (left []string, err error) {
	s.Target = scenarios.Target{Name: file, Nodes: cmp.Or(store.Nodes, s.Target.Nodes), Direct: s.Target.Direct, Net: s.Target.Net}
	var possible []string
	for _, fault := range s.Faults.Random {
		if why := Impossible(store, fault, s.Target.Net); why != nil {
			left = append(left, fmt.Sprintf("without %s: %v", fault, why))
			continue
		}
		possible = append(possible, fault)
	}
	if len(possible) == 0 && len(left) > 0 {
		return nil, fmt.Errorf("none of the scenario's faults is possible:\n   %s", strings.Join(left, "\n   "))
	}
	s.Faults.Random = possible
	return left, nil
}

// FollowLevel marks the load's reads if they may return old values at the scenario's level of the store.
func FollowLevel(s *scenarios.Scenario, store *target.Store) error {
	level, err := store.Level(s.Load.Level)
	if err == nil && level.Reads == target.Stale {
		s.Load.Consistency = "s"
	}
	return err
}

// ShellClient is any program that follows the protocol of client programs.
func ShellClient(command string) clients.Program {
	return clients.Program{Name: command, Path: "/bin/sh", Args: []string{"-c", command}}
}

// ClientOf returns the client program for the store of a target file, or the one that the scenario names instead.
func ClientOf(s *scenarios.Scenario, store *target.Store) (clients.Program, error) {
	for _, name := range s.Load.Workloads {
		if w, err := workloads.Find(name); err == nil && w.Watches != nil {
			return clients.Program{}, fmt.Errorf("workload %s needs watches, which only etcd and servers with its API have (api: etcd)", name)
		}
	}
	command, err := store.ClientCommand()
	if err != nil {
		return clients.Program{}, err
	}
	best, err := store.Level("")
	p := ShellClient(cmp.Or(s.Target.Client, command))
	p.Level, p.Best = cmp.Or(s.Load.Level, best.Name), best.Name
	return p, err
}

// Needs are the requests that a client program must support to send a scenario's load, and more, each once.
func Needs(s *scenarios.Scenario, more ...history.Kind) ([]history.Kind, error) {
	for _, name := range s.Load.Workloads {
		w, err := workloads.Find(name)
		if err != nil {
			return nil, err
		}
		more = append(more, w.Sends(w.PartOf(s.Load.Mix))...)
		for _, change := range changesOf(s.Load, w) {
			more = append(more, w.Sends(change.Mix)...)
		}
	}
	slices.Sort(more)
	return slices.Compact(more), nil
}
