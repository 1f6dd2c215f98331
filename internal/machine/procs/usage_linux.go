//go:build !whitewater_portable

package procs

import (
	"fmt"
	"strconv"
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
		if fields, err := stat(fmt.Sprintf("/proc/%d/stat", pid)); err == nil { // otherwise it has ended
			parent, _ := strconv.Atoi(fields[1])
			u.processes[pid] = process{parent: parent, cpu: ticks(fields[11:15])}
		}
	}
	roots := orphanWatchdog.rootsByMark()
	for pid := range u.processes {
		if root, marked := roots[markOf(pid)]; marked {
			u.Adopt(pid, root)
		}
	}
	return u, u.All > 0 && len(u.processes) > 0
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
