package nemesis_test

import (
	"testing"

	"github.com/whitewater-kv/whitewater/nemesis"
)

// A new fault with one of the kernel's levers must say where it can run, or it would be drawn there and fail.
func TestFaultsSayWhereTheyCanRun(t *testing.T) {
	for _, f := range nemesis.All {
		if needs := f.Needs(nemesis.Clocks, nemesis.Limits, nemesis.Packets, nemesis.Disks); needs != (f.CanHere != nil) {
			t.Errorf("%s needs the kernel's help: %t, but CanHere says otherwise", f.Name, needs)
		}
		if f.Needs(nemesis.Limits, nemesis.Packets) && f.NotSimulated == "" {
			t.Errorf("%s doesn't say why it can't be simulated", f.Name)
		}
		if f.Requests != nil && !f.Needs(nemesis.Admin, nemesis.Upkeep) {
			t.Errorf("%s has requests, but no lever that sends them", f.Name)
		}
	}
}
