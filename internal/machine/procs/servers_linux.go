//go:build !whitewater_portable

package procs

import (
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/internal/machine/procfs"
)

const (
	// serverPollInterval is how often the known processes are checked for their end, and the shortest time between two searches for more.
	serverPollInterval = 20 * time.Millisecond
	// forkPollInterval is how often new children are looked for during the first forkPollTime without a server. One may crash sooner than a
	// search would find it.
	forkPollInterval, forkPollTime = 2 * time.Millisecond, time.Second
	// serverSearchInterval is the time between two searches while a server is running.
	serverSearchInterval = time.Second
	// maxHelpers and maxWorkers limit the processes that are watched beside the servers, because each takes a descriptor.
	maxHelpers, maxWorkers = 16, 32
)

// serverWatch finds the processes of a tree that listen on the member's ports, and records how they end. It only observes: a script
// may restart its server as it does in production. The zero value watches nothing.
type serverWatch struct {
	process *Process
	ports   []int

	mu       sync.Mutex
	ledger   ServerLedger
	watched  []*watched        // parents come first
	hidden   []int             // the processes whose descriptors couldn't be read in the last search
	early    map[string]string // by program name: the crashes of processes that weren't listening, while no server was
	found    bool              // a server has been seen
	stopping bool
	over     bool // whatever ends from now on was ended by Whitewater
}

// watched is a process of the tree. It is a server or a worker if it has listeners.
type watched struct {
	*descendant
	name      string
	listeners map[string]int // ports by inode
	worker    bool           // an older process listens on the same port, and may end this one at will
}

func (w *watched) isServer() bool { return len(w.listeners) > 0 && !w.worker }

func (w *watched) sharesPort(other *watched) bool {
	ports := slices.Collect(maps.Values(w.listeners))
	return slices.ContainsFunc(slices.Collect(maps.Values(other.listeners)), func(port int) bool { return slices.Contains(ports, port) })
}

// start watches until the process is done.
func (w *serverWatch) start(p *Process, ports []int) {
	if len(ports) == 0 {
		return
	}
	w.process, w.ports, w.early = p, ports, map[string]string{}
	go w.poll()
}

func (w *serverWatch) poll() {
	tick := time.NewTimer(0)
	defer tick.Stop()
	served := time.Now()
	for searched := served; ; {
		select {
		case <-w.process.done:
			return
		case <-tick.C:
		}
		w.mu.Lock()
		w.collect()
		const slowdown = 50 // the longer a server takes to start, the less often it is searched for
		interval, pause := serverPollInterval, min(max(time.Since(served)/slowdown, serverPollInterval), serverSearchInterval)
		switch {
		case w.hasServer():
			served, pause = time.Now(), serverSearchInterval
		case w.isActive() && !w.process.tree.rootEnded.Load():
			w.watchChildren()
			if time.Since(served) < forkPollTime {
				interval = forkPollInterval
			}
		}
		if time.Since(searched) >= pause {
			w.search()
			searched = time.Now()
		}
		w.mu.Unlock()
		tick.Reset(interval)
	}
}

// watchChildren watches the descendants of the command, without asking which of them listen. That is much cheaper than a search.
func (w *serverWatch) watchChildren() {
	pids := procfs.Children(w.process.group)
	for i := 0; i < len(pids) && i < maxHelpers; i++ {
		r, alive := readRelative(pids[i])
		if known := w.find(pids[i]); alive && (known == nil || len(known.listeners) == 0) {
			w.watch(r, nil) // its name changes when it executes a program
		}
		pids = append(pids, procfs.Children(pids[i])...)
	}
}

func (w *serverWatch) hasServer() bool { return slices.ContainsFunc(w.watched, (*watched).isServer) }

// serves reports whether a server runs the program with a name.
func (w *serverWatch) serves(name string) bool {
	return slices.ContainsFunc(w.watched, func(p *watched) bool { return p.isServer() && p.name == name })
}

func (w *serverWatch) isActive() bool { return w.process != nil && !w.over }

// servers returns what has been seen until now.
func (w *serverWatch) servers() levers.Servers {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.collect()
	w.search()
	return w.ledger.Servers()
}

// beginStop must be called before SIGTERM is sent, because a server closes its listeners long before it exits.
func (w *serverWatch) beginStop() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.collect()
	w.search()
	w.stopping = true
	for _, p := range w.watched {
		if p.isServer() && p.pid != w.process.group {
			p.ensureStatus()
		}
	}
}

// end must be called before Whitewater kills any process of the tree.
func (w *serverWatch) end() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.collect()
	for _, p := range w.watched {
		p.close()
	}
	w.watched, w.over = nil, true
}

// conclude is ServerLedger.Conclude for a tree that has ended.
func (w *serverWatch) conclude(status string, asked []string) string {
	w.end()
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.ledger.Conclude(status, asked)
}

// collect records the ends of the watched processes. The root has an exit of its own.
func (w *serverWatch) collect() {
	for _, p := range slices.Clone(w.watched) {
		if p.pid == w.process.group {
			continue
		}
		status, ended := p.status()
		if !ended {
			continue
		}
		p.close()
		w.watched = slices.DeleteFunc(w.watched, func(other *watched) bool { return other == p })
		switch {
		case p.isServer() && status == succeeded:
			if handedOver := w.handOver(p); !handedOver {
				w.record(status)
			}
		case p.isServer():
			w.record(status)
			w.promoteWorkers(p)
		case p.worker && isCrashSignal(status):
			w.record(status)
		case isCrashSignal(status) && !w.hasServer():
			w.early[p.name] = status
		case isCrashSignal(status) && w.serves(p.name): // its successor was found first
			w.record(status)
		}
	}
}

func (w *serverWatch) record(status string) {
	if w.stopping {
		w.ledger.AddInStop(status)
		return
	}
	w.process.merger.flush()
	w.ledger.Add(w.process.unaskedExit(status), w.process.log)
}

// promoteWorkers has the next search reconsider the workers of a server that has ended. One of them may be its successor.
func (w *serverWatch) promoteWorkers(of *watched) {
	for _, p := range w.watched {
		if p.worker && p.sharesPort(of) && !w.stopping {
			p.worker, p.listeners = false, nil
		}
	}
}

// handOver reports whether another process goes on serving the port of one that has exited, as the child of a daemon does.
func (w *serverWatch) handOver(from *watched) bool {
	if i := slices.IndexFunc(w.watched, func(p *watched) bool { return p.worker && p.sharesPort(from) }); i >= 0 {
		w.watched[i].worker = w.stopping // in a stop, it is only on its way out
		return true
	}
	inodes := slices.Collect(maps.Keys(from.listeners))
	return slices.ContainsFunc(w.process.tree.list(), func(r relative) bool { return procfs.HasSocket(r.pid, inodes) })
}

// search watches the processes that have begun to listen. While there is no server, it also watches the others, because a server may crash
// before it listens.
func (w *serverWatch) search() {
	if !w.isActive() {
		return
	}
	all := w.process.tree.list()
	if len(all) == 0 {
		return
	}
	listeners := sync.OnceValue(func() map[string]int { return procfs.Bound(all[0].pid, w.ports) })
	var hidden []relative
	for _, r := range all {
		if known := w.find(r.pid); known != nil && len(known.listeners) > 0 {
			continue
		}
		if procfs.HidesDescriptors(r.pid) {
			hidden = append(hidden, r)
		}
		own := map[string]int{}
		for _, inode := range procfs.Sockets(r.pid) {
			if port, listens := listeners()[inode]; listens {
				own[inode] = port
			}
		}
		w.watch(r, own)
	}
	if !w.hasServer() && len(hidden) > 0 {
		w.watchHidden(hidden, listeners())
	}
	w.ledger.seen.Unidentified = !w.found && (len(listeners()) > 0 || len(all) > 1 && len(procfs.Sockets(w.process.group)) == 0)
}

// watchHidden takes a program for the server if it is the only one whose descriptors can't be read, as after it has gained a capability.
// A process that is exiting hides them, too, so it must have done that in the previous search as well.
func (w *serverWatch) watchHidden(hidden []relative, listeners map[string]int) {
	before := w.hidden
	w.hidden = nil
	for _, r := range hidden {
		w.hidden = append(w.hidden, r.pid)
	}
	isOneProgram := !slices.ContainsFunc(hidden, func(r relative) bool { return r.name != hidden[0].name })
	if isOneProgram && slices.Contains(before, hidden[0].pid) {
		w.watch(hidden[0], listeners)
	}
}

// watch adds a process, or notes what a known one has become.
func (w *serverWatch) watch(r relative, listeners map[string]int) {
	now := watched{name: r.name, listeners: listeners}
	now.worker = slices.ContainsFunc(w.watched, func(older *watched) bool {
		_, _, alive := procfs.Living(older.pid) // if it has ended since the last check, this one is its successor
		return alive && now.sharesPort(older)
	})
	if known := w.find(r.pid); known != nil {
		now.descendant = known.descendant
		*known = now
	} else {
		hasRoom := now.worker && len(w.watched) < maxHelpers+maxWorkers || !w.hasServer() && len(w.watched) < maxHelpers
		if !now.isServer() && !hasRoom {
			return
		}
		if now.descendant = openDescendant(r.pid); now.descendant == nil {
			return
		}
		w.watched = append(w.watched, &now)
	}
	if !now.isServer() {
		return
	}
	w.found = true
	if status, crashed := w.early[r.name]; crashed {
		w.record(status)
	}
	clear(w.early)
	if w.stopping && r.pid != w.process.group {
		now.ensureStatus()
	}
}

func (w *serverWatch) find(pid int) *watched {
	if i := slices.IndexFunc(w.watched, func(p *watched) bool { return p.pid == pid }); i >= 0 {
		return w.watched[i]
	}
	return nil
}
