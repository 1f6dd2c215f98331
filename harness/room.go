package harness

import (
	"errors"
	"fmt"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/room"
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

// smallRun is the memory that a run needs whatever its length.
const smallRun = 128 << 20

var errHistoryTooLarge = errors.New("the load ended early, because the history is too large for the memory")

// memoryLeft returns an error if this process, which keeps the history until it is judged, uses so much memory that judging it would take
// more than is left. That takes about as much again.
func memoryLeft() error {
	if m, known := room.MemoryNow(); known {
		return judgeable(m)
	}
	return nil
}

func judgeable(m room.Memory) error {
	if m.Used < smallRun || m.Used < m.Free {
		return nil
	}
	whose := "the machine"
	if m.Limited {
		whose = "the container or control group"
	}
	return fmt.Errorf("%w: it takes %s, and %s has only %s left to check it; use a lower rate, or several shorter runs (--repeat)",
		errHistoryTooLarge, roughly(m.Used), whose, roughly(m.Free))
}

const (
	// diskReserve is for what follows the load: the members' logs in the history, the reports, and etcd's next log file of 64 MB.
	diskReserve = 96 << 20
	// bytesPerOp is the least that an operation takes in a stored history. Most take two or three times as much, and the members' files
	// come on top, so a run that is refused by this figure could never have finished.
	bytesPerOp = 30
)

// diskFor returns an error if the planned operations can't fit on a disk with so many free bytes. A closed loop has no planned number.
func diskFor(plan Plan, dir string, free int64) error {
	ops := plan.Meta.Rate * (plan.Warmup + plan.Duration).Seconds()
	if total := plan.Loads[0].Total * len(plan.Loads); total > 0 {
		ops = min(ops, float64(total))
	}
	needed := ops * bytesPerOp
	if !plan.Meta.Open || needed < diskReserve || needed+diskReserve <= float64(free) {
		return nil
	}
	return &cluster.EnvironmentError{
		Doing: "store the run in " + dir,
		Err:   fmt.Errorf("its history needs at least %s, and %s are free", roughly(int64(min(needed+diskReserve, 1<<62))), roughly(free)),
		Hint:  "use a shorter --duration, a lower --rate, or another --store",
	}
}

var errDiskNearlyFull = errors.New("the load ended early, because the disk is nearly full")

// diskLeft returns a function that fails when the free space falls below the reserve. It allows for what may be written before its next
// call. A run that begins with little space may use half of it.
func diskLeft(free func() (int64, bool)) func() error {
	last, _ := free()
	reserve := min(diskReserve, last/2)
	return func() error {
		now, known := free()
		expected := max(0, last-now) * 2
		if last = now; !known || now >= reserve+min(expected, diskReserve) {
			return nil
		}
		return fmt.Errorf("%w: %s are left; free some space, or choose another folder with --store", errDiskNearlyFull, roughly(now))
	}
}

// roughly writes a number of bytes for a message.
func roughly(bytes int64) string {
	if bytes < 1<<30 {
		return fmt.Sprintf("%d MiB", bytes>>20)
	}
	return fmt.Sprintf("%.1f GiB", float64(bytes)/(1<<30))
}
