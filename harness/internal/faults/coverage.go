package faults

import (
	"fmt"
	"sync"

	"github.com/whitewater-kv/whitewater/history"
)

// stormCoverage counts the writes that a storm has put at risk. A storm that meets no working store tests nothing.
type stormCoverage struct {
	mu sync.Mutex
	// These are the run's acknowledged writes when the last earlier fault ended, and when the storm began.
	afterFaults, atStart int64
	// These count the storm's removals that were requested, and those that the cluster carried out.
	requestedRemovals, removals int
}

// A storm needs one write for so many steps and so many times history.Tempo, but no more than mostStormWrites.
const stepsPerWrite, temposPerWrite, mostStormWrites = 20, 5, 5

// accountForStorm takes each change of a fault's record.
func (in *Injector) accountForStorm(f *history.Fault) {
	run, s := in.run, &in.storm
	s.mu.Lock()
	defer s.mu.Unlock()
	writes := run.Acknowledged.Load()
	if f.Storm && f.End > 0 && f.Does(history.Removes) {
		s.requestedRemovals++
		if f.TookEffect && len(f.Abandoned) == 0 {
			s.removals++
		}
	}
	if f.Does(history.Storms) && f.End > 0 && s.requestedRemovals > 0 {
		run.Rec.AddCoverage(history.Coverage{Check: "activity", Name: "storm-removals", At: f.Start, Needed: 1, Got: s.removals, Optional: true,
			Gap: "the store carried out none of the storm's removals"})
	}
	switch {
	case f.Storm || in.witnesses == nil: // without witnesses, nothing may have been written
		return
	case !f.Does(history.Storms):
		s.afterFaults = writes
		return
	case f.End == 0:
		s.atStart = writes
		return
	}
	tempos := int((f.End - f.Active) / history.Tempo(run.Cluster.ElectionTimeout))
	entry := history.Coverage{Check: "activity", Fault: f.Name, Name: "storm-writes", At: f.Start, Got: int(writes - s.atStart)}
	entry.Needed = min(len(run.Plan.Schedule.Storm())/stepsPerWrite, tempos/temposPerWrite, mostStormWrites)
	entry.Gap = fmt.Sprintf("the store acknowledged too few writes during the storm (%d instead of at least %d)", entry.Got, entry.Needed)
	if entry.Needed == 0 && probed(run.Plan.Schedule) { // a few steps may leave no time to serve, but they must meet a store that did
		entry.Needed, entry.Got = 1, int(writes-s.afterFaults)
		entry.Gap = "the store acknowledged no write between the previous fault and the end of the storm"
	}
	run.Rec.AddCoverage(entry)
}

// accountForAim keeps a run from passing if the user has asked for a fault of the leader or a follower, and the leader is unknown.
func (in *Injector) accountForAim(f *history.Fault) {
	if f.Unaimed && in.run.Choices.NamesRoles && !in.unaimed.Swap(true) {
		in.run.Rec.AddCoverage(history.Coverage{Name: history.CoversTargets, Needed: 1, Gap: history.UnaimedGap})
	}
}
