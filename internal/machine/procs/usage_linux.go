//go:build !whitewater_portable

package procs

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"sync"
	"time"

	promfs "github.com/prometheus/procfs"

	"github.com/whitewater-kv/whitewater/internal/machine/procfs"
)

// clockTick is the unit of times in /proc (USER_HZ).
const clockTick = 10 * time.Millisecond

// ReadUsage returns the usage until now, or false if the system doesn't provide it. A process with the mark of a tree counts as a
// descendant of its root even if it has detached, as it does for faults.
func ReadUsage() (Usage, bool) {
	u := ReadProcessors()
	u.processes = map[int]process{}
	for _, pid := range procfs.PIDs() {
		u.read(pid)
	}
	for pid, root := range markedProcesses() {
		u.Adopt(pid, root)
	}
	return u, u.All > 0 && len(u.processes) > 0
}

// ReadOwnUsage is the part of ReadUsage that is about this process and its descendants. For other processes, it only reads the mark,
// which is much cheaper than reading their files.
func ReadOwnUsage() (Usage, bool) {
	if !listsChildren() {
		return ReadUsage()
	}
	u := Usage{processes: map[int]process{}}
	marked := markedProcesses()
	pending := append(slices.Collect(maps.Keys(marked)), os.Getpid())
	for i := 0; i < len(pending); i++ {
		if _, isKnown := u.processes[pending[i]]; !isKnown {
			u.read(pending[i])
			pending = append(pending, procfs.Children(pending[i])...)
		}
	}
	for pid, root := range marked {
		u.Adopt(pid, root)
	}
	return u, len(u.processes) > 0
}

// listsChildren reports whether the kernel was built with CONFIG_PROC_CHILDREN.
var listsChildren = sync.OnceValue(func() bool {
	_, err := os.Stat(fmt.Sprintf("/proc/self/task/%d/children", os.Getpid()))
	return err == nil
})

// read adds a process, unless it has ended.
func (u Usage) read(pid int) {
	if fields, err := stat(fmt.Sprintf("/proc/%d/stat", pid)); err == nil {
		parent, _ := strconv.Atoi(fields[1])
		u.processes[pid] = process{parent: parent, cpu: ticks(fields[11:15])}
	}
}

// markedProcesses returns the processes of our trees, each with the root of its tree.
func markedProcesses() map[int]int {
	roots := orphanWatchdog.rootsByMark()
	if len(roots) == 0 {
		return nil
	}
	marked := map[int]int{}
	for _, pid := range procfs.PIDs() {
		if root, isOurs := roots[markOf(pid)]; isOurs {
			marked[pid] = root
		}
	}
	return marked
}

// ReadProcessors is the part of ReadUsage that isn't about processes. It returns zeros if the system doesn't provide that.
func ReadProcessors() Usage { return processors(promfs.DefaultMountPoint, Processors()) }

// processors adds up the times of some processors. proc is where /proc is mounted.
func processors(proc string, allowed []int) (u Usage) {
	files, err := promfs.NewFS(proc)
	if err != nil {
		return u
	}
	machine, _ := files.Stat() // without it, no processor counts
	for _, number := range allowed {
		if cpu, online := machine.CPU[int64(number)]; online {
			busy, idle, stolen := cpu.User+cpu.Nice+cpu.System, cpu.Idle+cpu.Iowait, cpu.Steal
			u.Cores++
			u.Busy += fromSeconds(busy)
			u.Idle += fromSeconds(idle)
			u.Stolen += fromSeconds(stolen)
			u.All += fromSeconds(busy + idle + stolen + cpu.IRQ + cpu.SoftIRQ)
		}
	}
	return u
}

// fromSeconds restores the whole ticks that the library has converted to seconds.
func fromSeconds(seconds float64) time.Duration {
	return time.Duration(seconds * float64(time.Second)).Round(clockTick)
}

// ticks adds up times of /proc.
func ticks(fields []string) (sum time.Duration) {
	for _, field := range fields {
		n, _ := strconv.ParseInt(field, 10, 64) // the kernel writes numbers
		sum += time.Duration(n) * clockTick
	}
	return sum
}
