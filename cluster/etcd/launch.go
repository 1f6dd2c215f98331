package etcd

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/etcd/member"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/links"
	"github.com/whitewater-kv/whitewater/internal/stores/etcdprofile"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// Driver launches etcd.
var Driver = cluster.Driver{
	Name: "etcd", Doc: "etcd: the built-in server, or any server binary from 3.4 on",
	Launch: Launch, Join: join, PowerCuts: powerCuts, Profile: etcdprofile.Of,
}

func powerCuts(ctx context.Context, l cluster.FileLog) (map[history.NodeID]*history.Disk, error) {
	return member.Disks(ctx, l.Log, l.Scratch, l.FileSystem, l.Seed, l.Since)
}

// sizes are the possible numbers of members. An even number tolerates no more failures than one member less.
var sizes = []int{1, 2, 3, 4, 5, 6, 7, 8, 9}

// launches limits the attempts to find free ports.
const launches = 5

// system is a running cluster.
type system struct {
	spec     cluster.Spec
	epoch    time.Time // wall clock when Since was zero
	token    string
	id       uint64 // the cluster's
	version  string
	programs []server // the first one is launched, the others are for upgrades
	foreign  bool     // an existing cluster, whose processes are unknown
	reserved bool     // only root may ask for the members' status
	order    []history.NodeID
	nodes    map[history.NodeID]*node
	fronts   map[history.NodeID]*front // by member; empty = no proxies
	group    *members.Group            // nil = foreign
	fabric   *links.Fabric             // the links of clients; nil = direct connections
	sent     *sent                     // what members told each other; nil = not known
	certs    *certificates             // nil = no TLS
	dials    *dialler
	shared   sharedStreams
	tool     string                     // restores snapshots; "" = not needed
	restored time.Duration              // when a snapshot was restored; what came before belongs to another cluster
	source   *Source                    // what members start from; nil = nothing
	data     *cluster.Data              // the same for the harness
	backup   backup                     // the source's snapshot, ready to be restored
	before   *member.Contents           // of the user's data; nil = not known
	probes   map[history.NodeID]*client // bypass the links, for Status and Admin

	firstRevision int64 // see cluster.API
	needsLogin    bool  // the user's data has authentication enabled
}

// Launch starts a new cluster and returns when all members answer and agree on a leader. Problems of the machine are
// returned as *cluster.EnvironmentError.
func Launch(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
	spec, err := defaults(spec)
	if err != nil {
		return nil, err
	}
	logClients(spec.ClientLog)
	all, err := programs(ctx, spec)
	if err != nil {
		return nil, err
	}
	source, err := sourceOf(ctx, spec, all[0].version)
	if err != nil {
		return nil, err
	}
	spec, drawn := varyForProgram(spec, all[0].binary)
	for attempt := 1; ; attempt++ {
		s := newSystem(spec)
		s.programs, s.source = slices.Clone(all), source
		err := s.launch(ctx)
		if err == nil {
			c := s.cluster()
			c.Settings = append(c.Settings, drawn...)
			return c, nil
		}
		err = errors.Join(err, s.close())
		if !errors.Is(err, errPortTaken) || attempt == launches || ctx.Err() != nil {
			return nil, err
		}
		spec.Log.Warn("a port was taken between choosing and using it; trying others", "err", err)
	}
}

func defaults(spec cluster.Spec) (cluster.Spec, error) {
	spec.Nodes = cmp.Or(spec.Nodes, 3)
	if !slices.Contains(sizes, spec.Nodes) {
		return spec, fmt.Errorf("launch: expected 1 to %d nodes, got %d", slices.Max(sizes), spec.Nodes)
	}
	if spec.Front != "" && !slices.Contains(fronts, spec.Front) {
		return spec, fmt.Errorf("launch: unknown proxy %q; allowed: %s", spec.Front, strings.Join(fronts, ", "))
	}
	if spec.AuthToken != "" && !slices.Contains(tokens, spec.AuthToken) {
		return spec, fmt.Errorf("launch: unknown token type %q; allowed: %s", spec.AuthToken, strings.Join(tokens, ", "))
	}
	spec = vary(spec)
	spec.Heartbeat = cmp.Or(spec.Heartbeat, 100*time.Millisecond)
	spec.Election = cmp.Or(spec.Election, 10*spec.Heartbeat)
	if spec.Election < 5*spec.Heartbeat || spec.Heartbeat < time.Millisecond {
		return spec, fmt.Errorf("launch: election timeout %v is too short: etcd needs at least five heartbeats of %v", spec.Election, spec.Heartbeat)
	}
	if spec.Preparing == nil {
		spec.Preparing = func(string, int64, int64) {}
	}
	if spec.Waiting == nil {
		spec.Waiting = func(string) {}
	}
	return members.Prepared(spec)
}

func newSystem(spec cluster.Spec) *system {
	random := make([]byte, 8)
	rand.Read(random) // never fails
	s := &system{spec: spec, token: "whitewater-" + hex.EncodeToString(random), nodes: make(map[history.NodeID]*node),
		probes: make(map[history.NodeID]*client), epoch: time.Now().Add(-spec.Since())}
	for i := range spec.Nodes {
		id := history.NodeID(fmt.Sprintf("n%d", i+1))
		s.order = append(s.order, id)
		n := &node{id: id}
		n.Command = machine.Command{Name: string(id), Log: logName}
		s.nodes[id] = n
	}
	return s
}

// open gives the members their machines and programs, which may take longer than launching them.
func (s *system) open(ctx context.Context) (err error) {
	var all []*members.Member
	for _, id := range s.order {
		all = append(all, &s.nodes[id].Member)
	}
	if s.group, err = members.Open(ctx, s.spec, all); err != nil {
		return err
	}
	if !s.spec.Direct {
		s.fabric = s.group.ClientLinks()
	}
	if messages := s.group.ReadMessages(&member.Messages); messages != nil {
		s.sent = newSent(s.order)
		messages.Watch(func(m *history.Message, _ int64) bool {
			s.sent.see(m, s.spec.Since())
			return false
		})
	}
	for _, p := range s.programs {
		if err := s.group.Install(ctx, p.path); err != nil {
			return members.Environment("install etcd "+p.version, err)
		}
	}
	if s.spec.Snapshots && s.group.FilesInPlace() {
		s.tool, err = s.restorer(ctx)
	}
	return err
}

func (s *system) launch(ctx context.Context) error {
	s.version = s.programs[0].version
	if err := s.expectData(); err != nil {
		return err
	}
	if err := s.open(ctx); err != nil {
		return err
	}
	if s.source != nil { // unpacking a snapshot and building the tool may take longer than launching members
		defer s.removeUnpacked()
		if err := s.prepareSnapshot(ctx); err != nil {
			return err
		}
	}
	ctx, cancel := members.Launching(ctx, s.data.Patience())
	defer cancel()
	if s.spec.TLS {
		var err error
		if s.certs, err = issue(filepath.Join(s.spec.NodesDir(), tlsFolder), s.order, s.group.IPs()...); err != nil {
			return members.Environment("create certificates", err)
		}
		if s.fabric != nil {
			s.fabric.Secrets = s.certs.peers
		}
	}
	if s.spec.Packets {
		if err := s.group.UsePackets(ctx); err != nil {
			return err
		}
	}
	s.dials = newDialler(s.certs)
	if err := s.address(ctx); err != nil {
		return err
	}
	if err := s.configure(ctx); err != nil {
		return err
	}
	if err := s.sendSecrets(ctx); err != nil {
		return err
	}
	return s.start(ctx)
}

// start starts the members that launch has prepared, and waits until they can be used.
func (s *system) start(ctx context.Context) error {
	if s.source != nil {
		if err := s.seed(ctx); err != nil {
			return err
		}
	}
	if err := s.startAll(ctx); err != nil {
		return err
	}
	if s.rehearses() {
		if err := s.takeOver(ctx); err != nil {
			return err
		}
	}
	if err := s.openProbes(); err != nil {
		return err
	}
	if err := s.await(ctx, func() string { return s.disagreement(ctx) }); err != nil {
		return err
	}
	if s.source != nil {
		if err := s.begin(ctx); err != nil {
			return err
		}
	}
	if s.spec.AuthToken != "" {
		if err := s.lock(ctx); err != nil {
			return err
		}
	}
	if s.spec.Front == "" {
		return nil
	}
	return s.startFronts(ctx, s.programs[0].binary)
}

// openProbes decides how clients log in, and opens one for each member.
func (s *system) openProbes() error {
	if s.needsLogin {
		s.spec.AuthToken = cmp.Or(s.spec.AuthToken, "simple") // etcd's default, so the members need no flag
	}
	if s.spec.AuthToken != "" {
		s.dials.keys = &keyring{name: root, password: root, early: true}
		if s.rehearses() {
			s.dials.keys.password = member.CopyPassword()
		}
	}
	for _, id := range s.order {
		probe, err := s.dials.open(s.nodes[id].toClient, s.expect(id))
		if err != nil {
			return err
		}
		s.probes[id] = probe
	}
	return nil
}

// configure sets each member's arguments and the IDs that it must answer with.
func (s *system) configure(ctx context.Context) (err error) {
	for i := range s.programs {
		if s.programs[i].flags, err = s.common(ctx, s.programs[i].binary); err != nil {
			return err
		}
	}
	urls := make(map[history.NodeID]string)
	for _, id := range s.order {
		n := s.nodes[id]
		if s.fabric != nil {
			if n.proxy, err = n.Machine.Links().Proxy(id, s.routes()); err != nil {
				return members.Environment("launch "+string(id), err)
			}
		}
		if len(s.programs) > 1 {
			n.UseBuild(members.Build{Name: s.programs[0].name()})
		}
		if err := s.equip(ctx, n, s.programs[0]); err != nil {
			return err
		}
		urls[id] = s.peerURL(id)
	}
	ids, clusterID, err := member.IDs(s.token, urls)
	if err != nil {
		return fmt.Errorf("launch: %w", err)
	}
	s.id = clusterID
	for id, n := range s.nodes {
		n.member.Store(ids[id])
		if files := member.Outline(filepath.Join(n.Dir, dataName)); files.Member != 0 { // it existed before
			n.member.Store(files.Member)
			s.id = files.Cluster
		}
	}
	return nil
}

// equip sets the program that a member runs from its next start on.
func (s *system) equip(ctx context.Context, n *node, p server) (err error) {
	if n.Path, err = n.Machine.Install(ctx, p.path); err != nil {
		return members.Environment("prepare "+n.Name, err)
	}
	n.Env, n.catchUp = s.environ(p.binary, n), p.flags.catchUp
	if n.Args, err = n.configured(ctx, configName, s.own(n, p.flags)); err != nil {
		return err
	}
	return n.WriteFile(ctx, "args", n.Script())
}

func (s *system) cluster() *cluster.Cluster {
	c := &cluster.Cluster{
		Driver:          "etcd",
		Version:         s.version,
		BulkRate:        bulkRate(s.version),
		Data:            s.data,
		Nodes:           slices.Clone(s.order),
		Endpoints:       make(map[history.NodeID]string),
		Settings:        s.programs[0].flags.varied,
		Overrides:       s.programs[0].flags.overrides,
		ElectionTimeout: s.spec.Election,
		Dial:            s.dial,
		Reach:           s.reach,
		Status:          s.status,
		Watch:           s.watch,
		Collect:         s.collect,
		CollectParts:    s.collectParts,
		Close:           s.close,
		Admin:           admin{s},
	}
	for id, n := range s.nodes {
		c.Endpoints[id] = n.endpoint
	}
	if s.spec.Written == nil && s.group.FilesInPlace() { // with Written, the record of what members write would be incomplete
		c.Files, c.Upkeep = fileLever{s}, upkeep{s}
	}
	if s.spec.Snapshots && s.group.FilesInPlace() {
		c.Snapshots = snapshots{s}
	}
	if len(s.programs) > 1 {
		c.Releases = upgrades{s}
	}
	if s.spec.AuthToken == "" && s.spec.Front == "" && s.data == nil {
		c.Calls = anyCalls{}
	}
	if s.spec.Front != "" {
		s.show(c)
	} else if s.data == nil {
		c.Speak = s.speak
	}
	if s.spec.TLS {
		c.TLS = clientFiles(s.certs.dir)
	}
	s.group.AddLevers(c)
	if c.Usage = s.usage; s.private() {
		c.Logs = nil // they may have the user's keys
	}
	s.group.AddPost(c, s.generatorAccess)
	return c
}

// close ends everything, in any state. It may be called again.
func (s *system) close() error {
	var errs []error
	for _, probe := range s.probes {
		errs = append(errs, probe.Close())
	}
	if s.group == nil {
		return errors.Join(errs...)
	}
	errs = append(errs, s.group.Close())
	if s.private() {
		for _, n := range s.nodes {
			errs = append(errs, n.publishLog(), os.RemoveAll(filepath.Join(n.Dir, privateLogName)))
		}
	}
	if s.spec.KeepData {
		for _, n := range s.nodes {
			errs = append(errs, trimWAL(filepath.Join(n.Dir, dataName, "member", "wal")))
		}
	}
	if s.certs != nil {
		errs = append(errs, os.RemoveAll(s.certs.dir))
	}
	errs = append(errs, s.forgetTokens())
	return errors.Join(errs...)
}
