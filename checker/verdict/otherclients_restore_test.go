package verdict

import (
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

// The logs before a restore show other clients too, although their indexes and terms come again.
func TestOtherClientsAroundRestore(t *testing.T) {
	h, err := history.ParseHistory(`p0 n1 [1ms 2ms] put x 1 -> ok
evidence n1
wal n1 first=1 commit=1 term=2
entry n1 index=1 term=2 digest=1 put x 7
restored n1 [5s]
wal n1 first=1 commit=1 term=2
entry n1 index=1 term=2 digest=2 put x 8`)
	if err != nil {
		t.Fatal(err)
	}
	if n, _, err := otherWrites(t.Context(), h.Pieces(1)); n != 2 || err != nil {
		t.Errorf("found %d writes of other clients, want 2: %v", n, err)
	}
}
