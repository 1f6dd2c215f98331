package runtime

// Computing takes almost no simulated time, so two steps without a wait between them would never be overtaken. Therefore the seed makes
// some places of the program slow: a goroutine that takes a lock or uses a channel there stops for a while, as if it had lost its processor.

import (
	"internal/goarch"
	"internal/wire"
	"unsafe"
)

// After a stop, a place is fast for a while: simRest times as long as the stop, for each place that has stopped lately. So all places
// together take at most a part of the time, however many there are, and a place that is rarely passed always has its turn.
const simRest = 4

var simSlow struct {
	places [1 << 12]simPlace      // by hash
	asked  [wire.MostPlaces]int64 // until when each of SimStart.Places is fast
	second int64
	// How many places have stopped in this second, and in the one before.
	stopped, before int64
}

type simPlace struct {
	fastUntil int64
	second    int64 // of its last stop
}

// SimPlace may stop the goroutine. The place is the call of its caller, together with the call that led there.
//
//go:noinline
func SimPlace() {
	if SimStart.SlowOneIn == 0 && SimStart.Places[0].Mean == 0 {
		return
	}
	frame := *(*unsafe.Pointer)(unsafe.Pointer(getfp()))
	call := *(*uintptr)(add(frame, goarch.PtrSize))
	outer := uintptr(0)
	if frame = *(*unsafe.Pointer)(frame); frame != nil {
		outer = *(*uintptr)(add(frame, goarch.PtrSize))
	}
	if simPauseAsked(call, outer) || SimStart.SlowOneIn == 0 {
		return
	}
	place := simMix(SimStart.SlowSeed + uint64(call)<<32 + uint64(outer))
	if place&(1<<32-1)*SimStart.SlowOneIn >= 1<<32 {
		return
	}
	p := &simSlow.places[place>>52]
	switch {
	case faketime < p.fastUntil || getg().m.locks != 0:
	case !wire.Own(funcname(findfunc(call))):
		p.fastUntil = faketime + 100*SimStart.SlowMean // looking up the name is slow
	case SimRandom()%2 == 0:
		p.stop()
	}
}

func (p *simPlace) stop() {
	slow := &simSlow
	if second := faketime / 1e9; second != slow.second {
		slow.second, slow.before, slow.stopped = second, slow.stopped, 0
	}
	if p.second != slow.second {
		p.second = slow.second
		slow.stopped++
	}
	rest := simRest * max(slow.stopped, slow.before, 2)
	p.fastUntil = faketime + rest*SimStart.SlowMean // for other goroutines
	nanos := SimAbout(SimStart.SlowMean)
	simPause(nanos)
	p.fastUntil = faketime + rest*nanos
}

// simPauseAsked reports whether a place is one that the scenario asks for. Such a place pauses whenever it isn't resting, and rests for as
// long as the pause before. Other goroutines pass it during a pause, so that they can overtake.
func simPauseAsked(call, outer uintptr) bool {
	for i := range SimStart.Places {
		switch p := &SimStart.Places[i]; {
		case p.Mean == 0:
			return false
		case !p.Call.Has(call) || !p.Caller.Has(outer):
		case faketime < simSlow.asked[i] || getg().m.locks != 0:
			return true
		default:
			nanos := p.Mean/2 + int64(SimRandom()%uint64(p.Mean))
			simSlow.asked[i] = faketime + 2*nanos
			simPause(nanos)
			return true
		}
	}
	return false
}

func simPause(nanos int64) {
	SimNote(wire.Paused, nanos, 0, "", "")
	timeSleep(nanos)
}
