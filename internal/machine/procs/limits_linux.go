//go:build !whitewater_portable

package procs

import (
	"errors"
	"fmt"
	"os"
	"strconv"
	"strings"
	"syscall"
	"unsafe"

	"github.com/whitewater-kv/whitewater/cluster/levers"
)

var resources = map[levers.Resource]int{levers.Memory: syscall.RLIMIT_AS, levers.OpenFiles: syscall.RLIMIT_NOFILE}

// restraints are what Lift removes.
type restraints struct {
	before  map[levers.Resource]syscall.Rlimit // limits before Limit, by resource
	control *control
}

// Limit allows the process no more of a resource than it has now: "memory" (address space) or "files" (open files and connections).
// With "cpu", it gets a share of a processor.
func (p *Process) Limit(resource levers.Resource) error {
	if share := resource.ProcessorShare(); share > 0 {
		p.mu.Lock()
		defer p.mu.Unlock()
		return p.throttle(share)
	}
	has, before, err := p.limits(resource)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	r := &p.restraints
	if r.before == nil {
		r.before = map[levers.Resource]syscall.Rlimit{}
	}
	if _, limited := r.before[resource]; !limited {
		r.before[resource] = before
	}
	return prlimit(p.group, resources[resource], &syscall.Rlimit{Cur: has, Max: before.Max}, nil)
}

// Lift removes the limits.
func (p *Process) Lift() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	var errs []error
	for resource, before := range p.restraints.before {
		if err := prlimit(p.group, resources[resource], &before, nil); err != syscall.ESRCH { // it has ended
			errs = append(errs, err)
		}
	}
	if p.restraints.control != nil {
		errs = append(errs, p.restraints.control.remove(p.group))
	}
	p.restraints = restraints{}
	return errors.Join(errs...)
}

// Use returns how much the process has of a resource, and how much it may have. For "cpu", it returns how often the process had to wait.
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
	has, limit, err := p.limits(resource)
	return has, limit.Cur, err
}

func (p *Process) limits(resource levers.Resource) (has uint64, limit syscall.Rlimit, err error) {
	if exit, ended := p.Exit(); ended {
		return 0, limit, fmt.Errorf("%s (pid %d) has exited: %s", p.name, p.group, exit.Status)
	}
	if err := prlimit(p.group, resources[resource], nil, &limit); err != nil {
		return 0, limit, fmt.Errorf("limits of %s (pid %d): %w", p.name, p.group, err)
	}
	if resource == levers.OpenFiles {
		has, err = p.firstFree()
		return has, limit, err
	}
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/statm", p.group))
	if err != nil {
		return 0, limit, err
	}
	pages, _, _ := strings.Cut(string(text), " ")
	has, err = strconv.ParseUint(pages, 10, 64)
	return has * uint64(os.Getpagesize()), limit, err
}

// firstFree returns the number that the next open file gets. It must be below the limit.
func (p *Process) firstFree() (uint64, error) {
	entries, err := os.ReadDir(fmt.Sprintf("/proc/%d/fd", p.group))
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

// prlimit sets or reads a limit of another process.
func prlimit(pid, resource int, set, get *syscall.Rlimit) error {
	_, _, err := syscall.Syscall6(syscall.SYS_PRLIMIT64, uintptr(pid), uintptr(resource), uintptr(unsafe.Pointer(set)), uintptr(unsafe.Pointer(get)), 0, 0)
	if err != 0 {
		return err
	}
	return nil
}
