package runtime

// Computing takes almost no simulated time, so two steps without a wait between them would never be overtaken. Therefore the seed makes
// some places of the program slow: a goroutine that takes a lock or uses a channel there stops for a while, as if it had lost its processor.

import (
	"internal/goarch"
	"internal/stringslite"
	"unsafe"
)

// After a stop, a place is fast for a while: simRest times as long as the stop, for each place that has stopped lately. So all places
// together take at most a part of the time, however many there are, and a place that is rarely passed always has its turn.
const simRest = 4

var simSlow struct {
	places [1 << 12]simPlace // by hash
	second int64
	// How many places have stopped in this second, and in the one before.
	stopped, before int64
}

type simPlace struct {
	fastUntil int64
	second    int64 // of its last stop
}

// simLibraries are the widespread libraries, whose places are never slow. Neither are those of the standard library.
var simLibraries = [...]string{"google.golang.org/", "golang.org/x/", "go.uber.org/", "go.opentelemetry.io/", "github.com/prometheus/"}

// simStandard are the first parts of the standard library's import paths. A module's path needn't have a dot, so that can't tell them apart.
var simStandard = [...]string{
	"archive", "bufio", "bytes", "cmp", "compress", "container", "context", "crypto", "database", "debug", "embed", "encoding", "errors",
	"expvar", "flag", "fmt", "go", "hash", "html", "image", "index", "internal", "io", "iter", "log", "maps", "math", "mime", "net", "os",
	"path", "plugin", "reflect", "regexp", "runtime", "slices", "sort", "strconv", "strings", "structs", "sync", "syscall", "testing", "text",
	"time", "unicode", "unique", "unsafe", "uuid", "vendor", "weak",
}

// SimPlace may stop the goroutine. The place is the call of its caller, together with the call that led there.
//
//go:noinline
func SimPlace() {
	if SimStart.SlowOneIn == 0 {
		return
	}
	frame := *(*unsafe.Pointer)(unsafe.Pointer(getfp()))
	call := *(*uintptr)(add(frame, goarch.PtrSize))
	outer := uintptr(0)
	if frame = *(*unsafe.Pointer)(frame); frame != nil {
		outer = *(*uintptr)(add(frame, goarch.PtrSize))
	}
	place := simMix(SimStart.SlowSeed + uint64(call)<<32 + uint64(outer))
	if place&(1<<32-1)*SimStart.SlowOneIn >= 1<<32 {
		return
	}
	p := &simSlow.places[place>>52]
	switch {
	case faketime < p.fastUntil || getg().m.locks != 0:
	case !simOwn(funcname(findfunc(call))):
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
	nanos := SimSleepAbout(SimStart.SlowMean)
	p.fastUntil = faketime + rest*nanos
}

// simOwn reports whether a function belongs to the server, by its full name.
func simOwn(function string) bool {
	for _, library := range simLibraries {
		if stringslite.HasPrefix(function, library) {
			return false
		}
	}
	first, _, nested := stringslite.Cut(function, "/")
	if !nested {
		first, _, _ = stringslite.Cut(function, ".")
	}
	for _, standard := range simStandard {
		if first == standard {
			return false
		}
	}
	return true
}
