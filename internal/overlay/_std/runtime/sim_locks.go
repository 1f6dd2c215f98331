package runtime

// During the search for data races, each goroutine knows which locks it holds. They are in racectx, which only Go's own race detector uses
// otherwise. Each lock sets one of its lower 32 bits, and a lock that allows writes also sets one of the upper ones.

// simLocks lists the locks that goroutines hold or wait for, oldest first. The bits alone wouldn't do, because two locks can have the same
// bit, and one goroutine can release the lock of another.
var simLocks struct {
	held  [256]simHeld
	count int
}

type simHeld struct {
	lock, bits uintptr
	by         guintptr
}

// SimHold notes that the goroutine takes a lock.
func SimHold(lock uintptr, exclusive bool) {
	if simRaces.sharing == nil || SimOnStack(lock) { // a stack can move
		return
	}
	if simLocks.count == len(simLocks.held) { // the oldest one may never be released
		simForgetLock(0)
	}
	gp, bits := getg(), uintptr(1)<<(lock*0x9e3779b97f4a7c15>>59)
	if exclusive {
		bits |= bits << 32
	}
	simLocks.held[simLocks.count] = simHeld{lock, bits, gp.guintptr()}
	simLocks.count++
	gp.racectx |= bits
}

// SimRelease notes that the goroutine releases a lock. If it hasn't taken that lock itself, the one that has held it longest loses it.
func SimRelease(lock uintptr) {
	found := -1
	for i := simLocks.count - 1; i >= 0; i-- {
		if h := &simLocks.held[i]; h.lock == lock {
			if found = i; h.by.ptr() == getg() {
				break
			}
		}
	}
	if found >= 0 {
		simForgetLock(found)
	}
}

// simForgetLock removes an entry of the list, and updates the bits of its goroutine.
func simForgetLock(i int) {
	gp := simLocks.held[i].by.ptr()
	copy(simLocks.held[i:], simLocks.held[i+1:simLocks.count])
	simLocks.count--
	gp.racectx = 0
	for _, h := range simLocks.held[:simLocks.count] {
		if h.by.ptr() == gp {
			gp.racectx |= h.bits
		}
	}
}
