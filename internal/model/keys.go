package model

import (
	"sort"

	"github.com/whitewater-kv/whitewater/history"
)

// Keys is a set of single keys and ranges of keys.
type Keys struct {
	Single map[string]bool
	Ranges map[[2]string]bool // key, end
}

// NewKeys returns an empty set.
func NewKeys() Keys { return Keys{map[string]bool{}, map[[2]string]bool{}} }

// Has reports whether the key is in the set, by itself or in a range.
func (k Keys) Has(key string) bool {
	if k.Single[key] {
		return true
	}
	for r := range k.Ranges {
		if history.InRange(key, r[0], r[1]) {
			return true
		}
	}
	return false
}

// Within returns those of some sorted keys that a request on a key, or on a range, is about.
func Within(keys []string, key, end string) []string {
	from, to := sort.SearchStrings(keys, key), len(keys)
	switch end {
	case "":
		if to = from; from < len(keys) && keys[from] == key {
			to++
		}
	case "\x00":
	default:
		to = max(from, sort.SearchStrings(keys, end))
	}
	return keys[from:to:to]
}
