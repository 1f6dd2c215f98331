package symptom

import (
	"slices"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
)

// Each history has a pause at 1 s, a power failure at 5 s, and a partition at 9 s.
func TestFaultsCountUntilTheContradictionIsComplete(t *testing.T) {
	const faults = `
fault 0 [1s 1s 2s 2s] pause n1 nodes=(n1) took-effect
fault 1 [5s 5s 6s 6s] power-loss n1 nodes=(n1) took-effect effects=(kills)
fault 2 [9s 9s 10s 10s] partition one nodes=(n1) took-effect`
	pauseOnly, withPowerFailure := []string{"pause"}, []string{"pause", PowerFailure}
	for _, c := range []struct {
		story, check, kind, ops string
		want                    []string
	}{
		{"a revision has another key after the fault", "revisions", "two keys", `
p1 n1 [3s 4s] put x 1 -> ok rev=5
p2 n1 [7s 8s] get y -> 2 mod=5 rev=7`, withPowerFailure},
		{"a revision has another value after the fault", "revisions", "two values", `
p1 n1 [3s 4s] get x -> 1 mod=5 rev=7
p2 n1 [7s 8s] get x -> 2 mod=5 rev=7`, withPowerFailure},
		{"a watch delivers the other value", "revisions", "two values", `
p1 n1 [3s 4s] get x -> 1 mod=5 rev=7
watch 0 n1 [7s 8s] load key=x start=5
response 0 [7500ms] rev=7 put (x 2 create=5 mod=5 version=1)`, withPowerFailure},
		{"a revision is used again after the fault", "revisions", "used twice", `
p1 n1 [3s 4s] put x 1 -> ok rev=5
p2 n1 [7s 8s] put y 2 -> ok rev=5`, withPowerFailure},
		{"a change that an earlier read lacks appears after the fault", "revisions", "key went back", `
p1 n1 [3s 4s] get x -> 1 mod=4 rev=7
p2 n1 [7s 8s] get x -> 2 mod=5 rev=7`, withPowerFailure},
		{"the same for a read of the past", "serializable", "stale-for-its-revision", `
p1 n1 [3s 4s] get x rev=6 -> 1 mod=4 rev=7
p2 n1 [7s 8s] get x -> 2 mod=5 rev=7`, withPowerFailure},
		{"both responses arrive before the fault", "revisions", "two keys", `
p1 n1 [3s 3100ms] put x 1 -> ok rev=5
p2 n1 [3200ms 4s] get y -> 2 mod=5 rev=7`, pauseOnly},
		{"a last read only adds details about a change that was already known", "revisions", "key went back", `
p1 n1 [3s 3100ms] put x 2 -> ok rev=5
p2 n1 [3200ms 4s] get x -> 1 mod=4 rev=7
p3 n1 [11s 12s] get x -> 2 create=4 mod=5 version=2 rev=7`, pauseOnly},
		{"a watch has delivered the change long before a read shows it", "revisions", "two keys", `
p1 n1 [3s 3100ms] put x 1 -> ok rev=5
p2 n1 [11s 12s] get y -> 2 create=5 mod=5 version=1 rev=7
watch 0 n1 [3s 4s] load key=y start=5
response 0 [3500ms] rev=7 put (y 2 create=5 mod=5 version=1)`, pauseOnly},
		{"a read from the future is wrong before the write is called", "linearizable", "future", `
p1 n1 [3s 4s] get x -> 1
p2 n1 [11s 12s] put x 1 -> ok`, pauseOnly},
	} {
		h, err := history.ParseHistory(c.ops + faults)
		if err != nil {
			t.Fatalf("%s: %v", c.story, err)
		}
		results := checker.Judge(t.Context(), h, []string{c.check}, checker.Limits{})
		results[0].Counterexample = slices.DeleteFunc(results[0].Counterexample, func(found checker.Counterexample) bool { return found.Kind != c.kind })
		if len(results[0].Counterexample) == 0 {
			t.Errorf("%s: no finding of the kind %q: %s", c.story, c.kind, results[0].Why)
		} else if got := Of(h, results)[0].Had; !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.story, got, c.want)
		}
	}
}
