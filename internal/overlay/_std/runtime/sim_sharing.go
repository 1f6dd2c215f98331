package runtime

// The search for data races only pauses at memory that goroutines share without a common lock (Savage et al., "Eraser"). That is a guess,
// which may be wrong in both ways, because it only decides where to look.

import "unsafe"

const (
	simWordBits = 19
	// simFewHandovers is how often a request and its answer change hands. Those usually go through channels, and need no lock.
	simFewHandovers = 2
)

// simSharing is what a process has learned about its memory, and about the code that accesses it.
type simSharing struct {
	words [1 << simWordBits]simWord // by address
	calls simCalls
}

// simWord is what is known about eight bytes of memory.
type simWord struct {
	tag         uint16 // the rest of the address
	cycle       uint8  // of the garbage collector, which may since have given the memory to another object
	handovers   uint8  // from one goroutine to another
	goroutine   uint16 // that had the last access
	inUse       bool   // its initialization is over: there was an access by another goroutine, or with other locks
	unguarded   bool   // two accesses have conflicted
	read, write simUse // the last ones; during the initialization, only read.locks is set
}

// simUse is an access to a word.
type simUse struct {
	call      uint32 // 0 = there was none
	locks     uint32 // that were held
	goroutine uint16
	exclusive bool // not all of them were read locks
}

func simNewSharing() *simSharing {
	s := (*simSharing)(sysAllocOS(unsafe.Sizeof(simSharing{}), "races"))
	madvise(unsafe.Pointer(&s.words), unsafe.Sizeof(s.words), _MADV_HUGEPAGE)
	return s
}

// note records an access to a word, and returns the word, or nil if it isn't in use yet.
func (s *simSharing) note(gp *g, address uintptr, write bool, call uintptr) *simWord {
	w := &s.words[address>>3&(1<<simWordBits-1)]
	tag, cycle := uint16(address>>(3+simWordBits)), uint8(work.cycles.Load())+1
	use := simUse{uint32(call), uint32(gp.racectx), uint16(gp.goid), gp.racectx>>32 != 0}
	switch {
	case w.cycle == cycle && w.tag != tag && w.handovers > simFewHandovers: // a new object is less likely to matter
		return nil
	case w.cycle != cycle || w.tag != tag:
		*w = simWord{tag: tag, cycle: cycle, goroutine: use.goroutine, read: simUse{locks: use.locks}}
		return nil
	case w.goroutine != use.goroutine:
		w.goroutine, w.handovers = use.goroutine, min(w.handovers, 254)+1
	case !w.inUse && w.read.locks == use.locks:
		return nil
	}
	w.inUse = true
	if write {
		s.compare(w, use, w.read)
		s.compare(w, use, w.write)
		w.write = use
		return w
	}
	s.compare(w, use, w.write)
	if w.read.call == 0 || use.mayReplace(w.read) {
		w.read = use
	}
	return w
}

// mayReplace reports whether a read is at least as likely to be in a race as an earlier one. A writer often reads first, and a goroutine that
// reads without a lock in one function may take it in the next. Neither must hide the earlier read.
func (u simUse) mayReplace(earlier simUse) bool {
	if u.goroutine == earlier.goroutine {
		return u.locks == earlier.locks || u.locks&earlier.locks != earlier.locks
	}
	return !u.exclusive
}

// compare notes a conflict between two accesses, of which one is a write, if they come from different goroutines without a common lock.
func (s *simSharing) compare(w *simWord, this, earlier simUse) {
	if earlier.call == 0 || earlier.goroutine == this.goroutine || earlier.locks&this.locks != 0 && (earlier.exclusive || this.exclusive) {
		return
	}
	w.unguarded = true
	suspicion := uint8(simVerySuspect)
	if earlier.locks|this.locks == 0 {
		suspicion = 0
	} else if w.handovers <= simFewHandovers {
		suspicion = simSlightlySuspect
	}
	s.calls.at(uintptr(this.call)).noteConflict(suspicion)
	s.calls.at(uintptr(earlier.call)).noteConflict(suspicion)
}
