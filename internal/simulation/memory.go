package simulation

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/simulation/simulated"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// A process that grows without end must not take the machine with it. Simulated processes rarely collect their garbage, so these limits are
// several times what a store needs.
const (
	// ownBytes is what each process may have. Together, they may have sharedBytes more, and what the load explains.
	ownBytes    = 128 << 20
	sharedBytes = 640 << 20
	// Each member may have bytesPerOperation for each operation so far, and so many copies of its value.
	bytesPerOperation, copiesOfValue = 8 << 10, 8
)

// memoryPerOperation returns how much memory an operation of a scenario explains.
func memoryPerOperation(s *scenarios.Scenario) int64 {
	return int64(s.Target.Nodes) * (bytesPerOperation + copiesOfValue*int64(s.Load.Keys.ValSize))
}

// releaseMemory returns what the checks of a large run have left behind. This process hardly allocates during the next simulation, so it
// would keep all of that beside the memory of the simulation's processes.
func releaseMemory() {
	var m runtime.MemStats
	if runtime.ReadMemStats(&m); m.HeapSys-m.HeapReleased > ownBytes {
		debug.FreeOSMemory()
	}
}

// heap is the memory of one process, without that of files.
type heap struct {
	name  string
	bytes int64
}

// heapsBelow returns those of the processes that the harness has started. Each runs in a directory with its name.
func heapsBelow(harness int) (all []heap) {
	usage, _ := procs.ReadOwnUsage() // without it, there is no limit
	for _, pid := range usage.Descendants(harness) {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid)) // it may have ended
		dir, _ := os.Readlink(fmt.Sprintf("/proc/%d/cwd", pid))
		_, rest, _ := strings.Cut(string(status), "RssAnon:")
		var kibibytes int64
		if _, err := fmt.Sscan(rest, &kibibytes); err == nil {
			all = append(all, heap{filepath.Base(dir), kibibytes << 10})
		}
	}
	return all
}

// runaway returns the problem if processes have more memory than their limits and the bytes that the load explains, and otherwise nil.
func runaway(heaps []heap, explained int64) *simulated.Problem {
	var largest heap
	var excess int64
	for _, h := range heaps {
		if excess += max(0, h.bytes-ownBytes); h.bytes > largest.bytes {
			largest = h
		}
	}
	if excess <= sharedBytes+explained {
		return nil
	}
	return &simulated.Problem{
		Process: largest.name, What: fmt.Sprintf("its memory has grown to %d MiB, which is far more than the load explains", largest.bytes>>20),
		Hint: "that is probably a bug in the store; its log ends with a goroutine dump",
	}
}
