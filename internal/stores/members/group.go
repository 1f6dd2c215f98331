package members

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/machine/links"
	"github.com/whitewater-kv/whitewater/internal/machine/packets"
	"github.com/whitewater-kv/whitewater/internal/machine/parallel"
	"github.com/whitewater-kv/whitewater/internal/machine/valuetrace"
)

// closeTimeout limits the time to end the members and fetch their files.
const closeTimeout = time.Minute

// Group is the members of one cluster, on the machines of its site.
type Group struct {
	Processes

	spec   cluster.Spec
	order  []*Member       // without those that Attach added
	here   machine.Machine // the harness's machine
	fabric *links.Fabric   // its links, where those of clients start
	site   *cluster.Site
	tracer *valuetrace.Tracer // nil = values aren't traced

	messages cluster.Messages // nil = they aren't read
	packets  *packets.Network // nil = links need no packets
	networks []io.Closer      // of members that have their own, with the ports there
	closed   sync.Once

	stopFollowing []func() // together, they end the search for listening ports

	mu       sync.Mutex
	outposts []cluster.Outpost // in use by load generators
}

// Open opens the site of a spec that Prepared has returned, and gives each member its folder, its machine, and its disk.
func Open(ctx context.Context, spec cluster.Spec, all []*Member) (*Group, error) {
	here := local.New(spec.NodesDir(), spec.Log)
	here.Own = spec.Own
	g := &Group{Processes: Processes{}, spec: spec, order: all, here: here, fabric: here.Fabric}
	g.site = &cluster.Site{Machines: []machine.Machine{g.here}}
	if err := g.open(ctx); err != nil {
		return nil, errors.Join(err, g.Close())
	}
	return g, nil
}

func (g *Group) open(ctx context.Context) error {
	for _, m := range g.order {
		if err := g.Attach(m); err != nil {
			return err
		}
	}
	if g.spec.Site != nil {
		site, err := g.spec.Site(ctx, g.spec)
		if err != nil {
			return err
		}
		g.site = site
	}
	if len(g.site.Machines) == 0 {
		return errors.New("launch: the site has no machines")
	}
	if g.site.Shared != nil {
		_ = g.here.Close() // nothing was started or opened there
		g.here, g.fabric = g.site.Machines[0], g.site.Shared
	}
	if g.site.Shared != nil || g.spec.Site == nil { // other machines have their own links and disks
		g.tracer = valuetrace.From(ctx)
		g.fabric.Tracer = g.tracer
	}
	for i, m := range g.order {
		m.tracer = g.tracer
		m.Machine = g.site.Machines[i%len(g.site.Machines)]
		if hosts, can := m.Machine.(machine.Hosts); can {
			host, err := hosts.Host(m.Name)
			if err != nil {
				return Environment("prepare "+m.Name, err)
			}
			m.Machine = host
		}
	}
	return g.addDisks(ctx)
}

// Attach adds a process that runs beside the clients, such as a proxy, and makes its folder.
func (g *Group) Attach(m *Member) error {
	m.Machine = g.here
	m.Dir = filepath.Join(g.spec.NodesDir(), m.Name)
	if err := makeWritable(m.Dir); err != nil {
		return Environment("prepare "+m.Name, err)
	}
	g.Processes[m.ID()] = m
	return nil
}

// makeWritable creates a folder and checks that a file can be written there.
func makeWritable(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	probe := filepath.Join(dir, ".writable")
	defer os.Remove(probe)
	return os.WriteFile(probe, make([]byte, 4096), 0o600)
}

// Send copies a file or folder of the run to the machines of all members.
func (g *Group) Send(ctx context.Context, name string) error {
	return each(g.site.Machines, func(m machine.Machine) error { return m.Send(ctx, name) })
}

// Install makes a program available to all members, so that Member.Machine.Install needn't wait later.
func (g *Group) Install(ctx context.Context, path string) error {
	return each(g.site.Machines, func(m machine.Machine) error {
		_, err := m.Install(ctx, path)
		return err
	})
}

// IPs returns the addresses on which members listen.
func (g *Group) IPs() (all []net.IP) {
	for _, m := range g.site.Machines {
		all = append(all, m.Describe().IP.AsSlice())
	}
	for _, m := range g.order {
		if ip := m.Machine.Describe().IP.AsSlice(); !slices.ContainsFunc(all, net.IP(ip).Equal) {
			all = append(all, ip)
		}
	}
	return all
}

// FilesInPlace reports whether the members work in the run's own folder, so that a driver can change their files there.
func (g *Group) FilesInPlace() bool {
	return !slices.ContainsFunc(g.site.Machines, func(m machine.Machine) bool { return m.Describe().Folder != g.spec.NodesDir() })
}

// AddLevers gives a cluster all levers that the machines and their site have. The members must have been started.
func (g *Group) AddLevers(c *cluster.Cluster) {
	c.Process, c.Usage, c.Logs = g.Processes, g.Usage, logLever{g.Processes}
	if g.allHave(func(p machine.Process) bool { return p.Clock() != nil }) {
		c.Clock = clockLever{g.Processes}
	}
	if g.allHave(func(p machine.Process) bool { return p.Limits() != nil }) {
		c.Limits = limitLever{g.Processes}
	}
	if g.spec.Disks && g.order[0].Disk != nil {
		disks := g.settledDisks()
		if c.Disks = disks; disks.haveTraps() {
			c.Traps = disks
		}
	}
	if !g.spec.Direct {
		c.Network, c.Connections = networkLever{g}, networkLever{g}
		c.Messages, c.HoldNext = g.messages, networkLever{g}.holdNext
	}
	if g.packets != nil {
		c.Packets = g.packets
	}
	for _, m := range g.site.Machines {
		c.Detour = cmp.Or(c.Detour, m.Describe().Detour)
	}
	if g.site.AddLevers != nil {
		g.site.AddLevers(c)
	}
}

func (g *Group) allHave(has func(machine.Process) bool) bool {
	for _, m := range g.Processes {
		if p, err := m.Process(); err != nil || !has(p) {
			return false
		}
	}
	return true
}

// Close ends everything, in any state. The members' logs stay in the run's folder, and with Spec.KeepData, all their files. Later
// calls do nothing.
func (g *Group) Close() (err error) {
	g.closed.Do(func() { err = g.close() })
	return err
}

func (g *Group) close() error {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	all := slices.Collect(maps.Values(g.Processes))
	errs := []error{each(all, func(m *Member) error { return m.close(ctx, g.spec.KeepData) })}
	for _, stop := range g.stopFollowing {
		stop()
	}
	errs = append(errs, each(all, (*Member).unlinked), each(g.site.Machines, machine.Machine.Close))
	if g.site.Close != nil {
		errs = append(errs, g.site.Close())
	}
	errs = append(errs, g.here.Close()) // which may be the second time
	if g.packets != nil {
		errs = append(errs, g.packets.Close())
	}
	for _, network := range g.networks {
		errs = append(errs, network.Close())
	}
	if !g.spec.KeepData {
		errs = append(errs, each(all, func(m *Member) error { return os.RemoveAll(filepath.Join(m.Dir, machine.Data)) }))
	}
	return errors.Join(errs...)
}

// each calls do for all values at the same time.
func each[T any](all []T, do func(T) error) error { return errors.Join(askEach(all, do)...) }

// askEach is parallel.Map, but needs no goroutine for a single value. Most links have one carrier, which faults poll.
func askEach[T, A any](all []T, ask func(T) A) []A {
	if len(all) == 1 {
		return []A{ask(all[0])}
	}
	return parallel.Map(all, ask)
}
