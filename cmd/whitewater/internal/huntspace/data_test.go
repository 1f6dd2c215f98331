package huntspace

import (
	"testing"

	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
)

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
