//go:build !whitewater_portable

package procs

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
)

// waitAndKillGroup waits for the command, and kills what is left of its process group.
func waitAndKillGroup(cmd *exec.Cmd) error {
	awaitEnd(cmd.Process.Pid)
	_ = send(cmd.Process.Pid, sigKill) // usually there are no others
	return cmd.Wait()
}

// awaitEnd waits until the process has ended. Until cmd.Wait, it remains as a zombie, so no other process group can have its ID.
func awaitEnd(pid int) {
	const byPID, dontReap = 1, 0x1000000 // P_PID and WNOWAIT of waitid(2)
	for {
		if _, _, err := syscall.Syscall6(syscall.SYS_WAITID, byPID, uintptr(pid), 0, syscall.WEXITED|dontReap, 0, 0); err != syscall.EINTR {
			return
		}
	}
}

// family returns the processes of a family, as "PID STARTTIME".
func family(what string, groups map[string]bool) (members []string) {
	token, folder, _ := strings.Cut(what, " ")
	if token == "" {
		return nil
	}
	folders, _ := filepath.Glob("/proc/[0-9]*") // the pattern is valid
	for _, process := range folders {
		pid, err := strconv.Atoi(filepath.Base(process))
		if err != nil || pid == os.Getpid() || !marked(process, token) && !within(process, folder, groups) {
			continue
		}
		if start, err := startTime(pid); err == nil {
			members = append(members, fmt.Sprintf("%d %s", pid, start))
		}
	}
	return members
}

// marked reports whether a process has the family's variable, or that of one of its branches.
func marked(process, token string) bool {
	environment, _ := os.ReadFile(process + "/environ") // it has ended, or belongs to another user
	return slices.ContainsFunc(strings.Split(string(environment), "\x00"), func(pair string) bool {
		return strings.HasPrefix(pair+".", FamilyVariable+"="+token+".")
	})
}

// within reports whether a process belongs to one of the groups and works below the folder.
func within(process, folder string, groups map[string]bool) bool {
	at, err := os.Readlink(process + "/cwd")
	if err != nil || folder == "" || !strings.HasPrefix(at, folder+"/") {
		return false
	}
	fields, err := stat(process + "/stat")
	return err == nil && groups[fields[2]]
}
