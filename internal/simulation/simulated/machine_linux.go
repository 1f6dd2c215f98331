//go:build !whitewater_portable

package simulated

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"os"
	"strings"
	"syscall"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/ports"
)

// Machine implements machine.Machine. Files and links are those of the local machine.
type Machine struct {
	*local.Machine
	conductor *Conductor
	host      *host // on which its processes run
}

// Machine returns a machine that works in a folder.
func (c *Conductor) Machine(folder string, log *slog.Logger) *Machine {
	return &Machine{Machine: local.New(folder, log), conductor: c, host: c.network.own}
}

// Host implements machine.Hosts.
func (m *Machine) Host(member string) (machine.Machine, error) {
	m.conductor.mu.Lock()
	defer m.conductor.mu.Unlock()
	h, err := m.conductor.network.add(member)
	return &Machine{Machine: m.Machine, conductor: m.conductor, host: h}, err
}

// OpenSite is a cluster.Spec.Site with one machine for everything.
func (c *Conductor) OpenSite(_ context.Context, spec cluster.Spec) (*cluster.Site, error) {
	m := c.Machine(spec.NodesDir(), spec.Log)
	m.Fabric.Dial = c.dial
	return &cluster.Site{Machines: []machine.Machine{m}, Shared: m.Fabric}, nil
}

// Describe implements machine.Machine.
func (m *Machine) Describe() machine.Description {
	d := m.Machine.Describe()
	d.Name, d.IP = "the simulation", toNetip(m.host.ip)
	return d
}

// Start implements machine.Machine.
func (m *Machine) Start(c machine.Command) (machine.Process, error) { return m.start(c, nil, nil) }

// StartWithStreams starts a process whose standard input and output are the returned pipes.
func (m *Machine) StartWithStreams(c machine.Command) (p machine.Process, in, out net.Conn, err error) {
	in, stdin := net.Pipe()
	out, stdout := net.Pipe()
	p, err = m.start(c, nil, streams{stdin, stdout})
	return p, in, out, err
}

// Run implements machine.Machine.
func (m *Machine) Run(ctx context.Context, c machine.Command) (string, error) {
	c.Name, c.Log = cmp.Or(c.Name, "."), fmt.Sprintf("output-%d", m.conductor.number())
	p, err := m.launch(c, nil, nil)
	if err != nil {
		return "", err
	}
	defer os.Remove(p.logPath)
	m.conductor.mu.Lock()
	p.brief = true
	m.conductor.mu.Unlock()
	select {
	case <-p.Done():
	case <-ctx.Done():
		return "", errors.Join(ctx.Err(), p.Kill(ctx))
	}
	output, err := os.ReadFile(p.logPath)
	if exit, _ := p.Exit(); exit.Status != succeeded {
		return "", fmt.Errorf("%s: %s", exit.Status, strings.TrimSpace(string(output)))
	}
	return string(output), err
}

// firstReserved is the port before the first one that Reserve returns.
const firstReserved = 20_000

// Reserve implements machine.Machine. It is always a TCP port, because this program has no Unix sockets.
func (m *Machine) Reserve(context.Context, string) (machine.Port, error) {
	return m.reserve(firstReserved + m.conductor.number()), nil
}

// Reclaim implements machine.Reclaimer.
func (m *Machine) Reclaim(port uint16) (machine.Port, error) { return m.reserve(int(port)), nil }

// ReservePorts reserves all ports of a member, at the address of its host. The only private address that a host can have is that of its eth0.
func (m *Machine) ReservePorts(_ context.Context, request ports.Request) (all []machine.Port, err error) {
	if request.Private != nil {
		m.conductor.mu.Lock()
		m.host.ip = m.host.ip.Ethernet()
		m.conductor.mu.Unlock()
	}
	addresses := request.Earlier
	if len(addresses) == 0 || addresses[0].Addr() != toNetip(m.host.ip) {
		addresses, err = m.choosePorts(request.Layout)
	}
	for i, addr := range addresses {
		if request.Layout[i].Fixed == 0 { // a fixed number doesn't identify a host
			m.reserve(int(addr.Port()))
		}
		all = append(all, machine.Port{Network: "tcp", Addr: addr.String(), Near: addr.String()})
	}
	return all, err
}

// choosePorts returns addresses for a layout. Only fixed numbers are shared with other hosts.
func (m *Machine) choosePorts(layout ports.Layout) (addresses []netip.AddrPort, err error) {
	tried := map[uint16]bool{}
	isTaken := func(number uint16) bool {
		m.conductor.mu.Lock()
		defer m.conductor.mu.Unlock()
		return tried[number] || m.conductor.network.reserved[int(number)] != nil
	}
	chosen, err := layout.Reserve(func(number uint16, fixed bool) (ports.Reservation, error) {
		if number == 0 {
			// Growing gaps leave room for any offset, also a negative one.
			number = firstReserved
			for gap := uint16(1); isTaken(number); gap++ {
				number += gap
			}
		}
		if !fixed && isTaken(number) {
			return ports.Reservation{}, syscall.EADDRINUSE
		}
		tried[number] = true
		return ports.Reservation{Addr: netip.AddrPortFrom(toNetip(m.host.ip), number), Closer: io.NopCloser(nil)}, nil
	})
	for _, port := range chosen {
		addresses = append(addresses, port.Addr)
	}
	return addresses, err
}

func (m *Machine) reserve(port int) machine.Port {
	m.conductor.mu.Lock()
	defer m.conductor.mu.Unlock()
	m.conductor.network.reserved[port] = m.host
	addr := toTCP(m.host.ip.At(port)).String()
	return machine.Port{Network: "tcp", Addr: addr, Near: addr}
}

// Close implements machine.Machine.
func (m *Machine) Close() error {
	m.conductor.between(func() {
		for _, p := range m.conductor.running() {
			if p.machine.Machine == m.Machine {
				p.kill()
			}
		}
	})
	return m.Machine.Close()
}
