package clients

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
	"github.com/whitewater-kv/whitewater/internal/stores/leaders"
)

// Pool is all processes of one client program in a run. Each is a client of one member.
type Pool struct {
	Program Program
	Reach   func(history.NodeID) (cluster.Way, error)
	Dir     string        // folder for what the processes write to stderr, a file each
	Timeout time.Duration // how long an operation may take; the program is told
	Now     func() time.Duration
	Own     func(kind, what string) error // see procs.Command

	idle     idle
	watchers watchers
	sessions leaders.Sessions

	mu     sync.Mutex
	token  string // of the family of all processes that the programs start; "" = none was started yet
	count  int
	cpu    time.Duration
	load   struct{ all, busiest time.Duration } // processor time for the requests of the load
	faults remarks
	notes  remarks
	goneAt time.Duration // see history.Meta.ClientGoneAt

	warnings []string
}

// ShareStore prepares the clients for a store that others have used, so that it takes none of their writes for a duplicate.
func (p *Pool) ShareStore() {
	p.sessions.StartAtRandom()
	if builtIn := p.Program.BuiltIn; builtIn != nil {
		builtIn.ShareStore()
	}
}

// Dial starts the program for one member, to use the store as the load does.
func (p *Pool) Dial(ctx context.Context, node history.NodeID) (cluster.Client, error) {
	c, err := p.dial(ctx, node, p.Program.Level, p.Timeout, false)
	if err != nil {
		return nil, err
	}
	return c, nil
}

// DialLoad is Dial for a client whose requests are measured. If the program isn't concurrent, a request that has run out of time only
// returns when the program is done with it, or after as much time again. The next request would wait in the pipe otherwise.
func (p *Pool) DialLoad(ctx context.Context, node history.NodeID) (cluster.Client, error) {
	c, err := p.dial(ctx, node, p.Program.Level, p.Timeout, true)
	if err != nil {
		return nil, err
	}
	return c, nil
}

func (p *Pool) dial(ctx context.Context, node history.NodeID, level string, timeout time.Duration, measured bool) (*client, error) {
	if p.Reach == nil {
		return nil, fmt.Errorf("client %s: this store can only be reached by Whitewater's own client", p.Program.Name)
	}
	way, err := p.Reach(node)
	if err != nil {
		return nil, err
	}
	c, err := p.newClient(node, way, level)
	if err != nil {
		return nil, err
	}
	c.target.TimeoutMS = timeout.Milliseconds()
	c.measured.Store(measured)
	return c, c.open(ctx)
}

// newClient returns a client whose process isn't started yet.
func (p *Pool) newClient(node history.NodeID, way cluster.Way, level string) (*client, error) {
	if err := os.MkdirAll(p.Dir, 0o700); err != nil {
		return nil, err
	}
	p.mu.Lock()
	p.count++
	number := p.count
	p.mu.Unlock()
	scheme := "http://"
	if way.TLS != nil {
		scheme = "https://"
	}
	return &client{pool: p, name: fmt.Sprintf("client %d at %s", number, node), log: filepath.Join(p.Dir, fmt.Sprintf("%d.log", number)),
		way: way, pending: map[int]*call{}, late: map[int]bool{},
		target: Target{Type: "target", Version: version, Node: node, Endpoint: way.Endpoint, URL: scheme + way.Endpoint,
			TimeoutMS: p.Timeout.Milliseconds(), TLS: way.TLS, Members: way.Members, Level: level, User: way.User, Password: way.Password,
			Ports: way.Ports, Settings: way.Settings, Addresses: way.Addresses}}, nil
}

// family returns the token of the pool's processes, which is recorded before its first use.
func (p *Pool) family() (string, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.token != "" {
		return p.token, nil
	}
	token := rand.Text()
	if p.Own != nil {
		if err := p.Own(procs.Family, token); err != nil {
			return "", err
		}
	}
	p.token = token
	return token, nil
}

// Describe adds to the run's description what the program did. Call it when all clients are closed.
func (p *Pool) Describe(m *history.Meta) {
	os.Remove(p.Dir) // only if it is empty: no process wrote anything
	p.mu.Lock()
	defer p.mu.Unlock()
	m.Client, m.ClientCPU, m.ClientFaults, m.ClientNotes = p.Program.Name, p.cpu, p.faults.list(), p.notes.list()
	m.ClientFaultKinds, m.Level = slices.Clone(p.faults.kinds), p.Program.Level
	m.ClientGoneAt = p.goneAt
	if duration, denied := p.Program.BuiltIn.DeniedFor(); denied {
		m.DeniedSince = p.Now() - duration
	}
}

// Cores returns how many cores the processes of a load with this length used for its requests: all of them, and the busiest one. Call it
// when all clients are closed.
func (p *Pool) Cores(length time.Duration) (all, busiest float64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.load.all.Seconds() / length.Seconds(), p.load.busiest.Seconds() / length.Seconds()
}

// spent adds the processor time of a process that has ended.
func (p *Pool) spent(cpu time.Duration, forLoad bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.cpu += cpu
	if work := cpu - p.Program.startCPU; forLoad && work > 0 {
		p.load.all += work
		p.load.busiest = max(p.load.busiest, work)
	}
}

// fault records that a client violated the protocol, and note what else is worth knowing.
func (p *Pool) fault(client, kind, what string) { p.remark(&p.faults, client, kind, what) }
func (p *Pool) note(client, what string)        { p.remark(&p.notes, client, "", what) }

func (p *Pool) redact(text string) string { return p.Program.Redactor.Redact(text) }

func (p *Pool) remark(to *remarks, client, kind, what string) {
	at, what := p.Now(), p.redact(what)
	p.mu.Lock()
	defer p.mu.Unlock()
	if kind == history.ClientGone && p.goneAt == 0 {
		p.goneAt = at
	}
	to.add(kind, what, fmt.Sprintf("%s at %.1f s", client, at.Seconds()))
}

// remarks are sentences, each once, with the first time and a count.
type remarks struct {
	said  []remark
	kinds []string // of each
	extra int
}

type remark struct {
	what, first string
	times       int
}

// remarkLimit is the maximum number of different remarks that are kept.
const remarkLimit = 20

func (r *remarks) add(kind, what, first string) {
	i := slices.IndexFunc(r.said, func(s remark) bool { return s.what == what })
	switch {
	case i >= 0:
		r.said[i].times++
	case len(r.said) < remarkLimit:
		r.said, r.kinds = append(r.said, remark{what, first, 1}), append(r.kinds, kind)
	default:
		r.extra++
	}
}

func (r *remarks) list() (lines []string) {
	for _, s := range r.said {
		line := s.first + ": " + s.what
		if s.times > 1 {
			line += fmt.Sprintf(" (%d times in all)", s.times)
		}
		lines = append(lines, line)
	}
	if r.extra > 0 {
		lines = append(lines, fmt.Sprintf("%d more", r.extra))
	}
	return lines
}

// wrote is the end of what a program wrote to stderr, for a sentence.
func wrote(tail []string) string {
	if len(tail) == 0 {
		return ""
	}
	return "; it wrote: " + strings.Join(tail, " | ")
}
