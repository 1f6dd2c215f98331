package budget

import (
	"fmt"
	"runtime"
)

// Limits are the system's limits on this process and its children.
type Limits struct{ Files, Processes Limit }

// Limit is the limit on one resource.
type Limit struct {
	Max     int    // 0 = there is none
	Used    int    // outside of all runs, including a safety margin
	Setting string // what sets the limit: "ulimit -n"
}

func (l Limit) allows(n int) bool { return l.Max == 0 || l.Used+n <= l.Max }

// Exceeded returns the limit that leaves no room for an amount, or nil.
func (l Limits) Exceeded(need Amount) *LimitError {
	switch {
	case !l.Files.allows(need.Files):
		return &LimitError{Limit: l.Files, resource: "open files", need: need.Files}
	case !l.Processes.allows(need.Processes):
		return &LimitError{Limit: l.Processes, resource: "processes and threads", need: need.Processes}
	}
	return nil
}

// LimitError says that a run needs more than a limit allows.
type LimitError struct {
	Limit
	resource string
	need     int
}

func (e *LimitError) Error() string {
	return fmt.Sprintf("the run needs about %d %s, but %s is %d", e.Used+e.need, e.resource, e.Setting, e.Max)
}

// Tasks returns how much a process with some threads counts toward the limit on processes. Only Linux counts threads.
func Tasks(threads int) int {
	if runtime.GOOS == "linux" {
		return threads
	}
	return 1
}

// ServerThreads estimates the threads of a busy Go program: one for each CPU that it uses, and some that block in system calls.
func ServerThreads() int { return min(runtime.GOMAXPROCS(0), 16) + 8 }
