// Package fit adapts a scenario to where it runs. It derives what faults, workloads, and checks require, collects what the store, the place,
// and the kind of time provide, and decides which gaps are skipped and which reject the run.
package fit

import (
	"cmp"
	"fmt"

	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Separate notes in a scenario that will be simulated that each member has a network of its own. In real time, the same scenario then needs
// that, too. It changes nothing if the target file has links of its own, or is nil.
func Separate(s *scenarios.Scenario, store *target.Store) {
	if store != nil && !store.Linked() && !s.Target.Direct {
		s.Target.Net = true
	}
}

// ChangeStore makes a scenario one for the store of a target file, without the settings of another store's members.
func ChangeStore(s *scenarios.Scenario, file string, store *target.Store) {
	old := s.Target
	s.Target = scenarios.Target{Name: file, Nodes: cmp.Or(store.Nodes, s.Target.Nodes), Direct: s.Target.Direct, Net: s.Target.Net, FileSystem: s.Target.FileSystem}
	switch described := traits.Of(old.Name).Has(traits.Described); {
	case described && s.IsFinding(): // its failure rate was measured with all of its settings
		s.Target = old
		s.Target.Name, s.Target.Binary = file, ""
	case described:
		s.Target.Election, s.Target.Vary, s.Target.Args = old.Election, old.Vary, old.Args
		s.Target.UpgradeFrom, s.Target.Upgrades = old.UpgradeFrom, old.Upgrades
	}
	limitLastWrite(s, store)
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
