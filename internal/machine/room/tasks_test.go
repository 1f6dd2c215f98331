package room

import (
	"testing"
	"testing/fstest"
)

func TestTasks(t *testing.T) {
	root := fstest.MapFS{}
	for name, text := range map[string]string{
		"proc/self/cgroup":    "0::/a/b",
		"proc/self/mountinfo": "40 36 0:36 / /cg rw - cgroup2 cgroup2 rw",
		"cg/pids.max":         "max",
		"cg/a/pids.max":       "500",
		"cg/a/pids.current":   "450",
		"cg/a/b/pids.max":     "100",
		"cg/a/b/pids.current": "10",
		"proc/1/status":       "Uid:\t0\t0\nThreads:\t1",
		"proc/20/status":      "Uid:\t7\t7\nThreads:\t4",
		"proc/21/status":      "Uid:\t7\t0\nThreads:\t2",
	} {
		root[name] = &fstest.MapFile{Data: []byte(text)}
	}
	if limit, used := groupTasks(root); limit != 500 || used != 450 {
		t.Errorf("%d of %d tasks, want those of the parent group", used, limit)
	}
	if threads := userThreads(root, 7); threads != 6 {
		t.Errorf("%d threads, want 6", threads)
	}
}
