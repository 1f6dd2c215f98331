package simulation

import (
	"slices"
	"testing"
)

// Simulations only get processors of their own once they fill the machine, and never share one.
func TestProcessors(t *testing.T) {
	var p processors
	var got []int
	take := func() (release func()) {
		number, release := p.take([]int{2, 5})
		got = append(got, number)
		return release
	}
	take()()
	first, second := take(), take()
	first()
	take()
	take()() // one too many
	second()
	take()
	if want := []int{anyProcessor, anyProcessor, 2, 5, anyProcessor, 2}; !slices.Equal(got, want) {
		t.Errorf("got processors %v, want %v", got, want)
	}
}
