// Package keyprefix makes the prefixes that keep a run's keys apart from a store's existing data.
package keyprefix

import (
	"crypto/rand"
	"strings"
)

const (
	// Stem begins every prefix, so that one access rule can cover all runs.
	Stem   = "whitewater"
	digits = 10
)

// New returns a prefix of lowercase letters and digits, which any store accepts. It doesn't depend on the seed, because it must differ from
// the prefixes of all other runs.
func New() string {
	number := make([]byte, digits)
	rand.Read(number)
	for i, random := range number {
		number[i] = '0' + random%10
	}
	return Stem + string(number)
}

// Trim returns a key without its prefix, if it has one.
func Trim(key string) string {
	rest, found := strings.CutPrefix(key, Stem)
	if !found || len(rest) < digits || strings.Trim(rest[:digits], "0123456789") != "" {
		return key
	}
	return rest[digits:]
}
