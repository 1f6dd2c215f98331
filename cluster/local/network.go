package local

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/links"
	"github.com/whitewater-kv/whitewater/internal/machine/platform"
)

// socketPathBytes is less than the shortest path limit of a Unix socket (104 on macOS).
const socketPathBytes = 100

// Reserve implements machine.Machine. It prefers a Unix socket, because no other program can take that.
func (m *Machine) Reserve(_ context.Context, socket string) (machine.Port, error) {
	if socket == "" {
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
	m.mu.Lock()
	defer m.mu.Unlock()
	addr, held, err := reservePort(m.IP.As4(), port)
	if err != nil {
		return machine.Port{}, fmt.Errorf("reserve a port at %s: %w", m.IP, err)
	}
	m.held = append(m.held, held)
	return machine.Port{Network: "tcp", Addr: addr, Near: addr}, nil
}

// socketPath returns a path to a socket that is short enough for this process. Members use names relative to their working directory.
func (m *Machine) socketPath(socket string) (string, error) {
	path := filepath.Join(m.folder, socket)
	if len(path) <= socketPathBytes {
		return path, nil
	}
	if !platform.Linux {
		return "", &cluster.EnvironmentError{
			Doing: "launch " + filepath.Dir(socket),
			Err:   fmt.Errorf("%s: longer than %d bytes, too long for a Unix socket", path, socketPathBytes),
			Hint:  "choose a shorter path",
		}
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

func (f fabricLinks) Proxy(from history.NodeID, routes []machine.Route) (string, error) {
	for _, r := range routes {
		f.Host(r.Name, r.Node, r.Network, r.Addr)
	}
	return f.ForwardProxy(from)
}
