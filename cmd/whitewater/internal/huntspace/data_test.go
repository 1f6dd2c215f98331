package huntspace

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/cluster/target"
	"github.com/whitewater-kv/whitewater/harness/campaign/hunt"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/workloads"
)

func TestAHuntSparesDataUnlessTheUserHasChosen(t *testing.T) {
	for _, chosen := range []bool{false, true} {
		space := &hunt.Space{Workloads: hunt.Workloads(), Faults: hunt.Faults()}
		gaps := spareData(space, Options{Workloads: chosen, Faults: chosen})
		compacts := slices.ContainsFunc(space.Workloads, func(w workloads.Workload) bool {
			return slices.Contains(w.Sends(w.Params.Mix), history.Compact)
		})
		if compacts != chosen {
			t.Errorf("chosen is %t, but that a workload compacts is %t", chosen, compacts)
		}
		for fault, affectsAll := range map[string]bool{"compact": true, "kill-compact": true, "defrag": true, "move-leader": true, "kill": false} {
			if leftOut := len(gaps.About(capability.Fault, fault)) > 0; leftOut != (affectsAll && !chosen) {
				t.Errorf("chosen is %t, but that %s is left out is %t", chosen, fault, leftOut)
			}
		}
	}
}

func TestRawCallsInRealTimeMustBeChosen(t *testing.T) {
	store := &target.Store{Described: &described.API{Protocol: described.GRPC}}
	for name, test := range map[string]struct {
		candidates
		want string
	}{
		"default":   {candidates{store: store}, ""},
		"chosen":    {candidates{store: store, options: Options{NamesPrograms: true}}, hunt.AlsoPrograms},
		"simulated": {candidates{store: store, simulated: true}, hunt.AlsoPrograms},
	} {
		space := &hunt.Space{Programs: hunt.AlsoPrograms}
		if gaps := test.withoutRawCalls(space); space.Programs != test.want || (len(gaps) > 0) != (test.want == "") {
			t.Errorf("%s: got the programs %q, and the gaps %v", name, space.Programs, gaps)
		}
	}
}
