// Package fit adapts a scenario to a store: it finds out which requests, workloads, and faults the store has, and leaves out the others.
package fit

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Impossible returns why a store can't have a fault, or nil. net says that each member has a network of its own. Until Greet has asked the
// store's client program, faults that need its requests are impossible.
func Impossible(store *target.Store, fault string, net bool) error {
	f, err := nemesis.Find(fault)
	if err != nil {
		return err
	}
	if store.Described.Is(described.Maelstrom) && f.Needs(nemesis.Clocks, nemesis.Limits) {
		return errors.New("it would affect Whitewater's bridge process, not the Maelstrom node")
	}
	return store.Lacks(fault, f.Needs(nemesis.Links) && !net, f.Needs(nemesis.Admin, nemesis.Files, nemesis.Upkeep))
}

// Unasked returns why a store only gets a fault if its user asks for it, or nil.
func Unasked(store *target.Store, fault string) error {
	f, err := nemesis.Find(fault)
	if err != nil || !store.Described.Is(described.Maelstrom) || len(store.Faults) > 0 {
		return nil
	}
	kills := func(shape string) bool { return slices.Contains(f.Effects(shape), history.Kills) }
	if kills("") || slices.ContainsFunc(f.Shapes, kills) || f.Needs(nemesis.Disks) {
		return errors.New("a Maelstrom node may not persist anything, so it only gets this fault if --nemesis or --fault asks for it")
	}
	return nil
}

// Separate notes in a scenario that will be simulated that each member has a network of its own. In real time, the same scenario then needs
// that, too. It changes nothing if the target file has links of its own, or is nil.
func Separate(s *scenarios.Scenario, store *target.Store) {
	if store != nil && !store.Linked() && !s.Target.Direct {
		s.Target.Net = true
	}
}

// Retarget makes a scenario one for the store of a target file: without settings of another store's members, and without random faults
// that aren't possible. It returns what it left out.
func Retarget(s *scenarios.Scenario, file string, store *target.Store) (left []string, err error) {
	old := s.Target
	s.Target = scenarios.Target{Name: file, Nodes: cmp.Or(store.Nodes, s.Target.Nodes), Direct: s.Target.Direct, Net: s.Target.Net, FileSystem: s.Target.FileSystem}
	if scenarios.IsTargetFile(old.Name) {
		s.Target.Election, s.Target.Vary, s.Target.Args = old.Election, old.Vary, old.Args
	}
	if scenarios.IsTargetFile(old.Name) && s.IsFinding() { // its failure rate was measured with all of its settings
		s.Target = old
		s.Target.Name, s.Target.Binary = file, ""
	}
	limitLastWrite(s, store)
	drawn := slices.Concat(s.Faults.Random, s.Faults.Storm.Of)
	if slices.ContainsFunc(drawn, func(fault string) bool { return target.Requests(fault) != nil }) {
		// Only the client program knows whether these are possible. If it doesn't start, the run will say why.
		if Greet(context.Background(), s, store, false) != nil {
			_ = Greet(context.Background(), s, store, true)
		}
	}
	var impossible []string
	for _, fault := range drawn {
		why := cmp.Or(Impossible(store, fault, s.Target.Net), Unasked(store, fault))
		if why != nil && !slices.Contains(impossible, fault) {
			left, impossible = append(left, fmt.Sprintf("without %s: %v", fault, why)), append(impossible, fault)
		}
	}
	possible := func(faults []string) []string {
		return slices.DeleteFunc(slices.Clone(faults), func(fault string) bool { return slices.Contains(impossible, fault) })
	}
	if len(possible(drawn)) == 0 && len(left) > 0 {
		return nil, fmt.Errorf("none of the scenario's faults is possible:\n   %s", strings.Join(left, "\n   "))
	}
	s.Faults.Random, s.Faults.Storm.Of = possible(s.Faults.Random), possible(s.Faults.Storm.Of)
	if len(s.Faults.Storm.Of) == 0 {
		s.Faults.Storm = scenarios.Storm{}
	}
	return left, nil
}

// FollowLevel marks the load's reads if they may return old values at the scenario's level of the store. It also keeps Whitewater's own
// writes within the store's limit, and returns an error if those of the load aren't, or if the scenario has a setting that the store lacks.
func FollowLevel(s *scenarios.Scenario, store *target.Store) error {
	level, err := store.Level(s.Load.Level)
	if err != nil {
		return err
	}
	if err := store.CheckSettings(s.Target.Args); err != nil {
		return fmt.Errorf("target.args: %w", err)
	}
	if level.Reads == target.Stale || level.Reads == target.Sequential {
		s.Load.Consistency = "s"
	}
	limitLastWrite(s, store)
	if size, limit := largestValue(s.Load), units.Size(store.MaxValue); limit > 0 && size > limit {
		return fmt.Errorf("load.keys.val-size: values of %s are larger than the max-value of %s, which is %s", size, store.Name, limit)
	}
	return nil
}

// limitLastWrite keeps the write before a kill within the store's limit.
func limitLastWrite(s *scenarios.Scenario, store *target.Store) {
	if limit := units.Size(store.MaxValue); limit > 0 && cmp.Or(s.Faults.LastWrite, s.Load.Keys.ValSize, scenarios.DefaultLastWrite) > limit {
		s.Faults.LastWrite = limit
	}
}

// largestValue returns the size to which a load pads its values.
func largestValue(l scenarios.Load) (size units.Size) {
	for _, name := range Running(l) {
		if w, err := workloads.Find(name); err == nil {
			size = max(size, cmp.Or(l.Keys.ValSize, units.Size(w.Params.ValSize)))
		}
	}
	return size
}
