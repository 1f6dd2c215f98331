// Package capacity finds out how many clusters a machine can run side by side in real time.
//
// What a cluster costs isn't known in advance, and changes from one scenario to the next. So the limit follows what the machine shows,
// as TCP's window does: it grows step by step while there is room, and shrinks by a share when there isn't.
package capacity

import (
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/budget"
)

// reading is the state of the machine at one moment.
type reading struct {
	load  float64       // the share of the CPUs that this process and its children have lately used
	delay time.Duration // the longest that this process has lately waited for a CPU, or for the disk
	// slowdown is how many times as long as at best a piece of work lately takes. Unlike load, that also shows other programs.
	slowdown float64
	memory   float64 // the share of the memory that is left, of what was free at first
}

// Below the first of each pair the limit grows, and above the second it shrinks.
const (
	roomyLoad, tightLoad         = .72, .9
	roomySlowdown, tightSlowdown = 2.5, 4
	roomyDelay, tightDelay       = 40 * time.Millisecond, 150 * time.Millisecond
)

// For memory, it is the other way round.
const roomyMemory, tightMemory = .4, .2

func (r reading) roomy() bool {
	spareCPU := r.load < roomyLoad && r.slowdown < roomySlowdown
	return spareCPU && r.delay < roomyDelay && r.memory > roomyMemory
}

func (r reading) tight() bool {
	shortOfCPU := r.load > tightLoad || r.slowdown > tightSlowdown
	return shortOfCPU || r.delay > tightDelay || r.memory < tightMemory
}

const (
	// mostPerCPU limits clusters that only wait, because they still take processes, ports, and files.
	mostPerCPU = 32
	// mostPerCPUUnmeasured takes its place on systems that don't say how much CPU time processes use.
	mostPerCPUUnmeasured = 4
	// kept is the share of the running clusters to which the limit shrinks.
	kept = .85
	// settling is for how many readings the limit then stays, because running clusters have to end first.
	settling = 4
	// startGap is the time between two starts on one CPU. A start is the busiest part of most runs.
	startGap = 300 * time.Millisecond
)

// Limit is the number of clusters that may run at the same time. Its methods may be called by several goroutines.
type Limit struct {
	cpus, most int

	mu        sync.Mutex
	allowed   int
	running   int // at the last question
	last      reading
	waiting   int // readings until the limit may change again
	lastStart time.Time
}

func newLimit(cpus, most int) *Limit {
	return &Limit{cpus: cpus, most: most, allowed: min(cpus, most)}
}

// Most is the highest value that the limit can reach.
func (l *Limit) Most() int { return l.most }

// Admits reports whether another cluster may start now, beside some that are running. The first one always may.
func (l *Limit) Admits(running int) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.running = running
	tooSoon := time.Since(l.lastStart) < startGap/time.Duration(l.cpus)
	full := running >= l.allowed || l.last.tight() || !budget.Process.HasRoom()
	if running > 0 && (full || tooSoon) {
		return false
	}
	l.lastStart = time.Now()
	return true
}

// follow adapts the limit to a new reading.
func (l *Limit) follow(r reading) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.last = r
	switch {
	case l.waiting > 0:
		l.waiting--
	case r.tight():
		l.allowed = max(1, min(l.allowed, int(kept*float64(l.running))))
		l.waiting = settling
	case r.roomy() && l.running >= l.allowed: // a limit that isn't reached says nothing about a higher one
		l.allowed = min(l.most, l.allowed+max(1, l.cpus/2))
	}
}
