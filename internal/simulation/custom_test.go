package simulation

import (
	"testing"

	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

func TestNothingBuiltInIsCalledCustom(t *testing.T) {
	s := scenarios.Default()
	for _, name := range append(nemesis.Names(), "burst", "checkpoint", "progress", "run", "script") {
		if _, err := nemesis.Find(name); err != nil {
			t.Fatal(err)
		}
		s.Faults.At = append(s.Faults.At, scenarios.Step{Do: name})
	}
	for _, w := range workloads.All {
		s.Load.Workloads = append(s.Load.Workloads, w.Name)
	}
	if err := CheckBuiltIn(s); err != nil {
		t.Error(err)
	}
}
