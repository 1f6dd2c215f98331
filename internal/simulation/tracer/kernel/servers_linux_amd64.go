//go:build !whitewater_portable

package kernel

import (
	"encoding/binary"
	"slices"

	"golang.org/x/sys/unix"

	"github.com/whitewater-kv/whitewater/internal/machine/signals"
	"github.com/whitewater-kv/whitewater/internal/simulation/overlay/wire"
	"github.com/whitewater-kv/whitewater/internal/simulation/tracer"
)

// A server may run behind a script that hides how it ends. The tracer tells the conductor, by the rules of procs.serverWatch.

// beginServing is called when the process listens on a port. An earlier crash of the same program was then one of the server.
func (p *process) beginServing(port int) {
	k := p.kernel
	p.served = append(p.served, port)
	if status, crashed := k.earlyCrashes[p.program]; crashed {
		k.reportServer(status, p.served)
	}
	clear(k.earlyCrashes)
}

// noteAccept records that the process works for a listener, which it may have inherited.
func (p *process) noteAccept(listener *socket) {
	if port := listener.local.Port(); listener.isIP() && !slices.Contains(p.accepted, port) {
		p.accepted = append(p.accepted, port)
	}
}

// reportEnd is called for a process that has left the kernel's list, but still has its descriptors.
func (p *process) reportEnd(status unix.WaitStatus) {
	k := p.kernel
	crashed := status.Signaled() && slices.Contains(signals.Crashes, status.Signal())
	switch {
	case p == k.main: // the tracer ends in the same way
	case len(p.served) > 0 && status == 0:
		k.reportServer(status, slices.DeleteFunc(p.served, k.handOver))
	case len(p.served) > 0:
		k.reportServer(status, p.served)
	case crashed && len(p.accepted) > 0:
		k.reportServer(status, p.accepted)
	case crashed && !slices.ContainsFunc(k.processes, func(other *process) bool { return len(other.served) > 0 }):
		k.earlyCrashes[p.program] = status
	}
}

// handOver leaves a port to another process that listens on it, as the child of a daemon does, and reports whether there is one.
func (k *kernel) handOver(port int) bool {
	i := slices.IndexFunc(k.processes, func(p *process) bool { return slices.Contains(p.listeningPorts(), port) })
	if i >= 0 && !k.stopping.asked {
		k.processes[i].served = append(k.processes[i].served, port)
	}
	return i >= 0
}

// reportServer sends a wait status with the ports of its process, because only the conductor knows which ones are the member's.
func (k *kernel) reportServer(status unix.WaitStatus, ports []int) {
	var data []byte
	for _, port := range ports {
		data = binary.BigEndian.AppendUint16(data, uint16(port))
	}
	k.conductor.send(wire.Frame{Kind: tracer.ServerEnded, A: int64(status)}, data)
}

// listeningPorts returns the ports of the process's TCP listeners, in any order.
func (p *process) listeningPorts() (ports []int) {
	for _, f := range p.descriptors {
		if s, isSocket := f.object.(*socket); isSocket && s.state == listening && s.isIP() {
			ports = append(ports, s.local.Port())
		}
	}
	return ports
}
