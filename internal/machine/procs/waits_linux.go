//go:build !whitewater_portable

package procs

import (
	"fmt"
	"os"
	"strconv"
)

// ReadActivity returns the activity of some processes until now. What can't be read counts as 0.
func ReadActivity(pids []int) Activity {
	a := Activity{threads: map[int]thread{}, bytes: map[int]int64{}}
	paging, _ := os.ReadFile("/proc/vmstat")
	a.machineBytes = (numberAfter(paging, "pgpgin ") + numberAfter(paging, "pgpgout ")) << 10
	for _, pid := range pids {
		dir := "/proc/" + strconv.Itoa(pid)
		if traffic, err := os.ReadFile(dir + "/io"); err == nil {
			a.bytes[pid] = numberAfter(traffic, "read_bytes:") + numberAfter(traffic, "write_bytes:")
		}
		tasks, _ := os.ReadDir(dir + "/task")
		for _, task := range tasks {
			counters, _ := os.ReadFile(dir + "/task/" + task.Name() + "/schedstat")
			t := thread{process: pid}
			var id, ran int
			if _, err := fmt.Sscan(task.Name()+" "+string(counters), &id, &ran, &t.waited, &t.wakeups); err == nil {
				a.threads[id] = t
			}
		}
	}
	return a
}
