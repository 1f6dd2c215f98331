package checker

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/keys"
)

func TestSerializable(t *testing.T) { runCases(t, "serializable", check.Alone(keys.Serializable)) }

// At every level, one check finds another key's value, and names that key.
func TestAnotherKeysValue(t *testing.T) {
	const writes = "p1 n1 [1ms 2ms] put x 1 -> ok\np1 n1 [3ms 4ms] put y 2 -> ok\n"
	for _, c := range []struct{ meta, read, check string }{
		{"", "get x", "linearizable"},
		{"", "get x serializable", "serializable"},
		{"meta lossy\n", "get x", "serializable"},
		{"meta target=import judge=linearizable\n", "get x serializable", "linearizable"},
	} {
		h := parse(t, c.meta+writes+"p2 n2 [5ms 6ms] "+c.read+" -> 2")
		for _, r := range Judge(t.Context(), h, []string{"linearizable", "serializable"}, Limits{}) {
			named := r.Verdict == Fail && strings.Contains(r.Why, `never written to this key; op 1 wrote it to another key, "y"`)
			if named != (r.Checker == c.check) {
				t.Errorf("%s%s: %s: %v: %s", c.meta, c.read, r.Checker, r.Verdict, r.Why)
			}
		}
	}
}
