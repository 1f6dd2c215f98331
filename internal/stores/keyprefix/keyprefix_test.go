package keyprefix

import (
	"testing"
)

func TestTrim(t *testing.T) {
	for _, key := range []string{"list/1", "1", "whitewater", "whitewaterlistwithalongname"} {
		if plain, prefixed := Trim(key), Trim(New()+key); plain != key || prefixed != key {
			t.Errorf("%q became %q, and %q with a prefix", key, plain, prefixed)
		}
	}
}
