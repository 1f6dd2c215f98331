//go:build !whitewater_portable

package procs

import (
	"os"
	"strconv"
	"strings"
	"time"
)

// clockTick is the unit of times in /proc (USER_HZ).
const clockTick = 10 * time.Millisecond

// ReadUsage returns the usage until now, or false if the system doesn't provide it. A process with the mark of a tree counts as a
// descendant of its root even if it has detached, as it does for faults.
func ReadUsage() (Usage, bool) {
	machine, err := os.ReadFile("/proc/stat")
	if err != nil {
		return Usage{}, false
	}
	status, _ := os.ReadFile("/proc/self/status") // without it, no processor counts
	_, rest, _ := strings.Cut(string(status), "\nCpus_allowed_list:")
	allowed, _, _ := strings.Cut(rest, "\n")
	u := processors(string(machine), strings.TrimSpace(allowed))
	entries, err := os.ReadDir("/proc")
	u.processes = map[int]process{}
	for _, entry := range entries {
		pid, err := strconv.Atoi(entry.Name())
		if err != nil {
			continue
		}
		if fields, err := stat("/proc/" + entry.Name() + "/stat"); err == nil { // otherwise it has ended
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
	return u, err == nil && u.All > 0
}

// processors adds up the lines of /proc/stat for the processors in a list such as "0-3,8".
func processors(machine, allowed string) (u Usage) {
	for line := range strings.Lines(machine) {
		fields := strings.Fields(line) // cpu3 user nice system idle iowait irq softirq steal …
		if len(fields) < 9 || !strings.HasPrefix(fields[0], "cpu") {
			continue
		}
		if number, err := strconv.Atoi(fields[0][len("cpu"):]); err == nil && listed(number, allowed) {
			u.Cores++
			u.Busy += ticks(fields[1:4])
			u.Idle += ticks(fields[4:6])
			u.Stolen += ticks(fields[8:9])
			u.All += ticks(fields[1:9])
		}
	}
	return u
}

func listed(number int, list string) bool {
	for part := range strings.SplitSeq(list, ",") {
		first, last, isRange := strings.Cut(part, "-")
		if !isRange {
			last = first
		}
		from, err1 := strconv.Atoi(first)
		to, err2 := strconv.Atoi(last)
		if err1 == nil && err2 == nil && from <= number && number <= to {
			return true
		}
	}
	return false
}

// ticks adds up times of /proc.
func ticks(fields []string) (sum time.Duration) {
	for _, field := range fields {
		n, _ := strconv.ParseInt(field, 10, 64) // the kernel writes numbers
		sum += time.Duration(n) * clockTick
	}
	return sum
}
