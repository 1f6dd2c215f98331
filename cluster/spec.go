package cluster

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"path/filepath"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/writelog"
	"github.com/whitewater-kv/whitewater/internal/program"
)

// Driver launches one kind of system.
type Driver struct {
	Name, Doc string
	// Launch starts a cluster and returns when every member answers and they agree on a leader. If it fails, only the
	// members' logs remain on the machine.
	//
	// If Spec.Dir already has the data of members, they start with that, as after a power cut.
	Launch func(context.Context, Spec) (*Cluster, error)
	// Join returns how another process opens clients of a cluster that this driver launched, or an error if it can't. The ways are those of
	// Cluster.Reach. nil = not supported.
	Join func(map[history.NodeID]Way) (func(context.Context, history.NodeID) (Client, error), error)
	// Secrets are the passwords and tokens that the store or its clients are given, by name. A run keeps them out of all that it stores.
	Secrets map[string]string
	// Profile returns what the store says about itself, for one of its versions or for ""; nil = it says nothing.
	Profile func(version string) profile.Profile
	// PowerCuts finds out what power cuts would have left of each member's data, from a log of what Spec.Written reported. nil = not
	// supported.
	PowerCuts func(context.Context, FileLog) (map[history.NodeID]*history.Disk, error)
}

// FileLog is a log of the members' file operations, and how to read it.
type FileLog struct {
	Log     io.Reader
	Scratch string // an existing folder for temporary files
	Nodes   []history.NodeID
	Members string        // the folder that has the members' folders
	Seed    uint64        // for the choice of what survives a power cut
	Since   time.Duration // when the cluster was ready; what members had written before is durable
	// FileSystem is that of the Spec.
	FileSystem string
}

// Spec describes the cluster to launch. Zero fields mean the driver's default.
type Spec struct {
	Nodes         int    // members: 1 to 9
	Hosts         []Host // machines for the members, which take turns; none = this one
	Kube          *Kube  // has the members run in pods; nil = on this machine, or on Hosts
	Dir           string // the run folder; members live in Dir/nodes/n1/…
	Binary        string // path of the server program; "" = the built-in one
	Release       string // release to build and run in place of Binary, if the driver can; "" = none
	Args          []string
	Heartbeat     time.Duration
	Election      time.Duration
	SnapshotCount int // log entries between snapshots
	// UpgradeFrom is the server on which members start, until a fault upgrades them to Binary or Release, and Upgrades are the ones after that.
	// Each is a release, the absolute path of a binary, or BuiltIn. The driver of a target file gets its builds with its store instead.
	UpgradeFrom string
	Upgrades    []string
	// From is a snapshot, or the data folders of all members, of which members get copies. Without Reveal, nothing that may show its keys or
	// values is kept, whatever KeepData says.
	From   []string
	Reveal bool
	Fill   Fill // what members start with otherwise
	// Site opens the machines for the members; nil = this one. sites.Driver chooses it from Hosts and Kube, as the drivers of package
	// drivers do.
	Site func(context.Context, Spec) (*Site, error)
	// Tools finds and runs the store's programs on the harness's machine; nil = the driver builds releases, and runs ordinary processes.
	Tools *Tools
	// Program is the client program that sends the load; nil = there is none.
	Program *Program
	// Vary has the driver choose other settings of the server at random, from this seed; 0 = the usual ones.
	Vary uint64
	// Wish is set if the load is a program (docs/PROGRAMS.md). Vary then prefers the settings that it is about.
	Wish *program.Wish
	TLS  bool
	// AuthToken makes the members require logins with this kind of tokens: "simple" or "jwt"; "" = anyone may do everything. Clients log in
	// as the superuser, unless a request names a user.
	AuthToken string
	// Front puts one of the driver's proxies in front of each member, which clients then use: "grpc-proxy"; "" = none.
	Front         string
	UnsafeNoFsync bool
	// NoQuota lets the store grow as far as its disk allows, unless Args set a limit.
	NoQuota bool
	// Assertions makes members check their own invariants, if the server supports it. They are slower then.
	Assertions bool
	// Direct connects clients and members without proxies, for benchmarks. The cluster then has no Network lever.
	Direct bool
	// Net gives each member a network of its own, so that the links between members of any store can be cut. Only drivers of target
	// files use it.
	Net bool
	// Disks puts a file layer below each member's data, so that its disk can break and lose power. It makes members slower.
	Disks bool
	// FileSystem has the rules of that layer: "ext4", "xfs", or "posix"; "" = none in particular.
	FileSystem string
	// Packets sends what members tell each other as packets through a network of its own, which can lose them. It makes messages slower.
	Packets bool
	// Compacts says that the load has compactions. They affect all keys, so a driver only tries one if this is set.
	Compacts bool
	// Snapshots asks for the lever of this name, which needs the store's tools.
	Snapshots bool
	// Written is called for everything that members do to their files, in the order in which it takes effect. Members get the file layer
	// for it, and wait until it returns. What power losses drop isn't reported. nil = not needed.
	Written func(writelog.Op)
	// KeepData keeps the members' data directories (Dir/nodes/n1/data) after Close. Logs are always kept.
	KeepData bool
	// Since returns the time since the start of the run, for timestamps in the evidence. nil = time since Launch.
	Since func() time.Duration
	// Waiting is called with a sentence that says what a slow launch is waiting for; nil = not needed.
	Waiting func(what string)
	// Forming carries out faults while the members form the cluster, and returns when they are healed; nil = there are none. Only the
	// drivers of target files call it.
	Forming func(context.Context, *Cluster) `json:"-"`
	// Preparing is told how far a long step before the launch is, possibly by several goroutines; nil = not needed.
	Preparing func(what string, done, of int64)
	// Own is called with everything that may outlive a killed harness, before it is used. nil = not needed.
	Own       func(kind, what string) error
	Log       *slog.Logger // nil = discard
	ClientLog io.Writer    // log of client libraries; nil = discard
}

// BuiltIn is the name of the server that is part of this program, where a release could be named.
const BuiltIn = "built-in"

// Tools provides a store's programs to a driver.
type Tools struct {
	// Find returns the path of one of a release's programs, such as "etcd".
	Find func(ctx context.Context, release, program string) (string, error)
	// Run runs a short command, and returns its output. Only Path, Args, and Env are used.
	Run func(context.Context, machine.Command) (string, error)
}

// Complete returns the spec with a clock and a log, so that drivers need not check for them.
func (s Spec) Complete() Spec {
	if s.Log == nil {
		s.Log = slog.New(slog.DiscardHandler)
	}
	if s.Since == nil {
		began := time.Now()
		s.Since = func() time.Duration { return time.Since(began) }
	}
	return s
}

// NodesDir is the folder with the members' own folders.
func (s Spec) NodesDir() string { return filepath.Join(s.Dir, "nodes") }

// ErrEnded is the reason if a member's process ended by itself while the cluster was launched.
var ErrEnded = errors.New("its process ended")

// EnvironmentError is a problem of the machine and not of the system under test: a missing program, a used port, a folder
// without write permission.
type EnvironmentError struct {
	Doing string   // "launch n2"
	Err   error    // the reason
	Hint  string   // what to do about it; may be empty
	Tail  []string // the last lines of the member's log; may be empty
	// Node is the member whose process ended, if Err is ErrEnded.
	Node history.NodeID
}

func (e *EnvironmentError) Error() string {
	text := e.Doing + ": " + e.Err.Error()
	if e.Hint != "" {
		text += " (" + e.Hint + ")"
	}
	for _, line := range e.Tail {
		text += "\n  | " + line
	}
	return text
}

func (e *EnvironmentError) Unwrap() error { return e.Err }
