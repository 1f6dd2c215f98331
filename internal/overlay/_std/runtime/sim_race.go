package runtime

// A process with one thread can still show its data races. The compiler has the store's code announce each access to memory. Now and then,
// a goroutine pauses between the announcement and the access. If another one accesses the same memory meanwhile, and one of the two writes,
// nothing can have ordered them. So every report is a real race (Erickson et al., "Effective Data-Race Detection for the Kernel").

import (
	"internal/goarch"
	"internal/runtime/maps"
	"unsafe"
)

var simRaces struct {
	sharing  *simSharing   // nil = the process doesn't look for races
	places   simPlaces     // of short pauses
	waiting  [16]simAccess // of paused goroutines; a size of 0 = none
	waiters  int
	watched  uint64     // the simRegions of their accesses
	reported [8]uintptr // the sums of the two places of each race
	reports  int
	// check is simCheckAccess. With a direct call, the allocator's tables would depend on themselves.
	check func(memory unsafe.Pointer, size uintptr, write bool, call uintptr)
}

const (
	simNotedBytes  = 64 // of a large access
	simShownFrames = 8  // of each stack in a report
)

type simAccess struct {
	address, size uintptr
	write         bool
	call          uintptr
	goroutine     uint64
	stack         [16]uintptr
}

// SimLookForRaces begins or ends the search, as SimStart says.
func SimLookForRaces() {
	switch {
	case SimStart.RaceOneIn == 0:
		simRaces.sharing, maps.SimAccess = nil, nil
	case simRaces.sharing == nil:
		simRaces.sharing = simNewSharing()
		simRaces.check, maps.SimAccess = simCheckAccess, simMapAccess
	}
}

// simCaller returns the place in the code that has called its caller.
//
//go:noinline
func simCaller() uintptr {
	return *(*uintptr)(add(*(*unsafe.Pointer)(unsafe.Pointer(getfp())), goarch.PtrSize))
}

// simMapAccess announces an access to a map, whose first word stands for all of it.
func simMapAccess(m unsafe.Pointer, write bool, call uintptr) { simAnnounce(m, 8, write, call) }

// simAnnounce is called before an access to memory. call is the place in the code.
func simAnnounce(memory unsafe.Pointer, size uintptr, write bool, call uintptr) {
	if simRaces.sharing != nil {
		simRaces.check(noescape(memory), size, write, call)
	}
}

func simCheckAccess(memory unsafe.Pointer, size uintptr, write bool, call uintptr) {
	gp, address, races := getg(), uintptr(memory), &simRaces
	watched := races.watched&simRegions(address, size) != 0
	if !watched && races.sharing.calls.at(call).dull() {
		return
	}
	counter := firstmoduledata.covctrs <= address && address < firstmoduledata.ecovctrs // the compiler only knows those of a package's own code
	if counter || address < minLegalPointer || SimOnStack(address) || gp != gp.m.curg || gp.m.locks != 0 {
		return
	}
	for i := 0; watched && i < len(races.waiting); i++ {
		if other := &races.waiting[i]; address < other.address+other.size && other.address < address+size && (write || other.write) {
			simReportRace(simAccessOf(address, size, write, call), other)
			return
		}
	}
	nanos := simRacePause(gp, address, size, write, call)
	if nanos == 0 {
		return
	}
	own := &races.waiting[0]
	for i := 1; own.size != 0; i++ {
		own = &races.waiting[i]
	}
	*own = simAccessOf(address, size, write, call)
	races.waiters++
	races.watched |= simRegions(address, size)
	timeSleep(nanos)
	*own = simAccess{}
	races.waiters--
	races.watched = 0
	for i := range races.waiting {
		if other := &races.waiting[i]; other.size != 0 {
			races.watched |= simRegions(other.address, other.size)
		}
	}
	KeepAlive(memory) // or another object could get the address
}

// simRegions returns a set of bits for a piece of memory. Two pieces that overlap have a bit in common.
func simRegions(address, size uintptr) uint64 {
	const regionBytes = 128
	if size > regionBytes {
		return ^uint64(0)
	}
	return 1<<(address/regionBytes%64) | 1<<((address+size)/regionBytes%64)
}

// simRacePause notes an access, and returns for how long the goroutine must pause before it, or 0.
func simRacePause(gp *g, address, size uintptr, write bool, call uintptr) int64 {
	races, inUse, unguarded := &simRaces, false, false
	place := races.sharing.calls.at(call)
	unused := place.pass()
	for word := address &^ 7; word < address+min(size, simNotedBytes); word += 8 {
		if w := races.sharing.note(gp, word, write, call); w != nil {
			inUse, unguarded = true, unguarded || w.unguarded && uint64(w.handovers) >= SimStart.RaceHandovers
		}
	}
	if !inUse || races.waiters == len(races.waiting) {
		return 0
	}
	if nanos := place.longPause(call, unused); nanos != 0 || !unguarded {
		return nanos
	}
	return races.places.pause(simMix(SimStart.SlowSeed+uint64(call)), SimStart.RaceOneIn, SimStart.RaceMean, call)
}

func simAccessOf(address, size uintptr, write bool, call uintptr) simAccess {
	a := simAccess{address: address, size: size, write: write, call: call, goroutine: getg().goid}
	callers(0, a.stack[:])
	return a
}

// simReportRace writes a report like that of Go's race detector. A process only reports its first few races, and each of them once.
func simReportRace(this simAccess, other *simAccess) {
	races, places := &simRaces, this.call+other.call
	for _, known := range races.reported {
		if known == places || races.reports == len(races.reported) {
			return
		}
	}
	races.reported[races.reports] = places
	races.reports++
	paused := *other
	report := "==================\nWARNING: DATA RACE\n" + this.describe("Read", "Write") + "\n" +
		paused.describe("Previous read", "Previous write") + "==================\n"
	write1(2, unsafe.Pointer(unsafe.StringData(report)), int32(len(report)))
}

func (a *simAccess) describe(read, write string) string {
	var digits [20]byte
	text := read
	if a.write {
		text = write
	}
	text += " by goroutine " + string(itoa(digits[:], a.goroutine)) + ":\n"
	depth := 0
	for depth < len(a.stack) && a.stack[depth] != 0 {
		depth++
	}
	frames := CallersFrames(append([]uintptr(nil), a.stack[:depth]...))
	for more, shown := true, 0; more && shown < simShownFrames; {
		var f Frame
		if f, more = frames.Next(); !simIsDetector(f.Function) && f.Function != "runtime.goexit" {
			shown++
			text += "  " + f.Function + "()\n      " + f.File + ":" + string(itoa(digits[:], uint64(f.Line))) + "\n"
		}
	}
	return text
}

// simIsDetector reports whether a function only passes an announcement on.
func simIsDetector(function string) bool {
	for _, prefix := range [...]string{"runtime.sim", "runtime.msan", "internal/runtime/maps.sim"} {
		if len(function) >= len(prefix) && function[:len(prefix)] == prefix {
			return true
		}
	}
	return false
}
