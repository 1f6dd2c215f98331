//go:build !whitewater_portable

package procs

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"syscall"

	promfs "github.com/prometheus/procfs"
	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/cluster/levers"
)

var resources = map[levers.Resource]int{levers.Memory: syscall.RLIMIT_AS, levers.OpenFiles: syscall.RLIMIT_NOFILE}

// restraints are what Lift removes.
type restraints struct {
	before  map[levers.Resource]map[int]unix.Rlimit // limits before Limit, by resource and PID
	control *control
}

// Limit allows each process of the tree no more of a resource than it has now: "memory" (address space) or "files" (open files and
// connections). With "cpu", they get a share of a processor together.
func (p *Process) Limit(resource levers.Resource) error {
	pids, err := p.livePIDs()
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if share := resource.ProcessorShare(); share > 0 {
		return p.throttle(pids, share)
	}
	for i, pid := range pids {
		if err := p.restraints.lower(pid, resource); err != nil && i == 0 { // the others may come and go
			return fmt.Errorf("limit %s (pid %d): %w", p.name, pid, err)
		}
	}
	return nil
}

func (r *restraints) lower(pid int, resource levers.Resource) error {
	has, before, err := readLimit(pid, resource)
	if err != nil {
		return err
	}
	if r.before == nil {
		r.before = map[levers.Resource]map[int]unix.Rlimit{}
	}
	if r.before[resource] == nil {
		r.before[resource] = map[int]unix.Rlimit{newcomer: before}
	}
	if _, limited := r.before[resource][pid]; !limited {
		r.before[resource][pid] = before
	}
	return unix.Prlimit(pid, resources[resource], &unix.Rlimit{Cur: has, Max: before.Max}, nil)
}

// newcomer stands for the PID of a process that has inherited a lowered limit. Lift gives it the one that the server had.
const newcomer = 0

// Lift removes the limits.
func (p *Process) Lift() error {
	p.mu.Lock()
	lifted := p.restraints
	p.restraints = restraints{}
	p.mu.Unlock()
	var errs []error
	for resource, limits := range lifted.before {
		for _, pid := range p.unsortedPIDs() {
			before, known := limits[pid]
			if !known {
				before = limits[newcomer]
			}
			if err := unix.Prlimit(pid, resources[resource], &before, nil); known && err != syscall.ESRCH { // it has ended
				errs = append(errs, err)
			}
		}
	}
	if lifted.control != nil {
		errs = append(errs, lifted.control.remove())
	}
	return errors.Join(errs...)
}

// Use returns how much the server has of a resource, and how much it may have. For "cpu", it returns how often the tree had to wait.
func (p *Process) Use(resource levers.Resource) (has, most uint64, err error) {
	if resource == levers.Processor {
		p.mu.Lock()
		defer p.mu.Unlock()
		if p.restraints.control == nil {
			return 0, 0, nil
		}
		has, err := p.restraints.control.waits()
		return has, 0, err
	}
	pids, err := p.livePIDs()
	if err != nil {
		return 0, 0, err
	}
	has, limit, err := readLimit(pids[0], resource)
	if err != nil {
		return 0, 0, fmt.Errorf("limits of %s (pid %d): %w", p.name, pids[0], err)
	}
	return has, limit.Cur, nil
}

// livePIDs is PIDs, with an error if there are none.
func (p *Process) livePIDs() ([]int, error) {
	if pids := p.PIDs(); len(pids) > 0 {
		return pids, nil
	}
	exit, _ := p.Exit()
	return nil, fmt.Errorf("%s (pid %d) has exited: %s", p.name, p.group, exit.Status)
}

// readLimit returns how much a process has of a resource, and its limit.
func readLimit(pid int, resource levers.Resource) (has uint64, limit unix.Rlimit, err error) {
	if err := unix.Prlimit(pid, resources[resource], nil, &limit); err != nil {
		return 0, limit, err
	}
	if resource == levers.OpenFiles {
		has, err = firstFree(pid)
		return has, limit, err
	}
	process, err := promfs.NewProc(pid)
	if err != nil {
		return 0, limit, err
	}
	status, err := process.NewStatus()
	return status.VmSize, limit, err
}

// firstFree returns the number that the next open file gets. It must be below the limit.
func firstFree(pid int) (uint64, error) {
	entries, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", pid))
	open := map[string]bool{}
	for _, e := range entries {
		open[e.Name()] = true
	}
	free := uint64(0)
	for open[strconv.FormatUint(free, 10)] {
		free++
	}
	return free, err
}
