//go:build !whitewater_portable

package procs

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/machine/procfs"
)

// waitAndKillGroup waits for the command, and kills what is left of its process group.
func waitAndKillGroup(cmd *exec.Cmd) error {
	awaitEnd(cmd.Process.Pid)
	_ = send(cmd.Process.Pid, sigKill) // usually there are no others
	return cmd.Wait()
}

// awaitEnd waits until the process has ended. Until cmd.Wait, it remains as a zombie, so no other process group can have its ID.
func awaitEnd(pid int) {
	for unix.Waitid(unix.P_PID, pid, nil, unix.WEXITED|unix.WNOWAIT, nil) == unix.EINTR {
	}
}

// family returns the processes of a family, as "PID STARTTIME". It skips those that started before since, in clock ticks after boot.
func family(what string, groups map[string]bool, since uint64) (members []string) {
	token, folder, _ := strings.Cut(what, " ")
	if token == "" {
		return nil
	}
	for _, pid := range procfs.PIDs() {
		start, err := startTime(pid)
		started, _ := strconv.ParseUint(start, 10, 64)
		if err != nil || pid == os.Getpid() || started < since {
			continue
		}
		if process := "/proc/" + strconv.Itoa(pid); marked(process, token) || within(process, folder, groups) {
			members = append(members, fmt.Sprintf("%d %s", pid, start))
		}
	}
	return members
}

// marked reports whether a process has the family's variable, or that of one of its branches.
func marked(process, token string) bool {
	return slices.ContainsFunc(environment(process), func(pair string) bool {
		return strings.HasPrefix(pair+".", FamilyVariable+"="+token+".")
	})
}

// execTimeout limits how long environment waits for a process to finish loading a program.
const execTimeout = 2 * time.Second

// environment returns the variables of a process. They read as empty or truncated during execve, so it only accepts what it has read
// while the same program was loaded.
func environment(process string) []string {
	file, err := os.Open(process + "/environ")
	if err != nil { // it has ended, is a kernel thread, or belongs to another user; that is so for most processes
		return nil
	}
	file.Close() // it would keep showing the program that is loaded now
	retry := time.NewTicker(time.Millisecond)
	defer retry.Stop()
	for deadline := time.Now().Add(execTimeout); ; <-retry.C {
		before, _ := memoryLayout(process)
		data, err := os.ReadFile(process + "/environ")
		if err != nil {
			return nil
		}
		after, loading := memoryLayout(process)
		if !loading && before == after || !showsLayouts() || time.Now().After(deadline) {
			return strings.Split(string(data), "\x00")
		}
	}
}

// memoryLayout returns the addresses of a process's code and stack, and whether it is still loading a program. The kernel sets the
// address of the code after that of the environment.
func memoryLayout(process string) (addresses [3]string, loading bool) {
	const virtualSize, codeStart = 20, 23 // fields 23 and 26 in proc(5)
	fields, err := stat(process + "/stat")
	if err != nil || len(fields) < codeStart+len(addresses) {
		return addresses, false
	}
	return [3]string(fields[codeStart:]), fields[virtualSize] != "0" && fields[codeStart] == "0"
}

// showsLayouts reports whether /proc has addresses at all. Sandboxes may report zeros.
var showsLayouts = sync.OnceValue(func() bool {
	_, loading := memoryLayout("/proc/self")
	return !loading
})

// within reports whether a process belongs to one of the groups and works below the folder.
func within(process, folder string, groups map[string]bool) bool {
	at, err := os.Readlink(process + "/cwd")
	if err != nil || folder == "" || !strings.HasPrefix(at, folder+"/") {
		return false
	}
	fields, err := stat(process + "/stat")
	return err == nil && groups[fields[2]]
}
