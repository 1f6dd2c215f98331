package plans

import (
	"testing"

	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestARandomFaultCanNameARole(t *testing.T) {
	for faults, want := range map[string]bool{"kill,pause": false, "kill:n2": false, "pause,kill:leader": true, "pause:follower": true} {
		s := scenarios.Default()
		if err := s.Set("faults.random", faults, scenarios.Names{}); err != nil {
			t.Fatal(err)
		}
		if got := namesRoles(s); got != want {
			t.Errorf("%s: got %t", faults, got)
		}
	}
}
