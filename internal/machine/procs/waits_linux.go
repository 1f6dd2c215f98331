//go:build !whitewater_portable

package procs

import (
	"os"
	"time"

	promfs "github.com/prometheus/procfs"
)

// ReadActivity returns the activity of some processes until now. What can't be read counts as 0.
func ReadActivity(pids []int) Activity {
	a := Activity{threads: map[int]thread{}, bytes: map[int]int64{}}
	paging, _ := os.ReadFile("/proc/vmstat")
	a.machineBytes = (numberAfter(paging, "pgpgin ") + numberAfter(paging, "pgpgout ")) << 10
	for _, pid := range pids {
		process, err := promfs.NewProc(pid)
		if err != nil {
			continue // it has ended
		}
		if traffic, err := process.IO(); err == nil {
			a.bytes[pid] = int64(traffic.ReadBytes + traffic.WriteBytes)
		}
		tasks, _ := promfs.AllThreads(pid)
		for _, task := range tasks {
			if counters, err := task.Schedstat(); err == nil {
				a.threads[task.PID] = thread{process: pid, waited: time.Duration(counters.WaitingNanoseconds), wakeups: int64(counters.RunTimeslices)}
			}
		}
	}
	return a
}
