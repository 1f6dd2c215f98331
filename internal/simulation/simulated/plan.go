package simulated

import (
	"bytes"
	"unsafe"

	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
)

// Plan is what a simulation is asked for beside its job. Every plan has the same size, and reading it allocates the same. So two runs
// whose plans differ are the same until that difference has an effect. Times are nanoseconds, and moments count from 1970.
type Plan struct {
	First Disturbances
	// At BranchAt, everything random gets BranchSeed, and Branch takes the place of First. 0 = that never happens.
	BranchAt   int64
	BranchSeed uint64
	Branch     Disturbances
	// At HaltAt, all processes note their goroutines, and the simulation writes halted and waits for the end of its input. 0 = it never does.
	HaltAt int64
	Crash  Crash
	Trace  bool
	// BusyLoops has processes report such a loop in their logs.
	BusyLoops bool
	// Inventories lets the harness ask what processes hold.
	Inventories bool
}

// Crash changes how a fault kills one process. Its texts are filled up with zeros.
type Crash struct {
	Member  [8]byte
	Process int64     // among those of the member, from 1; 0 = no crash is changed
	At      int64     // when it dies; 0 = when it is killed
	Synced  [256]byte // the path of a file or directory that survives a power loss, or "*" for all
}

// says reports whether a text of the plan is the same as another one.
func says(planned []byte, text string) bool { return string(bytes.TrimRight(planned, "\x00")) == text }

// halted is the line with which a simulation says that it stands still.
const halted = `{"Halted":true}` + "\n"

// Disturbances are the ways in which timing is disturbed, beside those that the seed chooses.
type Disturbances struct {
	Calm  bool  // the seed chooses none
	Races bool  // goroutines pause in search of data races
	Late  int64 // how late every other message is on average; 0 = the seed chooses
	Sync  int64 // how long a sync takes on average; 0 = the seed chooses
	Slow  [wire.MostPlaces]SlowPlace
	Holds [wire.MostPlaces]Hold
}

// Hold is an access in one program, before which goroutines wait.
type Hold struct {
	Program [32]byte // as in SlowPlace
	Member  [8]byte  // only zeros = any
	wire.Hold
}

// SlowPlace is a place in one program.
type SlowPlace struct {
	Program [32]byte // the name of its file, and zeros
	wire.Place
}

// Bytes returns the memory of the plan. It is only passed between programs for linux/amd64, so that is also its form in a file.
func (p *Plan) Bytes() []byte { return unsafe.Slice((*byte)(unsafe.Pointer(p)), unsafe.Sizeof(*p)) }
