package local

import (
	"context"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/links"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
)

// socketPathBytes is less than Linux's limit of 108 bytes for the path of a Unix socket.
const socketPathBytes = 100

// Reserve implements machine.Machine. On Linux, it prefers a Unix socket, because no other program can take that. Other systems
// can't reach a socket with a long path. They always get a port, so that measurements don't depend on the name of the directory.
func (m *Machine) Reserve(_ context.Context, socket string) (machine.Port, error) {
	if socket == "" || !platform.Linux {
		return m.Reclaim(0)
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	path, err := m.socketPath(socket)
	if err != nil {
		return machine.Port{}, err
	}
	m.sockets = append(m.sockets, socket)
	return machine.Port{Network: "unix", Addr: path, Near: path}, nil
}

// Reclaim implements machine.Reclaimer. Port 0 is any that is free.
func (m *Machine) Reclaim(port uint16) (machine.Port, error) {
	addr, held, err := reservePort(m.IP.As4(), port)
	if err != nil {
		return machine.Port{}, fmt.Errorf("reserve a port at %s: %w", m.IP, err)
	}
	return m.hold(addr, held), nil
}

// socketPath returns a path to a socket that is short enough for this process. Members use names relative to their working directory.
func (m *Machine) socketPath(socket string) (string, error) {
	path := filepath.Join(m.folder, socket)
	if len(path) <= socketPathBytes {
		return path, nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return "", err
	}
	dir, err := os.Open(filepath.Dir(path))
	if err != nil {
		return "", err
	}
	m.held = append(m.held, dir)
	return fmt.Sprintf("/proc/self/fd/%d/%s", dir.Fd(), filepath.Base(path)), nil
}

// Links implements machine.Machine.
func (m *Machine) Links() machine.Links { return fabricLinks{m.Fabric} }

// fabricLinks implements machine.Links.
type fabricLinks struct{ *links.Fabric }

// Listen opens a link, which also carries UDP if it connects two members.
func (f fabricLinks) Listen(from, to history.NodeID, network, addr string) (string, error) {
	peer, err := netip.ParseAddrPort(addr)
	if err != nil || from == history.Clients {
		return f.Fabric.Listen(from, to, network, addr)
	}
	return f.ListenPeer(from, to, peer)
}

func (f fabricLinks) Proxy(from history.NodeID, routes []machine.Route) (string, error) {
	for _, r := range routes {
		f.Host(r.Name, r.Node, r.Network, r.Addr)
	}
	return f.ForwardProxy(from)
}
