//go:build !whitewater_portable

package kernel

import (
	"cmp"
	"slices"
	"time"

	"golang.org/x/sys/unix"
)

// stopping is a graceful stop, which works as in a real run: the server may be behind a wrapper that ends first. See procs.Process.endTree,
// and container.gracefulStop.
type stopping struct {
	asked    bool
	group    int              // of the main process
	status   *unix.WaitStatus // of the main process, once that has ended
	signalAt int64            // from then on, orphans outside of the group get SIGTERM, or a container's servers do
	signaled []*process

	servers []*process // of a container: those that listened on its ports when the stop began, and haven't ended
}

// passOnNanos is how long an orphan is left alone if the main process has handled SIGTERM, and so has probably passed it on.
const passOnNanos = int64(2 * time.Second)

// signalGroup signals the process group of the main process, except in the graceful stop of a container.
func (k *kernel) signalGroup(signal unix.Signal) {
	s := &k.stopping
	if s.status == nil {
		group, err := unix.Getpgid(k.main.pid())
		must(err)
		s.group = group
	}
	s.asked = s.asked || signal == unix.SIGTERM
	if k.container != nil && signal == unix.SIGTERM {
		k.stopContainer()
		return
	}
	if err := unix.Kill(-s.group, signal); err != unix.ESRCH {
		must(err)
	}
	for _, p := range slices.Backward(k.processes) {
		p.noticeSignals()
	}
}

// stopContainer finds the servers, and signals the main process.
func (k *kernel) stopContainer() {
	s := &k.stopping
	isListed := func(port int) bool { return slices.Contains(k.container.Ports, port) }
	for _, p := range k.processes {
		if slices.ContainsFunc(p.listeningPorts(), isListed) && !slices.Contains(s.servers, p) {
			s.servers = append(s.servers, p)
		}
	}
	if s.status == nil {
		k.main.kill(unix.SIGTERM)
	}
}

// processEnded ends the guest with its main process. A graceful stop also waits for all other processes, or for a container's servers.
func (k *kernel) processEnded(p *process, status *unix.WaitStatus) {
	s := &k.stopping
	if p == k.main {
		s.status, s.signalAt = status, k.clock.Now+passOnNanos
		if status.Signaled() && status.Signal() == unix.SIGTERM {
			s.signalAt = k.clock.Now
		}
	}
	s.servers = without(s.servers, p)
	awaited := k.processes
	if k.container != nil {
		awaited = s.servers
	}
	if s.status != nil && (!s.asked || len(awaited) == 0) {
		k.exit = s.status
	}
}

// signalRest sends SIGTERM to the processes that nobody is left to pass it on to. It returns when it must be called again, or 0.
func (k *kernel) signalRest() (next int64) {
	s := &k.stopping
	if s.status == nil || k.clock.Now < s.signalAt {
		return s.signalAt
	}
	for _, p := range slices.Clone(k.processes) {
		isCandidate := p.parent == nil
		if k.container != nil {
			isCandidate = slices.Contains(s.servers, p)
		}
		if !isCandidate || slices.Contains(s.signaled, p) {
			continue
		}
		s.signaled = append(s.signaled, p)
		if group, err := unix.Getpgid(p.pid()); err == nil && (k.container != nil || group != s.group) {
			p.kill(unix.SIGTERM)
		}
	}
	return 0
}

// earlier returns the earlier of two times, of which 0 is never.
func earlier(a, b int64) int64 { return min(cmp.Or(a, b), cmp.Or(b, a)) }
