package main

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/tools/searchbench/upgrades"
)

// Late findings and those that the base also has don't count, only a pass clears a compatible change, and set-aside bugs get no row.
func TestUpgradesCountTimelyFindingsOfTheChange(t *testing.T) {
	var results []result
	for _, hunt := range []struct{ name, state string }{
		{"snapshot-column", `{"verdict": "violation", "findings": [{"title": "Crash", "found_after": 7, "blame": {"verdict": "new"}}]}`},
		{"snapshot-record", `{"verdict": "violation", "findings": [{"title": "Late", "found_after": 61, "blame": {"verdict": "new"}}]}`},
		{"peer-handshake", `{"verdict": "pass", "processor_seconds": 60, "findings": [{"title": "Old", "blame": {"verdict": "old"}}]}`},
		{upgrades.SetAside[0].Name, `{"verdict": "violation", "findings": [{"title": "Secret", "blame": {"verdict": "likelier"}}]}`},
		{"faster-ticks", `{"verdict": "pass", "processor_seconds": 60}`},
		{"subcommand", `{"verdict": "unknown", "reason": "too few runs", "processor_seconds": 60}`},
	} {
		var state huntState
		if err := json.Unmarshal([]byte(hunt.state), &state); err != nil {
			t.Fatal(err)
		}
		results = append(results, judgeUpgrade(hunt.name, state, time.Minute))
	}
	const want = "| change | verdict | CPU seconds | finding |\n|---|---|--:|---|\n" +
		"| `snapshot-column` | violation | 7.0 | Crash |\n" +
		"| `snapshot-record` | violation | 61.0 | Late |\n" +
		"| `peer-handshake` | pass | 60.0 |  |\n" +
		"| `faster-ticks` | pass | 60.0 |  |\n" +
		"| `subcommand` | unknown | 60.0 | too few runs |\n\n" +
		"upgrades-open: 1 of 3 hunts found their bug within 1m0s of CPU time.\n" +
		"upgrades-set-aside: 1 of 1 hunts found their bug within 1m0s of CPU time.\n" +
		"upgrades-compatible: 1 of 2 hunts passed after 1m0s of CPU time.\n"
	if got := reportUpgrades(results, time.Minute); got != want {
		t.Errorf("the report is\n%s\nwant\n%s", got, want)
	}
}
