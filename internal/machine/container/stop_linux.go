//go:build !whitewater_portable

package container

import (
	"slices"
	"sync"
	"syscall"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/procfs"
)

// gracefulStop sends SIGTERM to the program alone, as Docker does, because a script may have work to do before it stops its server. If
// the program ends first, the kernel would kill the server when init exits, so init signals the server and waits for it. Other processes
// aren't waited for, because scripts expect them to die with the container.
type gracefulStop struct {
	program int
	ports   []int

	mu      sync.Mutex
	servers []int // the processes that listened on the ports when a stop began
}

// begin finds the servers, and signals the program.
func (g *gracefulStop) begin() {
	g.mu.Lock()
	defer g.mu.Unlock()
	listeners, _ := procfs.Listeners(g.ports...)
	for _, pid := range procfs.PIDs() {
		if procfs.HasSocket(pid, listeners) && !slices.Contains(g.servers, pid) {
			g.servers = append(g.servers, pid)
		}
	}
	_ = syscall.Kill(g.program, syscall.SIGTERM) // it may have ended
}

// await is called when the program has ended, and returns when the servers have, too. The harness sees for itself how they exit.
func (g *gracefulStop) await(program syscall.WaitStatus) {
	const passOnDelay = 2 * time.Second // a program that has handled the signal has probably passed it on
	if program.Signal() != syscall.SIGTERM {
		signalAt := time.Now().Add(passOnDelay)
		g.awaitServers(func() bool { return time.Now().After(signalAt) })
	}
	for _, pid := range g.livingServers() {
		_ = syscall.Kill(pid, syscall.SIGTERM) // it may have ended since
	}
	g.awaitServers(func() bool { return false })
}

// awaitServers reaps children until no server is left, or it is time to give up.
func (g *gracefulStop) awaitServers(giveUp func() bool) {
	const pollInterval = 5 * time.Millisecond
	for {
		done := len(g.livingServers()) == 0 || giveUp()
		switch ended, _ := syscall.Wait4(-1, nil, syscall.WNOHANG, nil); { // it fails if no child is left
		case ended > 0:
		case done:
			return
		default:
			<-time.After(pollInterval)
		}
	}
}

func (g *gracefulStop) livingServers() []int {
	g.mu.Lock()
	defer g.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(g.servers), func(pid int) bool {
		_, _, alive := procfs.Living(pid)
		return !alive
	})
}
