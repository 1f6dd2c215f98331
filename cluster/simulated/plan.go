package simulated

import (
	"unsafe"

	"github.com/whitewater-kv/whitewater/internal/overlay/wire"
)

// Plan is what a simulation is asked for beside its job. Every plan has the same size, and reading it allocates the same. So two runs
// whose plans differ are the same until that difference has an effect. Times are nanoseconds, and moments count from 1970.
type Plan struct {
	First Disturbances
	// At BranchAt, everything random gets BranchSeed, and Branch takes the place of First. 0 = that never happens.
	BranchAt   int64
	BranchSeed uint64
	Branch     Disturbances
	// At HaltAt, all processes note their goroutines, and the simulation writes Halted and waits for the end of its input. 0 = it never does.
	HaltAt int64
	Trace  bool
}

// Halted is the line with which a simulation says that it stands still.
const Halted = `{"Halted":true}` + "\n"

// Disturbances are the ways in which timing is disturbed, beside those that the seed chooses.
type Disturbances struct {
	Calm bool  // the seed chooses none
	Late int64 // how late every other message is on average; 0 = the seed chooses
	Sync int64 // how long a sync takes on average; 0 = the seed chooses
	Slow [wire.MostPlaces]SlowPlace
}

// SlowPlace is a place in one program.
type SlowPlace struct {
	Program [32]byte // the name of its file, and zeros
	wire.Place
}

// Bytes returns the memory of the plan. It is only passed between programs for linux/amd64, so that is also its form in a file.
func (p *Plan) Bytes() []byte { return unsafe.Slice((*byte)(unsafe.Pointer(p)), unsafe.Sizeof(*p)) }
