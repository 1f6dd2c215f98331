//go:build !whitewater_portable

package procs

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strconv"
	"strings"
)

// periodMicros is the time in which a throttled process gets its share of a processor.
const periodMicros = 100_000

// control is a control group that was made for one process.
type control struct {
	dir  string
	home string // the group that the process was in
}

// throttle moves the process into a control group of its own, in which it gets a share of one processor.
func (p *Process) throttle(share float64) error {
	parents, err := processorGroups(p.group)
	if err != nil {
		return err
	}
	name := fmt.Sprintf("%s%d", groupPrefix, p.group)
	for _, parent := range parents {
		c := &control{filepath.Join(parent, name), parents[0]}
		if p.hook != nil { // before there is anything to leave behind
			if err := p.hook(ControlGroup, c.dir); err != nil {
				return err
			}
		}
		made := os.Mkdir(c.dir, 0o755)
		if made == nil {
			made = c.take(p.group, int(math.Round(share*periodMicros)))
		}
		if made == nil {
			p.restraints.control = c
			return nil
		}
		err = errors.Join(err, made, c.remove(p.group))
	}
	return fmt.Errorf("can't create a CPU cgroup; the `duty` fault doesn't need one: %w", err)
}

// take sets the limit and moves the process.
func (c *control) take(pid, quotaMicros int) error {
	limit := map[string]string{"cpu.cfs_period_us": strconv.Itoa(periodMicros), "cpu.cfs_quota_us": strconv.Itoa(quotaMicros)}
	if _, err := os.Stat(filepath.Join(c.dir, "cpu.max")); err == nil { // version 2
		limit = map[string]string{"cpu.max": fmt.Sprintf("%d %d", quotaMicros, periodMicros)}
	}
	for name, value := range limit {
		if err := os.WriteFile(filepath.Join(c.dir, name), []byte(value), 0); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(c.dir, "cgroup.procs"), []byte(strconv.Itoa(pid)), 0)
}

// remove moves the process back, if it still runs, and removes the group.
func (c *control) remove(pid int) error {
	_ = os.WriteFile(filepath.Join(c.home, "cgroup.procs"), []byte(strconv.Itoa(pid)), 0) // it may have ended
	if err := os.Remove(c.dir); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// waits returns how often the process had to wait for processor time.
func (c *control) waits() (times uint64, err error) {
	text, err := os.ReadFile(filepath.Join(c.dir, "cpu.stat"))
	for line := range strings.Lines(string(text)) {
		if count, found := strings.CutPrefix(strings.TrimSpace(line), "nr_throttled "); found {
			return strconv.ParseUint(count, 10, 64)
		}
	}
	return 0, err
}

// processorGroups returns the folder of the process's control group for processor time, and those above it.
func processorGroups(pid int) (folders []string, err error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/cgroup", pid))
	if err != nil {
		return nil, err
	}
	root, within := groupRoot, ""
	for line := range strings.Lines(string(text)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3)
		if len(fields) != 3 {
			continue
		}
		for controller := range strings.SplitSeq(fields[1], ",") {
			if controller == "cpu" { // version 1
				root, within = filepath.Join(groupRoot, "cpu"), fields[2]
			}
		}
		if fields[0] == "0" && root == groupRoot {
			within = fields[2]
		}
	}
	for at := filepath.Join(root, within); strings.HasPrefix(at, root); at = filepath.Dir(at) {
		folders = append(folders, at)
	}
	return folders, nil
}
