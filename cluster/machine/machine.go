// Package machine defines a place where members run: this machine, an SSH host, a pod, or any other.
//
// A machine has a folder for one cluster, with the same layout as the folder "nodes" of the run. All names of files are relative to
// both: "n1/data", "tls/ca.pem". What a machine can't do is an error or a nil value, so callers never need to know its kind.
package machine

import (
	"context"
	"net/netip"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// Machine runs the processes of one cluster. It is safe for concurrent use.
type Machine interface {
	Describe() Description

	// Start starts a process.
	Start(Command) (Process, error)
	// Run runs a short command and returns its output. The command's Log isn't used.
	Run(context.Context, Command) (string, error)
	// Disk returns a disk of its own for a member's Data folder. If record isn't nil, it is called for every change of the files.
	Disk(ctx context.Context, member string, record func(FileOp)) (Disk, error)

	// Reserve keeps a free port until Close. If socket isn't "", the machine may use a Unix socket with this name instead.
	Reserve(ctx context.Context, socket string) (Port, error)
	// Links returns the links that start on this machine. The value is comparable, and always the same.
	Links() Links

	// Install makes a program, file, or folder of the harness's machine available, and returns its path on this one.
	Install(ctx context.Context, path string) (string, error)
	// Send copies a file or folder from the run's folder to the machine's.
	Send(ctx context.Context, name string) error
	// Fetch replaces a file or folder in the run's folder with the machine's.
	Fetch(ctx context.Context, name string) error
	// Time returns what the machine's clock showed at a time of the harness. It may be early, but never late.
	Time(context.Context, time.Time) (time.Time, error)

	// Close ends all processes, and removes what the machine has outside of the run's folder.
	Close() error
}

// Hosts is a machine that can give each member a host of its own. It sees all that they send to each other, and passes it through its links.
type Hosts interface {
	// Host returns the machine as a member has it. Both have the same folder and links, and closing the first one closes both.
	Host(member string) (Machine, error)
}

// Reclaimer is a machine that can give a member a port that it had in an earlier cluster.
type Reclaimer interface {
	// Reclaim is Reserve for a certain TCP port.
	Reclaim(port uint16) (Port, error)
}

// Description has the facts about a machine that don't change.
type Description struct {
	Name   string     // for messages
	Folder string     // the full path of its folder, as its processes see it
	IP     netip.Addr // of its ports
	Detour string     // what the harness's connections to it pass beside the network; "" = nothing
}

// Data is the name of the folder for a member's data, in the member's own folder.
const Data = "data"

// Undo is the folder beside it in which a Disk keeps removed files, while they may come back.
const Undo = "unsynced"

// Command describes a process.
type Command struct {
	Name string // of its working directory, which is created if necessary: "n1"
	Path string // on the machine; without a slash, it is searched in the machine's PATH
	Args []string
	Env  []string // in addition to the machine's PATH, HOME, and TMPDIR
	Log  string   // file in its working directory to which its output is appended
	// Preface is appended to Log before the process starts. It isn't part of the process's Tail.
	Preface string
	// WholeLines keeps stdout and stderr from breaking each other's lines in Log, which then lags until Process.Tail is called or the
	// process ends. Simulations ignore it, because Go doesn't buffer these streams.
	WholeLines bool
	// Forks says that it may start processes that outlive it. The machine ends them when it is closed.
	Forks bool
	// Ports are those on which its server listens, which may be any process that it starts. See ServerWatcher.
	Ports []int
	// Wrapper is a command that runs first, such as nsenter, and then replaces itself with the program; nil = none.
	Wrapper []string
}

// Process is a running or ended process.
type Process interface {
	Pause(context.Context) error
	Resume(context.Context) error
	Stop(context.Context) error
	Kill(context.Context) error
	// Quit sends SIGQUIT, and doesn't wait for what the process does then.
	Quit(context.Context) error
	// State is as cluster.Process defines it.
	State() string
	// Done is closed when the process has ended. From then on, Exit says how.
	Done() <-chan struct{}
	Exit() (exit levers.Exit, ended bool)
	// Tail returns the last lines of its log.
	Tail(lines int) []string
	// Spent returns the processor time that it and its descendants have used; 0 = not known.
	Spent() time.Duration
	// Totals returns all that they have used. It is cheap enough to be called every second.
	Totals() levers.Totals

	Clock() Clock   // nil = it can't be changed
	Limits() Limits // nil = there are none
}

// ServerWatcher is a Process that sees how the servers behind its command end.
type ServerWatcher interface {
	// Servers returns what it has seen so far. It also works after the process has ended.
	Servers() levers.Servers
}

// Inspector is a Process that can look at what it runs.
type Inspector interface {
	// Programs describes the executable, arguments, environment, and directory of the process and its descendants; "" = they aren't known.
	Programs() string
}

// Clock is the time that one process sees. The methods are those of cluster.Clock.
type Clock interface {
	Shift(ctx context.Context, kind levers.ClockKind, jump time.Duration, rate float64) error
	Read(levers.ClockKind) (shown, right time.Duration, err error)
	Restore(context.Context) error
}

// Limits limits the resources of one process. The methods are those of cluster.Limits.
type Limits interface {
	Limit(levers.Resource) error
	Use(levers.Resource) (has, most uint64, err error)
	Lift() error
}

// Disk is a member's own disk, which can break and lose power.
type Disk interface {
	// Start starts a process that sees its Data folder through the disk.
	Start(Command) (Process, error)
	// UseFileSystem chooses the rules of the disk, as cluster.Spec.FileSystem does. It is called before the first Start.
	UseFileSystem(name string)
	// Break makes the disk misbehave from now on. The zero value heals it.
	Break(levers.DiskFault)
	Events() levers.DiskEvents
	// Darken returns when the power has failed, which is soon after others is closed at the latest. The process must be killed then.
	Darken(ctx context.Context, cut levers.PowerCut, others <-chan struct{})
	// Lose drops what isn't synced, after the process has ended.
	Lose(levers.PowerCut) error
	// Settle makes everything durable that was written so far.
	Settle()
	Close() error
}

// Port is where a process can listen.
type Port struct {
	Network string // "tcp" or "unix"
	Addr    string // for the process itself, and for other members
	Near    string // for the harness
	// Accepts returns why nothing listens there, or nil. It is only set if a connection to Near wouldn't show that.
	Accepts func(context.Context) error
}

// Links carries the connections that start on one machine. The levers are those of cluster.Network and cluster.Connections.
type Links interface {
	// Listen opens a link to an address, and returns where processes of the machine find it.
	Listen(from, to history.NodeID, network, addr string) (string, error)
	// Proxy opens an HTTP proxy through which one member reaches the others, and returns its URL.
	Proxy(from history.NodeID, routes []Route) (string, error)

	Cut(from, to history.NodeID) error
	Mend(from, to history.NodeID) error
	Delay(from, to history.NodeID, delay, jitter time.Duration) error
	MendAll() error
	Traffic(from, to history.NodeID) levers.Traffic
	Reset(a, b history.NodeID) int
	Limit(from, to history.NodeID, bytesPerSecond int)
}

// Route says where a proxy finds a member.
type Route struct {
	Name          string // the host and port in requests to the proxy
	Node          history.NodeID
	Network, Addr string
}
