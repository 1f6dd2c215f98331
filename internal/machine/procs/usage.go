package procs

import "time"

// Usage is the processor time that was used up to a moment. Only Linux provides it.
type Usage struct {
	Cores int           // processors on which this process may run
	All   time.Duration // that has passed on them, added up
	Busy  time.Duration // of All, in which they ran any process
	// Idle is the part of All in which they had no work. Most kernels measure it exactly, but only sample Busy at each timer tick.
	Idle time.Duration
	// Stolen is the part of All in which a hypervisor ran other virtual machines instead.
	Stolen time.Duration

	processes map[int]process // those that were read, by pid
}

type process struct {
	parent  int
	cpu     time.Duration // with that of the children that it has waited for
	adopted bool          // its parent doesn't wait for it
}

// kernelThreads is the pid of the parent of Linux's own threads, unless this is a container.
const kernelThreads = 2

// Adopt makes a process count as a child of another one, unless it already is a descendant.
func (u Usage) Adopt(pid, parent int) {
	if p, alive := u.processes[pid]; alive && !u.below(pid, parent) && !u.below(parent, pid) {
		u.processes[pid] = process{parent: parent, cpu: p.cpu, adopted: true}
	}
}

// Spent returns the processor time that a process and its descendants have used since an earlier moment.
func (u Usage) Spent(since Usage, pid int) (cpu time.Duration) {
	for id, p := range u.processes {
		if u.below(id, pid) {
			cpu += p.cpu
		}
	}
	for id, p := range since.processes {
		if since.below(id, pid) && u.includes(since, id, pid) {
			cpu -= p.cpu
		}
	}
	return max(0, cpu)
}

// includes reports whether the time that a descendant of root had used earlier is certainly part of what its descendants show now. If a
// process and its parent have both ended, the parent may not have waited for it. Spent then errs on the high side.
func (u Usage) includes(since Usage, pid, root int) bool {
	if _, alive := u.processes[pid]; alive {
		return u.below(pid, root)
	}
	return !since.processes[pid].adopted && u.below(since.processes[pid].parent, root)
}

// Others returns the processor time that programs other than a process and its descendants have used since an earlier moment. The
// kernel's threads don't count, because they also write files and deliver packets for that process.
func (u Usage) Others(since Usage, pid int) time.Duration {
	others := u.Busy - since.Busy - u.Spent(since, pid)
	if p, ok := u.processes[kernelThreads]; ok && p.parent == 0 && !u.below(pid, kernelThreads) {
		others -= u.Spent(since, kernelThreads)
	}
	return max(0, others)
}

// below reports whether a process is root or one of its descendants.
func (u Usage) below(pid, root int) bool {
	for range len(u.processes) { // the processes were read one by one, so their parents may form a cycle
		p, ok := u.processes[pid]
		if !ok || pid == root {
			return ok
		}
		pid = p.parent
	}
	return false
}

// Descendants returns the processes below one, in no order.
func (u Usage) Descendants(pid int) (all []int) {
	for id := range u.processes {
		if id != pid && u.below(id, pid) {
			all = append(all, id)
		}
	}
	return all
}
