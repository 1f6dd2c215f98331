package main

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/valuetrace"
	"github.com/whitewater-kv/whitewater/scenarios"
	runs "github.com/whitewater-kv/whitewater/store"
)

// The trace is held to a known truth: in a correct store, a majority has synced each value before its write is acknowledged.
func TestSimulatedValuesAreSyncedByAMajority(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	summary := whitewater.Test(t, whitewater.Config{Simulate: 1, Dir: dir, Change: func(s *scenarios.Scenario) {
		brief(t)(s)
		s.Load.Duration = 4 * time.Second
		s.Faults = scenarios.Faults{At: []scenarios.Step{{T: time.Second, For: time.Second, Do: "disk", Target: "follower", Shape: "slow=200ms"}}}
	}})
	run, err := runs.Open(dir, summary.Meta.Run)
	if err != nil {
		t.Fatal(err)
	}
	file, err := run.Unpack(valuetrace.File)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	var trace valuetrace.Trace
	if err := json.NewDecoder(file).Decode(&trace); err != nil {
		t.Fatal(err)
	}
	h, err := run.History()
	if err != nil {
		t.Fatal(err)
	}
	bySynced := map[int]int{} // the number of writes, by that of the members which had synced them
	for _, op := range h.Ops {
		if op.Request.Kind != history.Put || op.Result.Outcome != history.OK {
			continue
		}
		synced := 0
		for _, seen := range trace.Values[valuetrace.Name(op.Request.Value)] {
			if 0 < seen.Synced && seen.Synced <= op.Return {
				synced++
			}
		}
		bySynced[synced]++
	}
	if bySynced[0]+bySynced[1] > 0 || bySynced[2] == 0 || !trace.Messages.Readable {
		t.Errorf("the writes by the number of members that had synced them: %v; the messages: %+v", bySynced, trace.Messages)
	}
}
