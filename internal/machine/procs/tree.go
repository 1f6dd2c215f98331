package procs

import (
	"errors"
	"os"
	"slices"
	"syscall"
	"time"
)

// relative is a live process of a tree.
type relative struct {
	pid, parent int
	name        string // only known on Linux
	stopped     bool   // all of its threads are
	inGroup     bool   // of the root
	isGroup     bool   // it stands for all of that group, whose processes couldn't be listed
}

// parentsFirst sorts the processes of a tree, so that each comes after its parent.
func parentsFirst(all []relative) []relative {
	parents := map[int]int{}
	for _, r := range all {
		parents[r.pid] = r.parent
	}
	depth := func(pid int) (n int) {
		for ; parents[pid] != 0 && n < len(all); n++ { // the processes were read one by one, so their parents may form a cycle
			pid = parents[pid]
		}
		return n
	}
	slices.SortStableFunc(all, func(a, b relative) int { return depth(a.pid) - depth(b.pid) })
	return all
}

// isStopped reports whether all processes of the tree are stopped.
func (t *tree) isStopped() bool {
	if !allStopped(t.root) { // this is the usual case, and much cheaper to find out
		return false
	}
	return !slices.ContainsFunc(t.list(), func(r relative) bool { return !r.stopped })
}

// signal sends a signal to the processes of the tree. SIGSTOP only reaches the next generation, so the caller must repeat it until
// isStopped. A parent can't stop in the middle of vfork, which would never end if its child stopped first.
func (t *tree) signal(sig syscall.Signal) error {
	if sig == syscall.SIGTERM {
		return t.terminate()
	}
	all := t.list()
	if sig == sigCont { // a parent that controls jobs mustn't find its child stopped
		slices.Reverse(all)
	}
	var errs []error
	for _, r := range all {
		isRunningParent := func(other relative) bool { return other.pid == r.parent && !other.stopped }
		switch {
		case r.isGroup:
			errs = append(errs, send(r.pid, sig))
		case sig == sigStop && slices.ContainsFunc(all, isRunningParent):
		default:
			errs = append(errs, signalOne(r.pid, sig))
		}
	}
	return errors.Join(errs...)
}

// terminate only sends SIGTERM to the root's group, because an init process passes it on, and many servers take a second one as an order
// to exit at once. endTree does the rest. One call signals the whole group, because a child that is just being forked is in no list.
func (t *tree) terminate() error {
	if t.rootEnded.Load() && !slices.ContainsFunc(t.list(), func(r relative) bool { return r.inGroup }) {
		return nil // another group may have its ID by now
	}
	return send(t.root, syscall.SIGTERM)
}

// signalOne sends a signal to one process. If that has ended, it isn't an error.
func signalOne(pid int, sig syscall.Signal) error {
	process, err := os.FindProcess(pid)
	if err != nil {
		return err
	}
	defer process.Release()
	if err := process.Signal(sig); !errors.Is(err, os.ErrProcessDone) {
		return err
	}
	return nil
}

// passOnDelay is how long an orphan is left alone if the root has handled SIGTERM, and so has probably passed it on.
const passOnDelay = 2 * time.Second

// endTree returns when the rest of the tree is gone after its root, so that its ports and locks are free. It kills that rest, except in a
// graceful stop: the root may have been a wrapper, so the server gets time to shut down, and the signal if nobody is left to pass it on.
func (p *Process) endTree(rootStatus string) {
	p.tree.rootEnded.Store(true)
	defer p.tree.release()
	signalAt := time.Now()
	if rootStatus != "signal: terminated" {
		signalAt = signalAt.Add(passOnDelay)
	}
	pause, signaled := time.Millisecond, map[int]bool{}
	for rest := p.tree.list(); len(rest) > 0; rest = p.tree.list() {
		p.mu.Lock()
		isShuttingDown := slices.Contains(p.asked, "stopped") && !slices.Contains(p.asked, "killed")
		p.mu.Unlock()
		for _, r := range rest {
			isOrphan := !slices.ContainsFunc(rest, func(other relative) bool { return other.pid == r.parent })
			missedSignal := isOrphan && !r.inGroup && !signaled[r.pid]
			if isShuttingDown && missedSignal && !time.Now().Before(signalAt) {
				signaled[r.pid] = signalOne(r.pid, syscall.SIGTERM) == nil
			}
		}
		if !isShuttingDown {
			p.servers.end()
			err := p.tree.signal(sigKill)
			if p.killed != nil {
				p.killed()
			}
			if err != nil { // one of them belongs to another user, so waiting is pointless
				return
			}
		}
		<-time.After(pause)
		pause = min(2*pause, 20*time.Millisecond)
	}
}
