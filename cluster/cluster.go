// Package cluster defines a system under test: named nodes, clients, and the levers that break it.
package cluster

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/program"
)

// Cluster is a running system under test. A nil lever means that the driver doesn't support it.
type Cluster struct {
	Driver  string // "etcd", "memkv"
	Version string // as the running members report it
	Nodes   []history.NodeID
	// Endpoints are the addresses of the members for other clients: "127.0.0.1:41234".
	Endpoints map[history.NodeID]string
	// Addresses are those by which members know each other, and which a redirect may name; nil = not known.
	Addresses map[string]history.NodeID
	// TLS has the certificate files that other clients need; nil = connections aren't encrypted.
	TLS *TLSFiles
	// Reach opens a way to a member for another client program. nil = only Dial reaches the members.
	Reach func(history.NodeID) (Way, error)
	// Bypass returns an address of a member's client port that no network fault affects. nil = the driver has none to offer.
	Bypass func(history.NodeID) (string, error)
	// Post starts this program once more, on a machine without members or, if there is none, on one of theirs, to send load from there, and
	// returns how it reaches the members. The variables are added to its environment. nil = the members are on this machine.
	Post func(ctx context.Context, number int, env []string) (Partner, map[history.NodeID]Way, error)
	// Prefix is the only key prefix that may be used, if the cluster was already running; "" = all keys.
	Prefix string
	// Data is what the store held before the run; nil = nothing.
	Data *Data
	// API says what the server of a target file with etcd's API is like; nil = it is the built-in etcd, or has another API.
	API *API
	// Settings are the server's settings that the driver has chosen at random, because of Spec.Vary.
	Settings []string
	// Overrides are the server's settings that the driver has changed unasked, and that can affect what is measured.
	Overrides []string
	// ElectionTimeout is the members' setting. Times without a leader are compared with it.
	ElectionTimeout time.Duration
	// RecoveryTimeout is how long the members may need to recover from faults, if that is longer than usual; see history.Meta.RecoveryTime.
	RecoveryTimeout time.Duration

	// BulkRate is how many keys per second a preload may write without making the store slower afterwards; 0 = any number.
	BulkRate int

	// Detour is what the clients' requests must pass beside the network: "the API server of Kubernetes"; "" = nothing.
	Detour string
	// Leaderless says that members don't tell which one leads. Faults of the leader or of a follower then need Serving, or hit any member.
	Leaderless bool
	// Serving returns the member of a Leaderless cluster that has last acknowledged a write, or "" if it has refused a request since. It
	// doesn't block. nil = all members acknowledge writes, so that says nothing about the leader.
	Serving func() history.NodeID
	// Unlinked is why links between members can't be cut although there is a Network; "" = they can.
	Unlinked string
	// Lossy says that the store doesn't claim to keep acknowledged writes.
	Lossy bool
	// StaleReads says that the store has no linearizable reads, so even a read through Dial may return an old value.
	StaleReads bool

	// Dial opens a client of one member. It returns when the member has been reached and identified, or with an error. nil = only
	// client programs can reach the members, by Reach.
	Dial func(context.Context, history.NodeID) (Client, error)
	// Proxies are the proxies between clients and members, one for each: history.ProxyOf(n2) is in front of n2. Process and Network
	// control them, too.
	Proxies []history.NodeID
	// DialProxy opens a client that reaches a member through its proxy, as Dial does without it. nil = there are no proxies.
	DialProxy func(context.Context, history.NodeID) (Client, error)
	// Calls makes and checks requests of the kind history.Call; nil = clients can't send them.
	Calls Calls
	// Speak returns the client for a program that knows the store's whole API, and a function that ends it. nil = programs use Dial.
	Speak func() (_ program.Speaker, end func())
	// Status asks one member for its status. The request bypasses the links, so it works while the member is cut off.
	// If the member doesn't answer, Up is false.
	Status func(context.Context, history.NodeID) history.Status
	// Doomed returns the member that a simulation has stopped because its crash was moved to an earlier moment, or "". The next fault that
	// kills a leader or a follower hits this member, which can no longer say what it is. nil = there is never one.
	Doomed func() history.NodeID
	// Usage returns what a member has used since the last call, without the times. Calls for one member don't overlap. nil = not known.
	Usage func(context.Context, history.NodeID) history.Usage
	// Watch opens w's stream and calls each for every response, until ctx ends (nil), the store cancels it
	// (*Compacted), or it breaks (any other error). each isn't called after that. nil = there are no watches.
	Watch func(ctx context.Context, w history.Watch, each func(history.WatchResponse)) error
	// PlainWatches says that a watch needs a revision to start from, and delivers neither previous pairs nor progress notifications.
	PlainWatches bool
	// Collect reads the members' logs and files after the run, when everything is healed.
	Collect func(context.Context) ([]history.Evidence, error)
	// CollectParts is Collect for logs of any length, and is used in its place; nil = it isn't needed. It gives each member's Evidence
	// to each, followed by Log records if the log is long. It ends with each's first error.
	CollectParts func(ctx context.Context, each func(history.Record) error) error
	// Lost returns why no member accepts a connection, or nil if one does. It is nil for a cluster that the driver
	// launched, because the harness starts its members again.
	Lost func(context.Context) error
	// Capacity measures how close a member is to its limits, after it has applied all writes that were answered before the call. It is nil
	// for a cluster that the driver launched, which a run may fill.
	Capacity func(context.Context, history.NodeID) (Capacity, error)
	// CleanUp removes what the run wrote to an existing cluster, so that the cluster can be measured afterwards. Close does the same if
	// CleanUp wasn't called, and reports any error of it. nil = not needed.
	CleanUp func()
	// Close ends every process and removes what the cluster left on the machine.
	Close func() error

	Process  Process
	Network  Network
	Messages Messages
	Releases Releases // only if Spec.Upgrades names some
	// Connections controls what Network leaves alone.
	Connections Connections
	Packets     Packets // only if Spec.Packets asked for it
	Admin       Admin
	Disks       Disks // only if Spec.Disks asked for it
	Traps       Traps // only with Disks, and if all members are on this machine
	Clock       Clock
	Files       Files
	Upkeep      Upkeep
	Snapshots   Snapshots // only if Spec.Snapshots asked for it
	Limits      Limits
	Logs        Logs
	Receipts    Receipts // only if a client program sends the requests of Admin and Upkeep
	// HoldNext holds the next connection on which one member sends something to another.
	HoldNext func(from, to history.NodeID) (levers.Straggler, error)
}

// API is the result of trying the features of etcd's API on the server of a target file.
type API struct {
	Tried         int
	Differences   []string // a feature each: "delete: refused"
	FirstRevision int64    // of the first write to the server, which is 2 in an empty etcd
	// Etcd is the version of a server that has turned out to be etcd. Otherwise, NotEtcd says which response has ruled that out.
	Etcd, NotEtcd string
	// Adapt returns a request without the parts that the server would ignore, or false if it needs a feature that the server lacks.
	Adapt func(history.Request) (history.Request, bool)
}

// Client sends requests to one member, each exactly once. It may be used by several goroutines.
type Client interface {
	// Do sends the request once. Errors are part of the result, classified by the driver.
	Do(context.Context, history.Request) history.Result
	Close() error
}

// Partner is another process of this program, which answers questions.
type Partner interface {
	// Ask returns the answer to a question. After an error, the process is lost.
	Ask(ctx context.Context, question []byte) ([]byte, error)
	// Close ends the process.
	Close() error
}

// Way is how a client program reaches one member. Faults of the clients' links affect it.
type Way struct {
	Endpoint string // "127.0.0.1:41234"
	// Members are the addresses of all members, for clients that must ask the leader; nil = the one member is enough.
	Members map[history.NodeID]string
	TLS     *TLSFiles // nil = the connection isn't encrypted
	// Addresses are those of the Cluster. A client must use Members in their place.
	Addresses map[string]history.NodeID
	// User and Password log in to the store; "" = no login.
	User, Password string
	// Prefix begins keys that the user may read, if the user may not ask for a member's status; "" = not needed.
	Prefix string
	// Ports has the addresses of all of the member's ports by name, and Settings the values of a target file's settings; nil = not needed.
	Ports, Settings map[string]string
	// Traffic returns how many bytes the client has sent this way, and how many it has heard from the member. The counts are
	// never behind what the other side has received. nil = not known.
	Traffic func() (sent, heard int64)
	// Refused returns how many of the client's connections the members didn't accept, and how many others are open. nil = not known.
	Refused func() (refused, open int64)
	// Contacts returns the client's traffic with each of Members, always in the same order. nil = not known.
	Contacts func() []Contact
}

// Contact is the traffic between a client program and one member so far.
type Contact struct {
	Node        history.NodeID
	Sent, Heard int64 // bytes
	Last        int64 // it is highest for the member with the most recent traffic
	Redirected  bool  // the answer to the last request was a redirect
}

// Process starts, stops, and pauses members.
type Process interface {
	Kill(context.Context, history.NodeID) error  // SIGKILL; returns when the process is gone
	Stop(context.Context, history.NodeID) error  // SIGTERM; returns when the process is gone
	Start(context.Context, history.NodeID) error // with its old data; the member may not be ready yet
	Pause(context.Context, history.NodeID) error // SIGSTOP; returns when the process is stopped
	Resume(context.Context, history.NodeID) error
	// State is the state that the operating system reports: "running", "paused", "killed", "stopped", "exited".
	State(history.NodeID) string
}

// Network cuts and delays directed links between members, and between history.Clients and members. Bytes within a
// stream are never reordered, duplicated, or dropped: a cut link holds them until it is opened.
type Network interface {
	Cut(from, to history.NodeID) error
	Mend(from, to history.NodeID) error
	Delay(from, to history.NodeID, delay, jitter time.Duration) error
	MendAll() error
	// Traffic returns a link's counters, which prove that a cut has an effect.
	Traffic(from, to history.NodeID) Traffic
}

// Traffic is the state of a link, with counters since the cluster started.
type Traffic = levers.Traffic

// Releases replaces the build of members that don't run.
type Releases interface {
	// Names returns short names of the builds, in the order of upgrades. Two builds may have the same name.
	Names() []string
	// Current returns the place in Names of the build that a member has now, whether it runs or not.
	Current(node history.NodeID) int
	// Use has a member that doesn't run use a build, by its place in Names, from its next start on.
	Use(node history.NodeID, release int) error
	// Running returns the name of the build that a member's process is proven to run.
	Running(ctx context.Context, node history.NodeID) (string, error)
	// AllowDowngrade has the cluster accept members with an older build. The store may refuse it.
	AllowDowngrade(ctx context.Context, node history.NodeID, release int) error
}

// Connections closes connections between members, or between history.Clients and members, and limits how much they carry.
type Connections interface {
	// Reset closes all connections between two nodes, and returns how many there were. New ones can be made at once.
	Reset(a, b history.NodeID) int
	// Limit delays what arrives at a link, so that no more than so many bytes per second pass it; 0 = no limit.
	Limit(from, to history.NodeID, bytesPerSecond int)
}

// Messages shows the Raft messages between members, and holds links between two of them.
type Messages interface {
	// Watch calls each with every message that arrives at a link, before it is delivered, until end is called. chunk is its place among all
	// that arrives there. The message is dropped if each returns true. each must not wait.
	Watch(each func(m *history.Message, chunk int64) (drop bool)) (end func())
	// Hold delivers what arrived at a link up to this place, and holds what arrives later, until Network.Mend.
	Hold(from, to history.NodeID, after int64) error
	// Arrived is the place of the last chunk that has arrived at a link.
	Arrived(from, to history.NodeID) int64
}

// Logs shows what members write about themselves.
type Logs interface {
	// Tail returns the last lines of the member's newest process.
	Tail(node history.NodeID, lines int) []string
	// Stacks has a running member log the stacks of its threads (SIGQUIT), which may end it. It returns a summary of those of a Go program.
	Stacks(context.Context, history.NodeID) ([]string, error)
}

// Admin has the maintenance operations of the cluster.
type Admin interface {
	Compact(ctx context.Context, node history.NodeID, revision int64) error
	Defragment(context.Context, history.NodeID) error
	MoveLeader(ctx context.Context, from, to history.NodeID) error
	HashKV(ctx context.Context, node history.NodeID, revision int64) (history.HashKV, error)
}

// Compacted is the error of a watch whose next revision was compacted.
type Compacted struct{ Revision int64 }

func (c *Compacted) Error() string { return "required revision has been compacted" }

// TLSFiles are the paths of PEM files for a client. "" = the system's authorities, or no certificate.
type TLSFiles struct {
	CA   string `json:"cacert"`
	Cert string `json:"cert"`
	Key  string `json:"key"`
	// SkipVerify says that the client shouldn't verify the member's certificate.
	SkipVerify bool `json:"insecure_skip_tls_verify,omitempty"`
}

// Calls knows the methods of a store's own API.
type Calls interface {
	// Draw returns the value of a request whose fields are at their edges. With the operation "read", it changes nothing. With "fatal", it may
	// be one that is known to crash the store.
	Draw(rng *rand.Rand, operation string) string
	// Check returns what is wrong with the value of a request.
	Check(value string) error
}
