package leaders

import (
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestSharedPortNamesNoMember(t *testing.T) {
	addresses := map[string]history.NodeID{"127.64.0.1:9042": "n1", "127.64.0.2:9042": "n2", "127.64.0.2:4000": "n2"}
	for text, want := range map[string]history.NodeID{"127.64.0.2:9042": "n2", "localhost:4000": "n2", "localhost:9042": ""} {
		if got := Named(text, addresses, "n3"); got != want {
			t.Errorf("%s names %q, want %q", text, got, want)
		}
	}
}
