package runtime

// A process with one thread can still show its data races. The compiler has the store's code announce each access to memory. Now and then,
// a goroutine pauses between the announcement and the access. If another one accesses the same memory meanwhile, and one of the two writes,
// nothing can have ordered them. So every report is a real race (Erickson et al., "Effective Data-Race Detection for the Kernel").
//
// Pauses are only worth their time at memory that goroutines share without a common lock (Savage et al., "Eraser"). That is a guess, which
// may be wrong in both ways, because it only decides where to look.

import (
	"internal/goarch"
	"internal/runtime/maps"
	"unsafe"
)

var simRaces struct {
	words    *[1 << simWordBits]simWord // by address; nil = the process doesn't look for races
	places   simPlaces
	waiting  [16]simAccess // of paused goroutines; a size of 0 = none
	waiters  int
	reported [8]uintptr // the sums of the two places of each race
	reports  int
	// check is simCheckAccess. With a direct call, the allocator's tables would depend on themselves.
	check func(memory unsafe.Pointer, size uintptr, write bool, call uintptr)
}

const (
	simWordBits    = 20
	simNotedBytes  = 64 // of a large access
	simShownFrames = 8  // of each stack in a report
)

// simWord is what is known about eight bytes of memory.
type simWord struct {
	tag       uint32 // the rest of the address, and the cycle of the garbage collector, which may have given the memory to another object
	goroutine uint32 // that had the last access
	locks     uint32 // held at all accesses since the first handover
	handovers uint8  // from one goroutine to another
	written   bool   // since the first handover
}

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
		simRaces.words, maps.SimAccess = nil, nil
	case simRaces.words == nil:
		simRaces.words = (*[1 << simWordBits]simWord)(sysAllocOS(unsafe.Sizeof(*simRaces.words), "races"))
		madvise(unsafe.Pointer(simRaces.words), unsafe.Sizeof(*simRaces.words), _MADV_HUGEPAGE)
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
	if simRaces.words != nil {
		simRaces.check(noescape(memory), size, write, call)
	}
}

func simCheckAccess(memory unsafe.Pointer, size uintptr, write bool, call uintptr) {
	gp, address, races := getg(), uintptr(memory), &simRaces
	counter := firstmoduledata.covctrs <= address && address < firstmoduledata.ecovctrs // the compiler only knows those of a package's own code
	if counter || address < minLegalPointer || SimOnStack(address) || gp != gp.m.curg || gp.m.locks != 0 {
		return
	}
	for i := 0; races.waiters > 0 && i < len(races.waiting); i++ {
		if other := &races.waiting[i]; address < other.address+other.size && other.address < address+size && (write || other.write) {
			simReportRace(simAccessOf(address, size, write, call), other)
			return
		}
	}
	unguarded := false
	for word := address &^ 7; word < address+min(size, simNotedBytes); word += 8 {
		unguarded = simUnguarded(gp, word, write) || unguarded
	}
	if !unguarded || races.waiters == len(races.waiting) {
		return
	}
	nanos := races.places.pause(simMix(SimStart.SlowSeed+uint64(call)), SimStart.RaceOneIn, SimStart.RaceMean, call)
	if nanos == 0 {
		return
	}
	own := &races.waiting[0]
	for i := 1; own.size != 0; i++ {
		own = &races.waiting[i]
	}
	*own = simAccessOf(address, size, write, call)
	races.waiters++
	timeSleep(nanos)
	*own = simAccess{}
	races.waiters--
	KeepAlive(memory) // or another object could get the address
}

// simUnguarded notes an access, and reports whether goroutines seem to share and change the memory without a common lock.
func simUnguarded(gp *g, address uintptr, write bool) bool {
	w := &simRaces.words[address>>3&(1<<simWordBits-1)]
	tag, goroutine := uint32(address>>(3+simWordBits))^work.cycles.Load()<<20, uint32(gp.goid)
	switch {
	case w.tag != tag:
		*w = simWord{tag: tag, goroutine: goroutine, locks: ^uint32(0)}
		return false
	case w.goroutine != goroutine:
		w.goroutine, w.handovers = goroutine, min(w.handovers, 254)+1
	case w.handovers == 0:
		return false
	}
	held := uint32(gp.racectx)
	if write {
		held, w.written = uint32(gp.racectx>>32), true
	}
	w.locks &= held
	return w.written && w.locks == 0 && uint64(w.handovers) >= SimStart.RaceHandovers
}

// SimHold notes that the goroutine takes a lock. Each lock has one of 32 bits in a field that only Go's own race detector uses otherwise. The
// upper half of that field has the locks that allow writes.
func SimHold(lock uintptr, exclusive bool) {
	bit := simLockBit(lock)
	if exclusive {
		bit |= bit << 32
	}
	getg().racectx |= bit
}

// SimRelease notes that the goroutine releases a lock.
func SimRelease(lock uintptr) {
	bit := simLockBit(lock)
	getg().racectx &^= bit | bit<<32
}

func simLockBit(lock uintptr) uintptr { return 1 << (lock * 0x9e3779b97f4a7c15 >> 59) }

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
