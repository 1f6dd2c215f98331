package procs

import "time"

// Activity is what the kernel has counted for some processes up to a moment. Only Linux provides it.
type Activity struct {
	threads map[int]thread // by thread ID
	bytes   map[int]int64  // that each process has read from and written to storage
	// machineBytes is the same for the whole machine.
	machineBytes int64
}

type thread struct {
	process int
	waited  time.Duration // in a run queue
	wakeups int64
}

// Waits is how long threads were runnable without getting a CPU.
type Waits struct {
	ByProcess map[int]time.Duration
	Wakeups   int64
}

// Waits returns the waits since an earlier moment. It misses those of threads that have ended since then.
func (a Activity) Waits(since Activity) Waits {
	waits := Waits{ByProcess: map[int]time.Duration{}}
	for id, now := range a.threads {
		before := since.threads[id]
		waits.ByProcess[now.process] += max(0, now.waited-before.waited)
		waits.Wakeups += max(0, now.wakeups-before.wakeups)
	}
	return waits
}

// Storage returns how many bytes the processes, and the whole machine, have read from and written to storage since an earlier moment.
func (a Activity) Storage(since Activity) (own, machine int64) {
	for pid, now := range a.bytes {
		own += now - since.bytes[pid]
	}
	for pid, before := range since.bytes {
		if _, alive := a.bytes[pid]; !alive { // its parent has inherited its counters
			own -= before
		}
	}
	return max(0, own), max(0, a.machineBytes-since.machineBytes)
}
