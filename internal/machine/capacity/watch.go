package capacity

import (
	"cmp"
	"context"
	"math/rand/v2"
	"os"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

const (
	readEvery = 500 * time.Millisecond
	// napsPerReading is how often the watch wakes up for one reading, to see how late it is.
	napsPerReading = 20
	// newest is the weight of the latest reading in the load, which evens out the bursts of starts and checks.
	newest = .3
)

// Watch returns a limit that follows this machine until stop is called. dir is on the disk that the clusters use. most is an upper
// bound; 0 = none.
func Watch(dir string, most int) (l *Limit, stop func()) {
	m := newMachine()
	perCPU := mostPerCPU
	if !m.measured {
		perCPU = mostPerCPUUnmeasured
	}
	l = newLimit(m.cpus, cmp.Or(most, perCPU*m.cpus))
	watchDisk := func(ctx context.Context) { m.watchDisk(ctx, dir) }
	return l, parallel.Start(context.Background(), watchDisk, func(ctx context.Context) {
		for ctx.Err() == nil {
			l.follow(m.read(ctx))
		}
	})
}

// machine takes the readings.
type machine struct {
	cpus        int
	measured    bool // the system says how much CPU time processes use
	usage       procs.Usage
	usageAt     time.Time
	load        float64
	slowdown    float64
	quickest    time.Duration // that the piece of work has ever taken
	firstMemory int64         // that was free; 0 = not known
	diskDelay   atomic.Int64  // of the last sync
}

func newMachine() *machine {
	m := &machine{cpus: runtime.GOMAXPROCS(0), usageAt: time.Now(), slowdown: 1, quickest: quickestWork()}
	m.usage, m.measured = procs.ReadOwnUsage()
	memory, _ := room.MemoryNow()
	m.firstMemory = memory.Free
	return m
}

// read takes readEvery, and returns the reading for that time.
func (m *machine) read(ctx context.Context) reading {
	r := reading{memory: 1}
	for range napsPerReading {
		r.delay = max(r.delay, nap(ctx, readEvery/napsPerReading))
	}
	r.delay = max(r.delay, time.Duration(m.diskDelay.Load()))
	if usage, known := procs.ReadOwnUsage(); known {
		now := time.Now()
		share := usage.Spent(m.usage, os.Getpid()).Seconds() / now.Sub(m.usageAt).Seconds() / float64(m.cpus)
		m.load += newest * (min(share, 1) - m.load)
		m.usage, m.usageAt = usage, now
	}
	took := work()
	m.quickest = min(m.quickest, took)
	m.slowdown += newest * (took.Seconds()/m.quickest.Seconds() - m.slowdown)
	r.load, r.slowdown = m.load, m.slowdown
	if memory, known := room.MemoryNow(); known && m.firstMemory > 0 {
		r.memory = float64(memory.Free) / float64(m.firstMemory)
	}
	return r
}

// The piece of work has parts that are too short for the system to interrupt them. All together, they take about 10 ms, which is several of
// its time slices.
const workParts, partSteps = 50, 50_000

// work does the piece of work, and returns how long that took.
func work() (took time.Duration) {
	for range workParts {
		took += workPart()
	}
	return took
}

// quickestWork returns how long the piece of work would take on an idle machine, even if this one isn't.
func quickestWork() time.Duration {
	quickest := workPart()
	for range workParts {
		quickest = min(quickest, workPart())
	}
	return quickest * workParts
}

func workPart() time.Duration {
	began := time.Now()
	dice := rand.NewPCG(1, 1)
	for range partSteps {
		dice.Uint64()
	}
	runtime.KeepAlive(dice)
	return max(1, time.Since(began))
}

// watchDisk syncs a small file again and again, and notes how much longer that takes than at its best. If the file can't be written, the
// runs will report why.
func (m *machine) watchDisk(ctx context.Context, dir string) {
	if os.MkdirAll(dir, 0o755) != nil {
		return
	}
	probe, err := room.OpenSyncProbe(dir)
	if err != nil {
		return
	}
	defer probe.Close()
	var best time.Duration
	for ctx.Err() == nil {
		took, err := probe.Sync()
		if err != nil {
			return
		}
		if best == 0 || took < best {
			best = took
		}
		m.diskDelay.Store(int64(took - best))
		_ = sleep.For(ctx, readEvery)
	}
}

// nap waits for some time, and returns how late it woke up.
func nap(ctx context.Context, length time.Duration) (late time.Duration) {
	due := time.Now().Add(length)
	_ = sleep.For(ctx, length)
	return max(0, time.Since(due))
}
