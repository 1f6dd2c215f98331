// Package keyprefix makes the prefixes that keep a run's keys apart from a store's existing data.
package keyprefix

import (
	"crypto/rand"
	"strings"
)

const (
	// Stem begins every prefix in a running store, so that one access rule can cover all runs.
	Stem      = "whitewater"
	shortStem = "ww"
	digits    = 10
)

// New returns a prefix of lowercase letters and digits, which any store accepts. It doesn't depend on the seed, because it must differ from
// the prefixes of all other runs.
func New() string { return Stem + randomDigits() }

// NewShort is New for a store that Whitewater starts. Its keys needn't tell an operator whose they are, and may be limited in length.
func NewShort() string { return shortStem + randomDigits() }

func randomDigits() string {
	number := make([]byte, digits)
	rand.Read(number)
	for i, random := range number {
		number[i] = '0' + random%10
	}
	return string(number)
}

// Trim returns a key without its prefix, if it has one.
func Trim(key string) string {
	for _, stem := range []string{Stem, shortStem} {
		if rest, found := strings.CutPrefix(key, stem); found && len(rest) >= digits && strings.Trim(rest[:digits], "0123456789") == "" {
			return rest[digits:]
		}
	}
	return key
}
