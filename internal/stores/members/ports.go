package members

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/machine/ports"
)

// Reserve reserves a port for the member; the first one is for clients. If socket isn't "", it may be a Unix socket with this name in the
// member's folder.
func (m *Member) Reserve(ctx context.Context, socket string) (machine.Port, error) {
	if socket != "" {
		socket = filepath.Join(m.Name, socket)
	}
	port, err := m.Machine.Reserve(ctx, socket)
	if err != nil {
		return port, Environment("launch "+m.Name, err)
	}
	m.ports = append(m.ports, port)
	return port, nil
}

// ReserveAgain reserves the TCP port at an address that the member has had before. It reserves any port if the address is empty or that of
// another machine, or if the machine can't be asked for a certain one.
func (m *Member) ReserveAgain(ctx context.Context, addr string) (machine.Port, error) {
	earlier, err := netip.ParseAddrPort(addr)
	reclaimer, can := m.Machine.(machine.Reclaimer)
	if err != nil || !can || earlier.Addr() != m.Machine.Describe().IP {
		return m.Reserve(ctx, "")
	}
	port, err := reclaimer.Reclaim(earlier.Port())
	if err != nil {
		return port, Environment("give "+m.Name+" its earlier address "+addr, err)
	}
	m.ports = append(m.ports, port)
	return port, nil
}

// layoutReserver is a machine that can reserve ports with fixed and derived numbers.
type layoutReserver interface {
	ReservePorts(context.Context, ports.Request) ([]machine.Port, error)
}

// ReservePorts reserves all ports of a member at once, which fixed and derived numbers need.
func (m *Member) ReservePorts(ctx context.Context, request ports.Request) ([]machine.Port, error) {
	reserver, can := m.Machine.(layoutReserver)
	if !can {
		return nil, Environment("launch "+m.Name, fmt.Errorf("%s can't reserve fixed or derived ports", m.Machine.Describe().Name))
	}
	reserved, err := reserver.ReservePorts(ctx, request)
	if err != nil {
		return nil, Environment("launch "+m.Name, err)
	}
	m.ports, m.private = append(m.ports, reserved...), request.Private
	return reserved, nil
}

// Dial connects to the member at the Addr of one of its ports. It bypasses the links.
func (m *Member) Dial(ctx context.Context, addr string) (net.Conn, error) {
	i := slices.IndexFunc(m.ports, func(p machine.Port) bool { return p.Addr == addr })
	switch {
	case i < 0:
		return nil, fmt.Errorf("%s is not an address of %s", addr, m.Name)
	case m.network != nil:
		conn, err := m.dialInside(ctx, addr)
		return conn, budget.Process.Observe(err)
	}
	return budget.Dial(ctx, m.ports[i].Network, m.ports[i].Near)
}

// Accepts returns why the member's port for clients accepts no connection, or nil.
func (m *Member) Accepts(ctx context.Context) error {
	port := m.ports[0]
	if port.Accepts != nil {
		return budget.Process.Observe(port.Accepts(ctx))
	}
	conn, err := m.Dial(ctx, port.Addr)
	if err != nil {
		return err
	}
	m.findPorts()
	return conn.Close()
}
