//go:build !whitewater_portable

package procs

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	promfs "github.com/prometheus/procfs"

	"github.com/whitewater-kv/whitewater/internal/machine/procfs"
)

// periodMicros is the time in which a throttled process gets its share of a processor.
const periodMicros = 100_000

// control is a control group that was made for one tree of processes.
type control struct {
	dir  string
	home string // the group that they were in
}

// throttle moves some processes into a control group of their own, in which they get a share of one processor.
func (p *Process) throttle(pids []int, share float64) error {
	parents, err := processorGroups(pids[0])
	if err != nil {
		return err
	}
	name := fmt.Sprintf("%s%d", groupPrefix, p.group)
	for _, parent := range parents {
		c := &control{filepath.Join(parent, name), parents[0]}
		if p.hook != nil { // before there is anything to leave behind
			if err := p.hook(controlGroup, c.dir); err != nil {
				return err
			}
		}
		made := os.Mkdir(c.dir, 0o755)
		if made == nil {
			made = c.take(pids, int(math.Round(share*periodMicros)))
		}
		if made == nil {
			p.restraints.control = c
			return nil
		}
		err = errors.Join(err, made, c.remove())
	}
	return fmt.Errorf("can't create a CPU cgroup; the `duty` fault doesn't need one: %w", err)
}

// take sets the limit and moves the processes.
func (c *control) take(pids []int, quotaMicros int) error {
	limit := map[string]string{"cpu.cfs_period_us": strconv.Itoa(periodMicros), "cpu.cfs_quota_us": strconv.Itoa(quotaMicros)}
	if _, err := os.Stat(filepath.Join(c.dir, "cpu.max")); err == nil { // version 2
		limit = map[string]string{"cpu.max": fmt.Sprintf("%d %d", quotaMicros, periodMicros)}
	}
	for name, value := range limit {
		if err := os.WriteFile(filepath.Join(c.dir, name), []byte(value), 0); err != nil {
			return err
		}
	}
	for _, pid := range pids {
		if err := moveTo(c.dir, pid); err != nil && !errors.Is(err, syscall.ESRCH) { // it has ended
			return err
		}
	}
	return nil
}

func moveTo(group string, pid int) error {
	return os.WriteFile(filepath.Join(group, "cgroup.procs"), []byte(strconv.Itoa(pid)), 0)
}

// remove moves the group's processes back, and removes the group. It tries again if one of them has just started another.
func (c *control) remove() (err error) {
	const attempts = 100
	for range attempts {
		members, _ := os.ReadFile(filepath.Join(c.dir, "cgroup.procs")) // the group may not exist
		for _, pid := range procfs.Numbers(strings.Fields(string(members))) {
			_ = moveTo(c.home, pid) // it may have ended
		}
		if err = os.Remove(c.dir); !errors.Is(err, syscall.EBUSY) {
			break
		}
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// waits returns how often the process had to wait for processor time.
func (c *control) waits() (times uint64, err error) {
	text, err := os.ReadFile(filepath.Join(c.dir, "cpu.stat"))
	return uint64(numberAfter(text, "nr_throttled ")), err
}

// processorGroups returns the folder of the process's control group for processor time, and those above it.
func processorGroups(pid int) (folders []string, err error) {
	process, err := promfs.NewProc(pid)
	if err != nil {
		return nil, err
	}
	groups, err := process.Cgroups()
	if err != nil {
		return nil, err
	}
	root, within := groupRoot, ""
	for _, group := range groups {
		if slices.Contains(group.Controllers, "cpu") { // version 1
			root, within = filepath.Join(groupRoot, "cpu"), group.Path
		}
		if group.HierarchyID == 0 && root == groupRoot {
			within = group.Path
		}
	}
	for at := filepath.Join(root, within); strings.HasPrefix(at, root); at = filepath.Dir(at) {
		folders = append(folders, at)
	}
	return folders, nil
}
