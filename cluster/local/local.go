// Package local is the machine that this program runs on. Agents on other hosts use it, too.
package local

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/links"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// closeTimeout limits the time for ending all processes.
const closeTimeout = 10 * time.Second

// Machine implements machine.Machine. Its exported fields are set before it is used.
type Machine struct {
	// IP is the address of its ports.
	IP netip.Addr
	// Temp is the TMPDIR of its processes.
	Temp string
	// Own is called with everything that may outlive this program; nil = not needed.
	Own func(kind, what string) error
	// Fabric has the links that start here.
	Fabric *links.Fabric

	folder string
	family string // marks the processes that commands with Forks start

	mu        sync.Mutex
	closed    bool
	forked    bool // family is in use
	processes []*Process
	sockets   []string    // names of reserved Unix sockets
	held      []io.Closer // reserved ports, and folders of sockets
}

// New returns a machine that works in a folder, given by its full path, and listens on 127.0.0.1.
func New(folder string, log *slog.Logger) *Machine {
	return &Machine{
		IP:     netip.AddrFrom4([4]byte{127, 0, 0, 1}),
		Temp:   os.TempDir(),
		Fabric: links.New(log),
		folder: folder,
		family: rand.Text(),
	}
}

// Describe implements machine.Machine.
func (m *Machine) Describe() machine.Description {
	return machine.Description{Name: "this machine", Folder: m.folder, IP: m.IP}
}

// Start implements machine.Machine.
func (m *Machine) Start(c machine.Command) (machine.Process, error) {
	return m.StartWith(c, procs.Start)
}

// StartWith starts a process by another function than procs.Start.
func (m *Machine) StartWith(c machine.Command, start func(procs.Command) (*procs.Process, error)) (machine.Process, error) {
	command, err := m.prepare(c)
	if err != nil {
		return nil, err
	}
	command.Tree = true // the server may be behind a script, an init process, or a supervisor
	command.Ports = c.Ports
	m.forget(c.Name)
	if err := procs.AppendToLog(command.Log, c.Preface); err != nil {
		return nil, err
	}
	started, err := start(command)
	if err != nil {
		return nil, err
	}
	p := &Process{Process: started, name: c.Name}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return nil, errors.Join(fmt.Errorf("start %s: the machine is closed", c.Name), p.Kill(context.Background()))
	}
	m.processes = append(m.processes, p)
	return p, nil
}

// Run implements machine.Machine.
func (m *Machine) Run(ctx context.Context, c machine.Command) (string, error) {
	command, err := m.prepare(c)
	if err != nil {
		return "", err
	}
	words := command.Words()
	cmd := exec.CommandContext(ctx, words[0], words[1:]...)
	cmd.Env, cmd.Dir = command.Env, command.Dir
	cmd.WaitDelay = time.Second
	var output strings.Builder
	cmd.Stdout, cmd.Stderr = &output, &output
	err = procs.Run(cmd)
	if ctx.Err() != nil {
		return "", ctx.Err()
	}
	if err != nil && !errors.Is(err, exec.ErrWaitDelay) {
		return "", fmt.Errorf("%w: %s", err, strings.TrimSpace(output.String()))
	}
	return output.String(), nil
}

// prepare makes a command's folder, and completes the command.
func (m *Machine) prepare(c machine.Command) (procs.Command, error) {
	dir, err := m.Path(c.Name)
	if err != nil {
		return procs.Command{}, err
	}
	env := []string{"PATH=" + os.Getenv("PATH"), "HOME=" + os.Getenv("HOME"), "TMPDIR=" + m.Temp}
	if c.Forks {
		if err := m.ownFamily(); err != nil {
			return procs.Command{}, err
		}
		env = append(env, procs.FamilyVariable+"="+m.family)
	}
	return procs.Command{
		Name: c.Name,
		Path: c.Path,
		Args: c.Args,
		Env:  append(env, c.Env...), // the last value of a name counts
		Dir:  dir,
		Log:  filepath.Join(dir, filepath.Base(c.Log)),
		Own:  m.Own,

		Wrapper:    c.Wrapper,
		WholeLines: c.WholeLines,
	}, os.MkdirAll(dir, 0o755)
}

// Path returns the full path of a file. A name can't lead out of the machine's folder.
func (m *Machine) Path(name string) (string, error) {
	if !filepath.IsLocal(name) {
		return "", fmt.Errorf("%q is not in the machine's directory", name)
	}
	return filepath.Join(m.folder, name), nil
}

// ownFamily records the family before its first process starts.
func (m *Machine) ownFamily() error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.forked && m.Own != nil {
		if err := m.Own(procs.Family, m.familyEntry()); err != nil {
			return err
		}
	}
	m.forked = true
	return nil
}

func (m *Machine) familyEntry() string { return m.family + " " + m.folder }

// forget releases the ended processes of a folder, and removes their sockets. etcd 3.4 doesn't start if they exist.
func (m *Machine) forget(name string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.processes = slices.DeleteFunc(m.processes, func(p *Process) bool {
		if _, ended := p.Exit(); !ended || p.name != name {
			return false
		}
		p.clock.close()
		return true
	})
	for _, socket := range m.sockets {
		if filepath.Dir(socket) == name {
			os.Remove(filepath.Join(m.folder, socket)) // usually it doesn't exist
		}
	}
}

// Install implements machine.Machine: the file is already there.
func (*Machine) Install(_ context.Context, path string) (string, error) { return path, nil }

// Send implements machine.Machine: its folder is the run's own.
func (*Machine) Send(context.Context, string) error { return nil }

// Fetch implements machine.Machine: its folder is the run's own.
func (*Machine) Fetch(context.Context, string) error { return nil }

// Time implements machine.Machine.
func (*Machine) Time(_ context.Context, at time.Time) (time.Time, error) { return at, nil }

// Close ends the processes first, so that they can't do anything after their links have healed. Later calls do nothing.
func (m *Machine) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.closed {
		return nil
	}
	m.closed = true
	errs := parallel.Map(m.processes, func(p *Process) error {
		defer p.clock.close()
		return p.Kill(ctx)
	})
	if m.forked {
		errs = append(errs, procs.EndFamily(ctx, m.familyEntry()))
	}
	for _, socket := range m.sockets {
		os.Remove(filepath.Join(m.folder, socket)) // only a killed process leaves it
	}
	for _, held := range m.held {
		held.Close()
	}
	return errors.Join(append(errs, m.Fabric.Close())...)
}
