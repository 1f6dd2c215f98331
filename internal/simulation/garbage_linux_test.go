//go:build !whitewater_portable

package simulation

import (
	"strconv"
	"testing"
)

// A small heap may grow fivefold between two collections, but a large one may not.
func TestGarbageIsLimited(t *testing.T) {
	program := buildForTest(t, recipe{folder: ".", pkg: "./testdata/garbage"})
	for kept, want := range map[int]int{10: 40, 100: 96, 400: 200} {
		said := runAlone(t, program, conductorStart(1), strconv.Itoa(kept))
		const ofRuntime = 8
		if got, err := strconv.Atoi(said); err != nil || got < want || got > want+ofRuntime {
			t.Errorf("with %d MiB in use, the heap may grow by %s MiB, want about %d", kept, said, want)
		}
	}
}
