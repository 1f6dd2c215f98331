package members

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/procs"
)

// serverNotes are what a member's processes have seen of the servers behind their commands.
type serverNotes struct {
	exits  []levers.ServerExit
	unseen string // as in levers.Servers
	// Of the processes that have served, one has found its server, or has failed to. A short-lived one may just not have had the time.
	identified, unidentified bool

	last machine.Process // the newest process that these notes cover
}

// withPorts tells the machine how to recognize the server of a command that may start other processes.
func (m *Member) withPorts(c machine.Command) machine.Command {
	for _, port := range m.ports {
		if addr, err := netip.ParseAddrPort(port.Addr); err == nil && c.Forks {
			c.Ports = append(c.Ports, int(addr.Port()))
		}
	}
	return c
}

// NoteServing says that the member has just answered. From then on, any exit of its server counts, even if a script starts it again.
// Until then, only crashes do, because scripts may run a temporary server for the setup, or retry until the other members are up.
func (m *Member) NoteServing() {
	m.notes.Lock()
	defer m.notes.Unlock()
	if m.served.IsZero() {
		m.served = time.Now()
	}
}

// recordServers keeps what a process that has ended has seen of its servers.
func (m *Member) recordServers(proc machine.Process) {
	notes := m.notesWith(proc)
	m.notes.Lock()
	defer m.notes.Unlock()
	m.servers = notes
}

// serversSoFar returns the notes of all processes, including one that is still running.
func (m *Member) serversSoFar() serverNotes {
	proc, _ := m.Process() // nil if it was never started
	return m.notesWith(proc)
}

// notesWith returns the member's notes, with those of its newest process added.
func (m *Member) notesWith(proc machine.Process) serverNotes {
	m.notes.Lock()
	notes, served := m.servers, m.served
	m.notes.Unlock()
	watcher, watches := proc.(machine.ServerWatcher)
	if !watches || notes.last == proc {
		return notes
	}
	seen := watcher.Servers()
	notes.exits, notes.unseen, notes.last = slices.Clone(notes.exits), cmp.Or(notes.unseen, seen.Unseen), proc
	if !served.IsZero() {
		notes.identified, notes.unidentified = notes.identified || !seen.Unidentified, notes.unidentified || seen.Unidentified
	}
	for _, exit := range seen.Exits {
		hadServed := !served.IsZero() && served.Before(exit.At)
		switch {
		case hadServed, procs.IsCrash(exit.Status), exit.Status != "exit status 0" && crashedInShutdown(exit.Status, exit.Tail):
			exit.Tail = exit.Reason(m.redacted(slices.Clone(exit.Tail)))
			notes.exits = append(notes.exits, exit)
		case exit.Status == procs.UnknownStatus:
			notes.unseen = cmp.Or(notes.unseen, "a server exited behind its wrapper during a start, and only Linux 6.15 or later shows whether it crashed")
		}
	}
	return notes
}

// record adds the notes to the evidence. A clean exit proves no bug, because the wrapper may have asked for it.
func (n serverNotes) record(epoch time.Time, e *history.Evidence) {
	for _, exit := range n.exits {
		x := recordOf(exit.Exit, exit.Tail, epoch)
		x.Restartable = x.IsClean()
		e.Exits = append(e.Exits, x)
	}
	e.Unwatched = n.unseen
	if n.unidentified && !n.identified {
		e.Unwatched = "none of its processes was seen to listen on its ports"
	}
}
