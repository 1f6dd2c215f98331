package simulated

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// Machine implements machine.Machine. Files and links are those of the local machine.
type Machine struct {
	*local.Machine
	conductor *Conductor
}

// Machine returns a machine that works in a folder.
func (c *Conductor) Machine(folder string, log *slog.Logger) *Machine {
	return &Machine{Machine: local.New(folder, log), conductor: c}
}

// OpenSite is a cluster.Spec.Site with one machine for everything.
func (c *Conductor) OpenSite(_ context.Context, spec cluster.Spec) (*cluster.Site, error) {
	m := c.Machine(spec.NodesDir(), spec.Log)
	return &cluster.Site{Machines: []machine.Machine{m}, Shared: m.Fabric}, nil
}

// Describe implements machine.Machine.
func (m *Machine) Describe() machine.Description {
	d := m.Machine.Describe()
	d.Name = "the simulation"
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

// Reserve implements machine.Machine. There are no Unix sockets.
func (m *Machine) Reserve(context.Context, string) (machine.Port, error) {
	addr := fmt.Sprintf("%s:%d", m.IP, firstReserved+m.conductor.number())
	return machine.Port{Network: "tcp", Addr: addr, Near: addr}, nil
}

// Close implements machine.Machine.
func (m *Machine) Close() error {
	m.conductor.between(func() {
		for _, p := range m.conductor.running() {
			if p.machine == m {
				p.kill()
			}
		}
	})
	return m.Machine.Close()
}
