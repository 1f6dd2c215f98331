package reduce

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/nemesis"
)

// A partition can only take the place of a fault that does nothing but crash its target.
func TestFaultsThatOnlyCrash(t *testing.T) {
	var got []string
	for _, f := range nemesis.All {
		for _, shape := range append([]string{""}, f.Shapes...) {
			if onlyCrashes(nemesis.Step{Fault: f.Name, Shape: shape}) {
				got = append(got, f.Name)
			}
		}
	}
	if got = slices.Compact(got); !slices.Equal(got, []string{"kill", "power-loss"}) {
		t.Errorf("got %v", got)
	}
}
