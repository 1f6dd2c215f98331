package simulation

import (
	"slices"
	"testing"
)

// A simulation stays on the processor that the kernel has chosen for its caller, unless another one has it.
func TestProcessors(t *testing.T) {
	var p processors
	var got []int
	take := func(current int) (release func()) {
		number, release := p.take([]int{2, 5}, current)
		got = append(got, number)
		return release
	}
	take(5)()
	take(anyProcessor)()
	first, second := take(5), take(5)
	first()
	take(2)
	take(2)() // one too many
	second()
	take(7) // it isn't allowed any more
	if want := []int{5, 2, 5, 2, 5, anyProcessor, 2}; !slices.Equal(got, want) {
		t.Errorf("got processors %v, want %v", got, want)
	}
}
