package described

import (
	"cmp"
	"testing"
)

func TestHashSlot(t *testing.T) {
	for key, want := range map[string]uint16{"123456789": 0x31c3, "a{123456789}b{c}": 0x31c3, "foo": 12182} {
		if got := hashSlot(key); got != want {
			t.Errorf("%s is in slot %d, want %d", key, got, want)
		}
	}
}

func TestDefaultDeleteOnlyTouchesTheWritesOwnKey(t *testing.T) {
	for write, want := range map[string]string{
		"SET app:{key} {value}":               "DEL app:{key}",
		`EVAL "return 1" 1 {key} {value}`:     "DEL {key}",
		"HSET shared {key} {value}":           "",
		`EVAL "return 1" 1 all {key} {value}`: "",
	} {
		api := &API{Protocol: Redis, Calls: map[string]*Call{Write: {Send: write}}}
		if got := cmp.Or(api.DefaultDelete(), &Call{}).Send; got != want {
			t.Errorf("%s: got %q, want %q", write, got, want)
		}
	}
}
