package room

import (
	"io/fs"
	"os"
	"path"
)

// GroupTasks returns the limit on processes and threads of the control group that leaves the fewest, and how many that group has. The
// limit is 0 if there is none.
func GroupTasks() (limit, used int) { return groupTasks(os.DirFS("/")) }

func groupTasks(root fs.FS) (limit, used int) {
	for _, v := range []cgroupVersion{{fileSystem: "cgroup", controller: "pids"}, {fileSystem: "cgroup2"}} {
		for _, folder := range v.folders(root) {
			most, limited := value(root, path.Join(folder, "pids.max"), "")
			current, _ := value(root, path.Join(folder, "pids.current"), "")
			if limited && (limit == 0 || int(most-current) < limit-used) {
				limit, used = int(most), int(current)
			}
		}
	}
	return limit, used
}

// UserThreads returns how many threads a user's processes have on Linux.
func UserThreads(uid int) int { return userThreads(os.DirFS("/"), uid) }

func userThreads(root fs.FS, uid int) (total int) {
	processes, _ := fs.Glob(root, "proc/[0-9]*") // the pattern is valid
	for _, process := range processes {
		status := path.Join(process, "status")
		if owner, known := value(root, status, "Uid:"); known && owner == int64(uid) {
			threads, _ := value(root, status, "Threads:")
			total += int(threads)
		}
	}
	return total
}
