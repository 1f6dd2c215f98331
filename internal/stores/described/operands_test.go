package described

import (
	"testing"

	"github.com/whitewater-kv/whitewater/history"
)

func TestPlainKeysEscapeOtherBytes(t *testing.T) {
	c := &client{Clients: &Clients{}}
	c.UsePlainKeys()
	for key, want := range map[string]string{"ay09": "ay09", "a/b": "az2fb", "az2fb": "az7a2fb", "A:{": "z41z3az7b"} {
		if got := c.keyFor(&history.Request{Key: key}); got != want {
			t.Errorf("%q: got %q, want %q", key, got, want)
		}
	}
}
