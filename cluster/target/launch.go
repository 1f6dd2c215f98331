package target

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/members"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/links"
	"github.com/whitewater-kv/whitewater/internal/procs"
)

const (
	closeTimeout = time.Minute
	setupTimeout = 30 * time.Second // for one try
	logName      = "member.log"
	dataName     = "data"
	// SourceFile is the name of the target file's copy in the run's folder.
	SourceFile = "target.yaml"
)

// Driver returns the driver of the store, used at one of its levels; "" = the default one.
func (s *Store) Driver(level string) cluster.Driver {
	return cluster.Driver{Name: s.Name, Doc: s.Doc, Launch: func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		claimed, err := s.Level(level)
		if err != nil {
			return nil, err
		}
		c, err := s.launch(ctx, spec)
		if err == nil {
			c.Lossy = claimed.Writes == Lossy
		}
		return c, err
	}}
}

// system is a running cluster.
type system struct {
	*Store
	spec      cluster.Spec
	epoch     time.Time // wall clock when Since was zero
	addresses addresses
	members   members.Processes
	probes    map[history.NodeID]*prober
	fabric    *links.Fabric
	held      []io.Closer // reserved ports
	networks  networks    // of the members, if each has its own
	setup     Probe       // the program that prepares the cluster; the zero value after it has succeeded
	family    string      // marks all processes that members start
}

func (s *Store) launch(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
	if spec.Nodes == 0 {
		spec.Nodes = max(s.Nodes, 1)
	}
	spec, err := members.Prepared(spec)
	if err != nil {
		return nil, err
	}
	ctx, cancel := members.Launching(ctx)
	defer cancel()
	r := &system{Store: s, spec: spec, epoch: time.Now().Add(-spec.Since()), members: members.Processes{},
		probes: map[history.NodeID]*prober{}, fabric: links.New(spec.Log), networks: networks{}, family: rand.Text()}
	r.addresses = addresses{store: s, link: r.link}
	if err := r.start(ctx); err != nil {
		return nil, errors.Join(err, r.close())
	}
	return r.cluster(), nil
}

func (r *system) start(ctx context.Context) error {
	if r.spec.Own != nil {
		if err := r.spec.Own(procs.Family, r.relatives()); err != nil {
			return err
		}
	}
	if len(r.Source) > 0 {
		if err := os.WriteFile(filepath.Join(r.spec.Dir, SourceFile), r.Source, 0o644); err != nil {
			return members.Environment("copy the target file", err)
		}
	}
	if err := r.reserve(); err != nil {
		return err
	}
	if r.spec.Net {
		if err := r.separate(ctx); err != nil {
			return err
		}
	}
	for i := range r.addresses.all {
		if err := r.prepare(&r.addresses.all[i]); err != nil {
			return err
		}
	}
	for _, p := range r.addresses.all {
		if err := r.members[p.id].Start(); err != nil {
			return err
		}
	}
	return r.await(ctx)
}

// relatives is the entry for all processes that members start.
func (r *system) relatives() string { return r.family + " " + filepath.Join(r.spec.Dir, "nodes") }

// reserve chooses the members' folders and ports.
func (r *system) reserve() error {
	for i := range r.spec.Nodes {
		id := history.NodeID(fmt.Sprintf("n%d", i+1))
		p := place{id: id, data: filepath.Join(r.spec.Dir, "nodes", string(id), dataName), ports: map[string]string{}}
		for _, name := range r.Ports {
			address, held, err := members.ReservePort()
			if err != nil {
				return members.Environment("launch "+string(id), err)
			}
			p.ports[name] = address
			r.held = append(r.held, held)
		}
		r.addresses.all = append(r.addresses.all, p)
	}
	return nil
}

// link opens a link from one member to a port of another one.
func (r *system) link(from, to history.NodeID, address string) (string, error) {
	if r.spec.Direct || r.spec.Net {
		return address, nil
	}
	return r.fabric.Listen(from, to, "tcp", address)
}

// prepare makes a member's folder and files, and the command that starts it.
func (r *system) prepare(p *place) error {
	var wrong error
	full := func(text string) string {
		text, err := expand(text, func(name string) (string, error) { return r.addresses.value(p, name) })
		wrong = errors.Join(wrong, err)
		return text
	}
	folder := filepath.Dir(p.data)
	m := &members.Member{Command: procs.Command{Name: string(p.id), Dir: folder, Log: filepath.Join(folder, logName), Own: r.spec.Own,
		Env: []string{"PATH=" + os.Getenv("PATH"), "HOME=" + os.Getenv("HOME"), "TMPDIR=" + os.TempDir(), procs.FamilyVariable + "=" + r.family}}}
	m.Disk = members.DiskOf(p.id, p.data, r.spec)
	r.members[p.id] = m
	if err := os.MkdirAll(p.data, 0o755); err != nil {
		return members.Environment("prepare "+m.Name, err)
	}
	m.Path = full(r.Command[0])
	for _, arg := range r.Command[1:] {
		m.Args = append(m.Args, full(arg))
	}
	for _, name := range slices.Sorted(maps.Keys(r.Env)) {
		m.Env = append(m.Env, name+"="+full(r.Env[name]))
	}
	if r.Setup != nil && len(r.probes) == 0 {
		r.setup = Probe{Command: r.Setup}.with(full)
	}
	r.probes[p.id] = &prober{address: p.ports[r.Ports[0]], env: m.Env, dir: folder, ready: r.Ready.with(full), leader: r.Leader.with(full),
		network: r.networks[p.id]}
	files := map[string]string{"args": m.Script()}
	for name, text := range r.Files {
		files[name] = full(text)
	}
	if wrong != nil {
		return fmt.Errorf("prepare %s: %w", m.Name, wrong)
	}
	m.Path, m.Args = r.networks.enter(p.id, m.Path, m.Args)
	for name, text := range files {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o644); err != nil {
			return members.Environment("prepare "+m.Name, err)
		}
	}
	return nil
}

// await waits until all members are ready and, if they say which one leads, until one does. It ends when a member dies, or
// doesn't listen and has nothing to do.
func (r *system) await(ctx context.Context) error {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	var what error
	wait := r.newWait(usualPatience)
	for {
		now := r.missing(ctx)
		if now == nil {
			return nil
		}
		if deadline, _ := ctx.Deadline(); what == nil || ctx.Err() == nil && time.Now().Before(deadline) { // the last question may have been cut short
			what = now
		}
		for _, p := range r.addresses.all {
			if err := r.members[p.id].Died(); err != nil {
				if strings.Contains(strings.ToLower(strings.Join(err.Tail, "\n")), "address already in use") {
					err.Hint = "the port is reserved for this member: the server must set SO_REUSEADDR before it listens"
				}
				return err
			}
		}
		if err := wait.goOn(ctx, what); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return &cluster.EnvironmentError{Doing: "launch " + r.Name, Err: fmt.Errorf("%w: %w", what, ctx.Err()), Tail: r.tails(),
				Hint: "ready and leader in the target file say what is waited for"}
		case <-tick.C:
		}
	}
}

// missing returns what the cluster still lacks, or nil.
func (r *system) missing(ctx context.Context) error {
	for _, p := range r.addresses.all {
		if err := r.probes[p.id].isReady(ctx); err != nil {
			return fmt.Errorf("%s isn't ready: %w", p.id, err)
		}
	}
	if !r.setup.zero() {
		ctx, cancel := context.WithTimeout(ctx, setupTimeout)
		defer cancel()
		if _, err := r.probes[r.addresses.all[0].id].run(ctx, r.setup); err != nil {
			return fmt.Errorf("the setup failed: %w", err)
		}
		r.setup = Probe{}
	}
	for _, p := range r.addresses.all {
		r.status(ctx, p.id)
	}
	if !r.leaderless() && r.leader() == "" {
		return errors.New("no member leads, or several do")
	}
	return nil
}

func (r *system) tails() (lines []string) {
	for _, p := range r.addresses.all {
		for _, line := range r.members[p.id].Tail(3) {
			lines = append(lines, string(p.id)+": "+line)
		}
	}
	return lines
}

// close ends everything, in any state.
func (r *system) close() error {
	ctx, cancel := context.WithTimeout(context.Background(), closeTimeout)
	defer cancel()
	var errs []error
	for _, m := range r.members {
		errs = append(errs, m.End(ctx))
	}
	_, err := procs.Cleanup(ctx, []procs.Owned{{Kind: procs.Family, What: r.relatives()}})
	errs = append(errs, err, r.fabric.Close(), r.networks.close())
	for _, port := range r.held {
		port.Close()
	}
	for _, p := range r.addresses.all {
		if !r.spec.KeepData {
			errs = append(errs, os.RemoveAll(p.data))
		}
	}
	return errors.Join(errs...)
}
