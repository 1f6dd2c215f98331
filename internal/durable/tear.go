package durable

import "math/rand/v2"

const (
	// SectorBytes is the most that a disk promises to write as a whole.
	SectorBytes = 512
	// PageBytes is what kernels usually write at once.
	PageBytes = 4096
)

// Tear is how a power cut treats what was done to one file since its last sync.
type Tear struct {
	// UnitBytes is the size of the parts that survive or not, each independently of the others.
	UnitBytes int64
	rng       *rand.Rand // nil = all units have the same fate
	all       bool
}

// NewTear draws whether nothing survives, everything, any pages, or any sectors. Without rng, nothing does. Whole files and pages are
// drawn on purpose: they are common on real disks, and would hardly ever come from many sectors by chance.
func NewTear(rng *rand.Rand) Tear {
	if rng == nil {
		return Tear{UnitBytes: SectorBytes}
	}
	switch draw := rng.IntN(8); {
	case draw < 2:
		return Tear{UnitBytes: SectorBytes, all: draw == 1}
	case draw < 4:
		return Tear{UnitBytes: PageBytes, rng: rng}
	}
	return Tear{UnitBytes: SectorBytes, rng: rng}
}

// Keeps draws how many of a series of changes survive, from the first on: the versions of one unit, or the sizes of the file.
func (t Tear) Keeps(changes int) int {
	switch {
	case t.rng != nil:
		return t.rng.IntN(changes + 1)
	case t.all:
		return changes
	}
	return 0
}
