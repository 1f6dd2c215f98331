package harness

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"strconv"
)

// enoughMemory is below what a run needs anyway.
const enoughMemory = 1 << 30

// watchMemory is the observer that stops the load when left returns an error, so that the history can still be judged.
func watchMemory(left func() error) observer {
	return func(b batch) error {
		if b.meta.LoadEnd > 0 {
			return nil
		}
		return left()
	}
}

// memoryLeft returns an error if this process, which keeps the history until it is judged, uses so much memory that judging it would take
// more than the machine has left. That takes about as much again. It returns nil where the system doesn't say.
func memoryLeft() error {
	own, err := os.ReadFile("/proc/self/status")
	if err != nil {
		return nil
	}
	return judgeable(kilobytes(own, "VmRSS:")<<10, freeMemory())
}

// freeMemory is how many bytes the machine has left; 0 where the system doesn't say.
func freeMemory() int64 {
	info, _ := os.ReadFile("/proc/meminfo")
	return kilobytes(info, "MemAvailable:") << 10
}

func judgeable(used, free int64) error {
	if used < enoughMemory || free == 0 || used < free {
		return nil
	}
	return fmt.Errorf("%w: it takes %.1f GiB, and the machine has only %.1f GiB left to check it; use a lower rate, or several shorter runs (--repeat)",
		errHistoryTooLarge, float64(used)/(1<<30), float64(free)/(1<<30))
}

var errHistoryTooLarge = errors.New("the load ended early, because the history is too large for this machine's memory")

// kilobytes finds a value in a file of /proc; 0 if it isn't there.
func kilobytes(file []byte, name string) int64 {
	_, after, _ := bytes.Cut(file, []byte(name))
	fields := bytes.Fields(after[:min(len(after), 40)])
	if len(fields) == 0 {
		return 0
	}
	n, err := strconv.ParseInt(string(fields[0]), 10, 64)
	if err != nil {
		return 0
	}
	return n
}
