// Package tiers has a test of each kind.
package tiers

import (
	"fmt"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/dev/tier"
)

func TestFast(t *testing.T) {}

func TestSlow(t *testing.T) { tier.Slow(t, "this is a test") }

func TestSlowSounding(t *testing.T) {}

func TestRounds(t *testing.T) {
	for round := range tier.Rounds(t, 2, 2) {
		t.Run(fmt.Sprint(round), func(t *testing.T) {})
	}
}

func TestMixed(t *testing.T) {
	t.Run("fast", func(t *testing.T) {})
	t.Run("docs/a (b|c).md", func(t *testing.T) { tier.Slow(t, "this is a test") })
	t.Run("fast", func(t *testing.T) { tier.Slow(t, "it has the name of another one") })
}

func Example() {
	fmt.Println("checked")
	// Output: checked
}
