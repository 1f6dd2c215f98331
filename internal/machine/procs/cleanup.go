package procs

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/platform"
	"github.com/whitewater-kv/whitewater/internal/machine/sleep"
)

// controlGroup is the kind of an entry for a folder of the kernel that limits the processor time of one process.
const controlGroup = "cgroup"

// Control groups are made below groupRoot, with names that begin with groupPrefix.
const (
	groupRoot   = "/sys/fs/cgroup"
	groupPrefix = "whitewater-"
)

// Owned is an entry that a harness recorded with its Own hook.
type Owned struct{ Kind, What string }

// Cleanup ends the processes among the entries, if pid and start time still match, and all of their families, and removes
// control groups. It returns a line for each, and ignores other kinds of entries. It continues after an error.
func Cleanup(ctx context.Context, owned []Owned) (ended []string, err error) {
	var pids []string // of entries, and of families
	groups := map[string]bool{}
	for _, o := range owned {
		if o.Kind == "pid" {
			pids = append(pids, o.What)
			group, _, _ := strings.Cut(o.What, " ")
			groups[group] = true
		}
	}
	for _, o := range owned {
		if o.Kind == Family {
			pids = append(pids, family(o.What, groups, 0)...)
		}
	}
	ended, err = killAll(ctx, pids)
	errs := []error{err}
	for _, o := range owned {
		if o.Kind != controlGroup {
			continue
		}
		removed, err := removeGroup(o.What)
		if removed {
			ended = append(ended, "removed control group "+o.What)
		}
		errs = append(errs, err)
	}
	return ended, errors.Join(errs...)
}

// EndFamily ends a family that this process has started, given its entry. It is cheaper than Cleanup, because it doesn't read the
// environments of older processes.
func EndFamily(ctx context.Context, entry string) error {
	ownStart, _ := startTime(os.Getpid()) // without it, every process is looked at
	since, _ := strconv.ParseUint(ownStart, 10, 64)
	_, err := killAll(ctx, family(entry, nil, since))
	return err
}

// killAll ends processes, which are given as "PID STARTTIME", and returns a line for each. It continues after an error.
func killAll(ctx context.Context, pids []string) (ended []string, err error) {
	var errs []error
	for _, what := range pids {
		pid, start, err := parse(what)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		killed, err := kill(ctx, pid, start)
		if killed {
			ended = append(ended, fmt.Sprintf("ended process %d", pid))
		}
		errs = append(errs, err)
	}
	return ended, errors.Join(errs...)
}

// removeGroup removes the control group of a process that has ended.
func removeGroup(dir string) (removed bool, err error) {
	if !strings.HasPrefix(filepath.Clean(dir), groupRoot+"/") || !strings.HasPrefix(filepath.Base(dir), groupPrefix) {
		return false, fmt.Errorf("owned control group %q: not created by Whitewater", dir)
	}
	err = os.Remove(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// Family is the kind of an entry "TOKEN FOLDER", for processes that children have started. On Linux, Cleanup finds them after their
// parents' end: by the variable FamilyVariable with the token in their environment, or, because some programs overwrite that, by a
// working directory below the folder and the group of one of the other entries. The folder may be left out. A family includes its
// branches, whose tokens are "TOKEN.NAME".
const (
	Family         = "family"
	FamilyVariable = "WHITEWATER_FAMILY"
)

// Alive reports whether the process of a "pid" entry still exists.
func Alive(what string) bool {
	pid, start, err := parse(what)
	if err != nil {
		return false
	}
	now, err := startTime(pid)
	return err == nil && now == start
}

func parse(what string) (pid int, start string, err error) {
	number, start, ok := strings.Cut(what, " ")
	pid, err = strconv.Atoi(number)
	if err != nil || !ok || pid <= 1 || start == "" {
		return 0, "", fmt.Errorf("owned process %q: want \"PID STARTTIME\"", what)
	}
	return pid, start, nil
}

// kill ends exactly this process. It opens the handle before it reads the start time. On Linux, the handle is a pidfd,
// so the process that it kills is the one that it checked.
func kill(ctx context.Context, pid int, start string) (bool, error) {
	handle, err := os.FindProcess(pid)
	if err != nil {
		return false, nil // no such process
	}
	defer handle.Release()
	what := fmt.Sprintf("%d %s", pid, start)
	if !Alive(what) {
		return false, nil
	}
	if !platform.Linux {
		_ = send(pid, sigKill) // family can't find its children here, but they are usually in its group
	}
	if err := handle.Kill(); err != nil && Alive(what) {
		return false, fmt.Errorf("end process %d: %w", pid, err)
	}
	if err := sleep.Until(ctx, 5*time.Millisecond, func() bool { return !Alive(what) }); err != nil {
		return false, fmt.Errorf("process %d did not exit after SIGKILL: %w", pid, err)
	}
	return true, nil
}
