// Package simulated is a machine whose processes run in virtual time, so that one seed is one run.
//
// It only works in a program that was built with package overlay, and so must its processes. This program is then their conductor. Its own
// timers are the simulation's queue of events, and its own sockets are the network: each socket of a process has a stand-in here. So the
// links and disks of real runs work unchanged. Each member is a host with an address of its own, and whatever one host sends to another one
// passes their link.
//
// Time is divided into short turns. At the start of one, everything here runs until it waits. Then each process that has something to do
// runs until the end of the turn, and what it sent arrives then. Processes can't affect each other within a turn, so it doesn't matter how
// the kernel schedules them.
//
// # What a member sees
//
// Each member has its own host name, PIDs, and addresses: 127.0.0.11 and 10.0.0.11 ("eth0") for the first one, and so on. A member can use
// TCP, UDP, Unix stream sockets, pipes, and file locks.
//
// An attempt to open a netlink socket or a Unix datagram socket doesn't end the run. The call returns an error, as it would in a sandbox,
// and servers usually carry on without the socket. "unix.Getpid" from "golang.org/x/sys" bypasses the simulation and returns the real PID,
// so a server that acts on that value can't be replayed exactly.
package simulated

// RuntimeEnv has the settings of Go's runtime that all simulated processes need, also the conductor. Garbage is collected while nothing
// else runs, and rarely, because that saves time.
var RuntimeEnv = []string{"GOMAXPROCS=1", "GOGC=400", "GODEBUG=gcstoptheworld=2,asyncpreemptoff=1,gcshrinkstackoff=1,adaptivestackstart=0"}

// CountersSuffix is added to the path of a program to name the file with the coverage counters of all its processes.
const CountersSuffix = ".counters"

// TraceFile gets the notes of all processes (wire.Note). Unless the plan asks for a trace, it only says which processes there were.
const TraceFile = "/trace"

// Unsimulated is a system call that a process made, and that simulations don't have.
type Unsimulated struct{ Process, Call string }

// Problem is a reason why a simulation can't go on.
type Problem struct{ Process, What, Hint string }

// HostName is that of the conductor, and of all processes that aren't members.
const HostName = "simulated"

// HostsFile must exist. The conductor adds the names of the members' hosts to it.
const HostsFile = "/etc/hosts"
