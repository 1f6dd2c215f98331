// Package room finds out how much of the machine this process can still use: memory, disk space, and threads.
package room

import (
	"io/fs"
	"math"
	"os"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/internal/machine/platform"
)

// Memory is what this process uses, and what it can still get, in bytes. Only Linux says so.
type Memory struct {
	Used int64 // without files that are mapped into memory, such as the program itself
	Free int64
	// Limited says that a control group, such as a container's, leaves less than the machine has.
	Limited bool
}

// MemoryNow returns the memory of this process, and whether that is known.
func MemoryNow() (Memory, bool) {
	if !platform.Linux {
		return Memory{}, false
	}
	return memory(os.DirFS("/"), ownCgroups())
}

// ownCgroups only looks for the groups once, because that costs more than reading their figures. Their limits may still change.
var ownCgroups = sync.OnceValue(func() []cgroup { return cgroupsOf(os.DirFS("/")) })

func memory(root fs.FS, groups []cgroup) (m Memory, ok bool) {
	if m.Free, ok = value(root, "proc/meminfo", "MemAvailable:"); !ok {
		return Memory{}, false
	}
	m.Used, _ = value(root, "proc/self/status", "RssAnon:")
	m.Used, m.Free = m.Used<<10, m.Free<<10
	for _, group := range groups {
		if free := group.free(root); free < m.Free {
			m.Free, m.Limited = free, true
		}
	}
	return m, true
}

// cgroup is a control group whose limit applies to this process.
type cgroup struct {
	cgroupVersion
	folder string
}

func cgroupsOf(root fs.FS) (all []cgroup) {
	for _, v := range cgroupVersions {
		for _, folder := range v.folders(root) {
			all = append(all, cgroup{v, folder})
		}
	}
	return all
}

// cgroupVersion says where a version of Linux's control groups keeps its figures.
type cgroupVersion struct {
	fileSystem   string
	controller   string // as /proc/self/cgroup names it
	limit, usage string // files
	cache        string // the beginning of the names in memory.stat
}

var cgroupVersions = []cgroupVersion{
	{"cgroup", "memory", "memory.limit_in_bytes", "memory.usage_in_bytes", "total_"},
	{"cgroup2", "", "memory.max", "memory.current", ""},
}

// free is what a group's limit leaves. Cached files count as free, because the kernel drops them before it kills a process.
func (g cgroup) free(root fs.FS) int64 {
	const noLimit = 1 << 62 // version 1 shows nearly the largest number instead of "max"
	limit, limited := value(root, path.Join(g.folder, g.limit), "")
	if !limited || limit >= noLimit {
		return math.MaxInt64
	}
	usage, known := value(root, path.Join(g.folder, g.usage), "")
	if !known {
		return math.MaxInt64
	}
	for _, name := range []string{"active_file", "inactive_file"} {
		cached, _ := value(root, path.Join(g.folder, "memory.stat"), g.cache+name)
		usage -= cached
	}
	return max(0, limit-max(usage, 0))
}

// folders returns the folder of this process's group, and those of the groups above it that are visible. The limits of all of them apply.
func (v cgroupVersion) folders(root fs.FS) (folders []string) {
	group, found := "", false
	for _, line := range lines(root, "proc/self/cgroup") { // 4:memory:/docker/1f2e
		if parts := strings.SplitN(line, ":", 3); len(parts) == 3 && slices.Contains(strings.Split(parts[1], ","), v.controller) {
			group, found = parts[2], true
		}
	}
	for _, line := range lines(root, "proc/self/mountinfo") { // 40 36 0:36 /docker/1f2e /sys/fs/cgroup/memory rw - cgroup cgroup rw,memory
		mount, system, _ := strings.Cut(line, " - ")
		where, what := strings.Fields(mount), strings.Fields(system)
		if !found || len(where) < 5 || len(what) < 3 || what[0] != v.fileSystem {
			continue
		}
		if v.controller != "" && !slices.Contains(strings.Split(what[2], ","), v.controller) {
			continue
		}
		below, _ := strings.CutPrefix(group, where[3]) // a container may see only its own part of the tree
		for below = path.Join("/", below); ; below = path.Dir(below) {
			folders = append(folders, strings.TrimPrefix(path.Join(where[4], below), "/"))
			if below == "/" {
				break
			}
		}
	}
	return folders
}

// value returns the number after a name in a file with one on each line. Without a name, the file is the number.
func value(root fs.FS, file, name string) (int64, bool) {
	for _, line := range lines(root, file) {
		words := strings.Fields(line)
		if name != "" && len(words) > 1 && words[0] == name {
			words = words[1:]
		} else if name != "" || len(words) == 0 {
			continue
		}
		n, err := strconv.ParseInt(words[0], 10, 64) // "max" is no limit
		return n, err == nil
	}
	return 0, false
}

func lines(root fs.FS, file string) []string {
	data, _ := fs.ReadFile(root, file) // a system without the file says nothing
	return strings.Split(string(data), "\n")
}
