// Package demand fits the clients of a run to the machine's limits on open files and processes.
package demand

import (
	"cmp"

	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// Transport is how clients reach the members.
type Transport int

// The transports.
const (
	Multiplexed Transport = iota // requests share a connection, as with gRPC
	PerRequest                   // each pending request has its own connection, as with HTTP/1 and Redis
	Program                      // each connection is a process of a client program
)

// Run is what decides how many open files and processes a run takes.
type Run struct {
	Plan      *plans.Plan
	Members   int
	Transport Transport
	Direct    bool // there are no link proxies
	Networks  bool // each member has its own network namespace
	// TargetFile says that each client has its own link, and may have to follow the leader from member to member.
	TargetFile bool
	Elastic    bool // the user hasn't fixed the number of clients
}

// Estimates of open files.
const (
	runFiles     = 10 // the history, logs, and reports
	memberFiles  = 10 // a member's process, ports, listeners, and status requests, and room to restart it
	diskFiles    = 16 // that a member has open on its disk, if this process serves that
	proxyFiles   = 2  // both sides of a proxied connection
	udpFiles     = 4  // a socket for each port of another member; those for replies are closed when files run short
	programFiles = 3  // the two pipes and the handle of a client program
)

// How many clients each member has apart from the load.
const finalClients, probeClients, witnessClients = 1, 3, 5

// guess has the figures that aren't known before the launch.
type guess struct {
	visited        int // the members to which a client of a target file connects
	peerFiles      int // for the links from one member to another
	extraSockets   int // of a multiplexed client: etcd's has a second one for requests that aren't measured
	programThreads int
	probeTasks     int // the processes of a member's status commands
}

// minimum returns what the run can't do without.
func (r Run) minimum() budget.Amount {
	return r.total(guess{visited: 1, peerFiles: 2 * proxyFiles, programThreads: 1})
}

// Expected returns what the run should reserve for all but the clients that its load adds.
func (r Run) Expected() budget.Amount { return r.total(r.cautious()) }

// AddedClient returns what each client takes that the load adds.
func (r Run) AddedClient() budget.Amount {
	if plans.ChoicesOf(r.Plan).Serial {
		return r.request().Plus(r.loadConnection(r.cautious()))
	}
	return r.request()
}

func (r Run) cautious() guess {
	g := guess{visited: 1, peerFiles: 3 * proxyFiles, extraSockets: 1, programThreads: 6}
	if r.TargetFile {
		g.visited, g.extraSockets, g.probeTasks = min(r.Members, 3), 0, 4
		g.peerFiles = 7*proxyFiles + udpFiles // Redis with Sentinel has about that many connections
	}
	return g
}

func (r Run) total(g guess) budget.Amount {
	total := budget.Amount{Files: runFiles}.Plus(r.member(g).Times(r.Members))
	generators := plans.ChoicesOf(r.Plan).Generators // each of them has its own limit
	for _, l := range r.Plan.Loads {
		clients := plans.Share(l.Clients, 0, generators)
		conns := min(clients, cmp.Or(l.Conns, clients))
		total = total.Plus(r.loadConnection(g).Times(conns)).Plus(r.request().Times(clients))
		total.Files += r.watchConnections(l) * r.socketFiles()
	}
	return total
}

// watchConnections returns how many connections the watches of a load have at all members.
func (r Run) watchConnections(l plans.Load) int {
	if l.Workload.Watches == nil || plans.HasWatchers(l) {
		return plans.Streams(l)
	}
	own, shared := 0, map[int]bool{}
	for _, w := range l.Workload.Watches(l.Params, "n1", r.Plan.Seed.Stream("demand")) {
		if w.Stream == 0 {
			own++
		} else {
			shared[w.Stream] = true
		}
	}
	return (own + len(shared)) * r.Members
}

// member returns what one member takes, with the clients that watch it.
func (r Run) member(g guess) budget.Amount {
	a := budget.Amount{Files: memberFiles + r.faultFiles(g), Processes: budget.Tasks(budget.ServerThreads()) + g.probeTasks + r.faultTasks()}
	clients := finalClients
	if schedule := r.Plan.Schedule; schedule.HasStorm() {
		clients += witnessClients
	} else if len(schedule) > 0 {
		clients += probeClients
	}
	if !r.TargetFile { // these are the driver's own clients, and one more watches all keys
		a.Files += (clients + 1) * r.socketFiles()
		return a
	}
	return a.Plus(r.connection(g).Times(g.visited).Plus(r.request()).Times(clients))
}

// faultTasks returns the threads that keep a member's network namespace, and that serve its disk.
func (r Run) faultTasks() (tasks int) {
	const keeperThreads, diskThreads = 7, 5
	if r.Networks || r.Plan.Schedule.Needs(nemesis.Packets) {
		tasks += keeperThreads
	}
	if r.Plan.Schedule.Needs(nemesis.Disks) {
		tasks += diskThreads
	}
	return tasks
}

// faultFiles returns the files with which this process serves a member's links and its disk.
func (r Run) faultFiles(g guess) (files int) {
	if !r.Direct {
		files = g.peerFiles * (r.Members - 1)
	}
	if r.Plan.Schedule.Needs(nemesis.Packets) { // each connection also passes a relay
		files *= 2
	}
	if r.Plan.Schedule.Needs(nemesis.Disks) {
		files += diskFiles
	}
	return files
}

// loadConnection returns what one of the load's connections takes at all members that it uses.
func (r Run) loadConnection(g guess) budget.Amount {
	if r.Plan.Meta.Failover {
		return r.connection(g).Times(r.Members * g.visited)
	}
	return r.connection(g).Times(g.visited)
}

// connection returns what a client of one member takes while it has no request.
func (r Run) connection(g guess) (a budget.Amount) {
	listeners := 0
	switch r.Transport {
	case Multiplexed:
		a.Files = (1 + g.extraSockets) * r.socketFiles()
	case Program:
		a, listeners = budget.Amount{Files: programFiles, Processes: budget.Tasks(g.programThreads)}, 1
	}
	if r.TargetFile {
		listeners = max(1, listeners*r.Members) // only a program gets links to the other members
	}
	if !r.Direct {
		a.Files += listeners
	}
	return a
}

// request returns what a pending request takes.
func (r Run) request() budget.Amount {
	switch {
	case r.Transport == PerRequest:
		return budget.Amount{Files: r.socketFiles()}
	case r.Transport == Program && !r.Direct: // it may open a connection for each
		return budget.Amount{Files: proxyFiles}
	}
	return budget.Amount{}
}

// socketFiles returns the descriptors of a connection from this process to a member.
func (r Run) socketFiles() int {
	if r.Direct {
		return 1
	}
	return 1 + proxyFiles
}
