package main

import (
	"testing"

	"github.com/whitewater-kv/whitewater/cmd/whitewater/internal/huntspace"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestTestedUpgradesAreNoGap(t *testing.T) {
	t.Parallel()
	for _, upgrades := range []bool{false, true} {
		_, gaps, err := huntspace.Of(t.Context(), newRunning().Runner, scenarios.Default(), huntspace.Options{Upgrades: upgrades})
		if err != nil {
			t.Fatal(err)
		}
		for _, fault := range []string{"upgrade", "downgrade", "restore"} {
			want := !upgrades || fault == "restore"
			if got := len(gaps.About(capability.Fault, fault)) > 0; got != want {
				t.Errorf("with upgrade scenarios %v: %s is a gap: %v, want %v", upgrades, fault, got, want)
			}
		}
	}
}
