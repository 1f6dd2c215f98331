package main

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestTestedUpgradesAreNoGap(t *testing.T) {
	gaps := []history.Coverage{{Fault: "upgrade, downgrade, restore"}, {Fault: "downgrade"}, {Name: "load"}}
	if got, want := withoutUpgrades(gaps), []history.Coverage{{Fault: "restore"}, {Name: "load"}}; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
