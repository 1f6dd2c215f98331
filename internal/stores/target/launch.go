package target

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

const (
	setupTimeout = 30 * time.Second // for one try
	logName      = "member.log"
	// SourceFile is the name of the target file's copy in the run's folder.
	SourceFile = "target.yaml"
)

// Driver returns the driver of the store, used at one of its levels; "" = the default one.
func (s *Store) Driver(level string) cluster.Driver {
	launch := func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		claimed, err := s.Level(level)
		if err != nil {
			return nil, err
		}
		c, err := s.launch(ctx, spec)
		if err == nil {
			s.ApplyLevel(c, claimed)
		}
		return c, err
	}
	return cluster.Driver{Name: s.Name, Doc: s.Doc, Secrets: s.AllSecrets(), PowerCuts: s.powerCuts, Profile: s.profileAt(level), Launch: launch}
}

// ApplyLevel tells a cluster of the store which guarantees it lacks at a level.
func (s *Store) ApplyLevel(c *cluster.Cluster, claimed Level) {
	best, _ := s.Level("") // there always is a default
	c.Lossy, c.StaleReads = claimed.Writes == Lossy, best.Reads == Stale || best.Reads == Sequential
}

// system is a running cluster.
type system struct {
	*Store
	spec      cluster.Spec
	epoch     time.Time // wall clock when Since was zero
	addresses addresses
	owners    map[string]history.NodeID // of all addresses that members are given
	group     *members.Group
	probes    map[history.NodeID]*prober
	setup     Probe                // the program that prepares the cluster
	setupDone bool                 // it has succeeded
	jobsDone  int                  // how many of the Compose file's setup services have succeeded
	prepared  bool                 // the client program's setup has succeeded
	resumed   bool                 // the members start with the files that a power cut has left
	order     []place              // in which the members are started
	started   int                  // how many members have been started
	abandoned error                // why the cluster didn't form while faults struck; nil = it did
	redactor  secrets.Redactor     // for what members print
	ownMode   os.FileMode          // of the run's directory, while other users may pass through it; 0 = they may not
	linked    map[[3]string]string // the addresses of the links between members, by their ends

	joining     chan struct{} // is full while a member rejoins
	lines       lines
	background  sync.WaitGroup  // the requests that follow starts
	lifetime    context.Context // of those
	endLifetime context.CancelFunc

	disturbed    atomic.Bool    // faults strike while the cluster forms
	saysLeader   atomic.Bool    // the statuses of the client program say which member leads
	namesLeader  atomic.Bool    // they also do that at followers
	claims       leaders.Claims // for members that don't
	maintenances atomic.Uint64  // that were requested

	omitsLearners atomic.Bool            // the list of members lacked the last learner
	masked        atomic.Pointer[string] // the name of a secret that is masked in the write log; nil = none is
}

func (s *Store) launch(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
	if s.program() == "" {
		return nil, fmt.Errorf("launch %s: its target file has no command", s.Name)
	}
	if s.Compose != nil && (len(s.Compose.Members) != spec.Nodes || s.Compose.Members[0].ImageID == "" || !spec.Net) {
		return nil, fmt.Errorf("launch %s: the members of a Compose file need harness.Provide, the right Spec.Nodes, and Spec.Net", s.Name)
	}
	spec.Nodes = cmp.Or(spec.Nodes, max(s.Nodes, 1))
	spec.KeepData = spec.KeepData || spec.Written != nil // powerCuts compares it with the record
	if err := s.checkBuilds(); err != nil {
		return nil, err
	}
	settings, err := s.settingsOf(spec)
	if err != nil {
		return nil, err
	}
	spec, err = members.Prepared(spec)
	if err != nil {
		return nil, err
	}
	r := &system{Store: s, spec: spec, epoch: time.Now().Add(-spec.Since()), probes: map[history.NodeID]*prober{}}
	r.addresses = addresses{store: s, here: rand.Text(), link: r.link, settings: settings, rejoins: r.rejoinsOf}
	r.owners, r.linked = map[string]history.NodeID{}, map[[3]string]string{}
	r.redactor = secrets.Values(s.AllSecrets()).Redactor()
	r.maskWrites()
	r.joining = make(chan struct{}, 1)
	r.lines.open, r.lines.own = map[lineKey]cluster.Client{}, map[*described.API]*described.Clients{}
	r.lifetime, r.endLifetime = context.WithCancel(context.Background())
	var all []*members.Member
	for i := range spec.Nodes {
		all = append(all, &members.Member{Command: machine.Command{Name: fmt.Sprintf("n%d", i+1), Log: logName, WholeLines: true, Forks: true}})
	}
	if r.group, err = members.Open(ctx, r.spec, all); err != nil {
		return nil, err
	}
	if err := r.start(ctx, all); err != nil {
		return nil, errors.Join(err, r.close())
	}
	return r.cluster(), nil
}

func (r *system) start(ctx context.Context, all []*members.Member) error {
	for _, m := range all {
		if err := r.guardSecrets(m); err != nil {
			return err
		}
	}
	if len(r.Source) > 0 {
		if err := os.WriteFile(filepath.Join(r.spec.Dir, SourceFile), r.Source, 0o644); err != nil {
			return members.Environment("copy the target file", err)
		}
	}
	if err := r.letUsersPass(); err != nil {
		return members.Environment("let the members' user reach their directories", err)
	}
	r.resumed = slices.ContainsFunc(all, func(m *members.Member) bool { return hasData(m.Dir) })
	if err := r.reserveAll(ctx, all); err != nil {
		return err
	}
	if r.spec.Packets {
		if err := r.group.UsePackets(ctx); err != nil {
			return err
		}
	}
	if r.spec.Net {
		if err := r.separate(ctx); err != nil {
			return err
		}
	}
	for i, m := range all { // copying programs may take longer than launching members
		if err := r.prepare(ctx, m, &r.addresses.all[i]); err != nil {
			return err
		}
	}
	r.order = r.startOrder()
	if err := r.openPrograms(ctx); err != nil {
		return err
	}
	if r.spec.Forming != nil && !r.resumed && r.group.FilesInPlace() {
		return r.assembleUnderFaults(ctx)
	}
	return r.assemble(ctx, func() {})
}

// rejoinsOf returns how often a member has been started again without its data.
func (r *system) rejoinsOf(id history.NodeID) int {
	if p := r.probes[id]; p != nil {
		return int(p.rejoins.Load())
	}
	return 0
}

// separate gives each member a network of its own. Other programs can then only reach it through a link.
func (r *system) separate(ctx context.Context) (err error) {
	if err := r.group.Separate(ctx); err != nil {
		return err
	}
	for i, p := range r.addresses.all {
		if r.addresses.all[i].endpoint, err = r.group.ClientLinks().Listen(history.Clients, p.id, "tcp", p.near); err != nil {
			return err
		}
	}
	return nil
}

// link returns a link from one member to a port of another one. It opens each only once, during the launch.
func (r *system) link(from, to history.NodeID, address string) (string, error) {
	if r.spec.Direct || r.spec.Net {
		return address, nil
	}
	ends := [3]string{string(from), string(to), address}
	if link := r.linked[ends]; link != "" {
		return link, nil
	}
	link, err := r.group.Processes[from].Machine.Links().Listen(from, to, "tcp", address)
	r.owners[link], r.linked[ends] = to, link
	return link, err
}

// await waits until nothing is missing. It ends when a member dies, or doesn't listen and has nothing to do.
func (r *system) await(ctx context.Context, missing func(context.Context) error) error {
	tick := time.NewTicker(20 * time.Millisecond)
	defer tick.Stop()
	var what error
	wait := r.newWait(usualPatience)
	for {
		now := missing(ctx)
		if now == nil {
			return nil
		}
		if deadline, _ := ctx.Deadline(); what == nil || ctx.Err() == nil && time.Now().Before(deadline) { // the last question may have been cut short
			what = now
		}
		for _, p := range r.addresses.all {
			if r.disturbed.Load() || r.probes[p.id].retired.Load() {
				continue
			}
			if err := r.group.Processes[p.id].Died(); err != nil {
				err.Hint = r.hintAfterExit(p.id, err.Tail)
				return err
			}
		}
		if err := wait.goOn(ctx, what); err != nil {
			return err
		}
		select {
		case <-ctx.Done():
			return &cluster.EnvironmentError{Doing: "launch " + r.Name, Err: fmt.Errorf("%w: %w", what, ctx.Err()), Tail: r.tails(), Hint: r.hint()}
		case <-tick.C:
		}
	}
}

// hintAfterExit says what to do about a member that has exited during the launch, given its last lines.
func (r *system) hintAfterExit(id history.NodeID, tail []string) string {
	switch s := r.probes[id].build().service(id); {
	case s != nil:
		return s.Hint()
	case !strings.Contains(strings.ToLower(strings.Join(tail, "\n")), "address already in use"):
		return ""
	}
	hint := "the port is reserved for this member: the server must set SO_REUSEADDR before it listens"
	if layout, _ := r.portLayout(); layout.HasFixed() && !r.spec.Net {
		hint += ", and listen on {host} only, because the other members have the same port number; with --net, it may listen on 0.0.0.0"
	}
	return hint
}

// hint says where to look if a launch takes too long.
func (r *system) hint() string {
	switch {
	case r.resumed:
		return "the members were started all at once, with the files that a power cut had left"
	case r.started < len(r.addresses.all):
		return "the members are started in order; if they can't work before all have started, the target file needs start: together"
	}
	if r.call(cluster.AskStatus) != nil {
		return "the ready and status fields of the target file define what Whitewater waits for"
	}
	if r.Described != nil {
		return "the ready and leader fields of the target file define what Whitewater waits for"
	}
	return "the ready and leader fields of the target file, or the client program, define what Whitewater waits for"
}

// missing returns what the cluster still lacks, or nil: all members must be ready and know each other. If they say which one leads, one must.
func (r *system) missing(ctx context.Context) error {
	for _, p := range r.addresses.all {
		if err := r.probes[p.id].isReady(ctx); err != nil {
			return fmt.Errorf("%s isn't ready: %w", p.id, err)
		}
	}
	if err := r.setUp(ctx); err != nil {
		return fmt.Errorf("the setup failed: %w", err)
	}
	problem := ""
	for _, p := range r.addresses.all {
		status, err := r.explainedStatus(ctx, p.id)
		if err != nil {
			return fmt.Errorf("the status of %s: %w", p.id, err)
		}
		if status.Problem != "" {
			problem = " (" + status.Problem + ")"
		}
	}
	for _, p := range r.addresses.all {
		if !r.reportsVotes() {
			break
		}
		if err := r.probes[p.id].votes(ctx); err != nil {
			return err
		}
	}
	if !r.leaderless() && r.leader() == "" {
		return errors.New("there is no leader, or more than one" + problem)
	}
	return r.checkLists()
}

// setUp prepares the cluster with the Compose file's services, with the target file's command, and then with the client program. Each is
// left out once it has succeeded.
func (r *system) setUp(ctx context.Context) error {
	if err := r.runJobs(ctx); err != nil {
		return err
	}
	first := r.probes[r.addresses.all[0].id]
	if !r.setup.zero() && !r.setupDone {
		ctx, cancel := context.WithTimeout(ctx, setupTimeout)
		defer cancel()
		if _, err := first.run(ctx, r.setup); err != nil {
			return err
		}
		r.setupDone = true
	}
	if !r.prepared && slices.Contains(first.supports, cluster.AskSetup) {
		if _, err := first.request(ctx, setupTimeout, cluster.Question{F: cluster.AskSetup}); err != nil {
			return err
		}
		r.prepared = true
	}
	return nil
}

func (r *system) tails() (lines []string) {
	for _, p := range r.addresses.all {
		for _, line := range r.group.Processes[p.id].Tail(3) {
			lines = append(lines, string(p.id)+": "+line)
		}
	}
	return lines
}
