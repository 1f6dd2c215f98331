package monitor

import (
	"errors"
	"fmt"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/store"
)

// watchRoom is the observer that stops the load when left returns an error, so that what ran can still be stored and judged.
func watchRoom(left func() error) observer {
	return func(b batch) error {
		if b.meta.LoadEnd > 0 {
			return nil
		}
		return left()
	}
}

// watchShortage is the observer that stops the load once this process has run out of descriptors, ports, or processes.
func watchShortage(run *live.Run) observer {
	return func(b batch) error {
		if b.meta.Shortage == "" && run.RecordShortage(run.Rec) {
			return &abort{because: "a shortage: " + run.Lease.Shortage()}
		}
		return nil
	}
}

// memoryReserve is what must stay free, so that the system kills neither this process nor a member.
const memoryReserve = 128 << 20

var (
	errMemoryNearlyFull = errors.New("the load ended early, because the memory is nearly full")
	errHistoryTooLarge  = errors.New("the load ended early, because the history is too large for the memory")
)

// memoryLeft returns a function that fails when the free memory falls below the reserve. If this process keeps the history, it also fails
// when judging that would take more than is left, which is about as much again.
func memoryLeft(now func() (room.Memory, bool), kept bool) func() error {
	first, _ := now()
	low := runningOut(first.Free, memoryReserve)
	return func() error {
		m, known := now()
		whose := "the machine"
		if m.Limited {
			whose = "the container or control group"
		}
		switch {
		case known && kept && m.Used > 2*room.SteadyBytes && m.Used >= m.Free:
			return fmt.Errorf("%w: it uses %s, and %s has only %s left to check it; use a lower rate, or several shorter runs (--repeat)",
				errHistoryTooLarge, roughly(m.Used), whose, roughly(m.Free))
		case known && low(m.Free, 0):
			return fmt.Errorf("%w: %s has %s left, and Whitewater itself uses %s", errMemoryNearlyFull, whose, roughly(m.Free), roughly(m.Used))
		}
		return nil
	}
}

// runningOut returns a function that reports whether free bytes are fewer than a reserve, with some more. It allows for what may be used
// before its next call. A run that begins with little may use half of it.
func runningOut(first, reserve int64) func(free, more int64) bool {
	last := first
	return func(free, more int64) bool {
		expected := max(0, last-free) * 2
		last = free
		return free < min(reserve+more, first/2)+min(expected, reserve)
	}
}

const (
	// diskReserve is for what follows even a short load: the reports, and etcd's next log file of 64 MB.
	diskReserve = 96 << 20
	// bytesPerOp is the least that an operation takes in a stored history. Most take two or three times as much, and the members' files
	// come on top, so a run that is refused by this figure could never have finished.
	bytesPerOp = 30
)

// DiskFor returns an error if the planned operations can't fit on a disk with so many free bytes. A closed loop has no planned number.
func DiskFor(plan plans.Plan, dir string, free int64) error {
	if !plan.Meta.Open {
		return nil
	}
	ops := plan.Meta.Rate * (plan.Warmup + plan.Duration).Seconds()
	total := 0
	for _, l := range plan.Loads {
		total += l.Total
	}
	if total > 0 {
		ops = min(ops, float64(total))
	}
	needed := ops * bytesPerOp
	if needed < diskReserve || needed+diskReserve <= float64(free) {
		return nil
	}
	return &cluster.EnvironmentError{
		Doing: "store the run in " + dir,
		Err:   fmt.Errorf("its history needs at least %s, and %s are free", roughly(int64(min(needed+diskReserve, 1<<62))), roughly(free)),
		Hint:  "use a shorter --duration, a lower --rate, or another --store",
	}
}

var errDiskNearlyFull = errors.New("the load ended early, because the disk is nearly full")

// diskLeft returns a function that fails when the free space falls below the reserve. That grows with the history, because the replays and
// the members' logs, which come after the load, can double its size.
func diskLeft(free func() (int64, bool), recorded func() int64) func() error {
	first, _ := free()
	low := runningOut(first, diskReserve)
	return func() error {
		now, known := free()
		if !known || !low(now, recorded()) {
			return nil
		}
		return fmt.Errorf("%w: %s are left; free some space, or choose another directory with --store", errDiskNearlyFull, roughly(now))
	}
}

// roughly writes a number of bytes for a message.
func roughly(bytes int64) string {
	if bytes < 1<<30 {
		return fmt.Sprintf("%d MiB", bytes>>20)
	}
	return fmt.Sprintf("%.1f GiB", float64(bytes)/(1<<30))
}

// RoomLeft returns a function that fails when the memory or the disk of a run is nearly full. A simulation needs that from outside,
// because it only gets fixed answers about its machine.
func RoomLeft(run *store.Run) func() error {
	memory := memoryLeft(room.MemoryNow, false)
	disk := diskLeft(func() (int64, bool) { return room.Disk(run.Path()) }, func() int64 { return 0 })
	return func() error {
		if memory() != nil {
			return fmt.Errorf("%w: a simulation keeps its whole history; use a lower --rate, or several shorter runs (--repeat)", errMemoryNearlyFull)
		}
		return disk()
	}
}
