package history

import "testing"

// What stands behind a prefix is the next text that does not begin with it.
func TestPrefixEnd(t *testing.T) {
	for prefix, want := range map[string]string{"": "\x00", "key": "kez", "a\xff": "b", "\xff": "\x00"} {
		if got := PrefixEnd(prefix); got != want {
			t.Errorf("%q: %q, want %q", prefix, got, want)
		}
	}
}
