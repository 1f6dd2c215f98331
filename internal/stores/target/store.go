package target

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/secrets"
)

// Store describes a store. Texts may contain placeholders, which Placeholders lists.
type Store struct {
	Name, Doc string
	// Source is the text of the file without its secrets, which is kept with each run. Folder is the one that the file is in.
	Source []byte
	Folder string

	Nodes   int      // number of members; 0 = any
	Command []string // the program and its arguments, for one member; empty = the store can only be measured while it is running
	// Compose has the members if they are the services of a Compose file. Command then stands for their containers.
	Compose *compose.Project `json:",omitempty"`
	// These replace the arguments of Command: FirstArgs for the first member, JoinArgs for a member that is added again, and RestartArgs for
	// any member that is started again with its data. nil = they stay.
	FirstArgs   []string `json:",omitzero"`
	JoinArgs    []string
	RestartArgs []string `json:",omitzero"`
	// Start is how the members of a new cluster are started: Together or InOrder; "" = in order if there are FirstArgs.
	Start    string `json:",omitempty"`
	Settings []Setting
	Env      map[string]string // in addition to PATH, HOME, and TMPDIR
	// Secrets has the variables of Whitewater's environment that Env and the requests name as {env.NAME}. No file of a run gets them.
	Secrets map[string]string `json:",omitempty"`
	// Literals are the secrets that are written out in the file. No file of a run gets them either.
	Literals map[string]string `json:",omitempty"`
	Files    map[string]string // texts by path in the member's folder or in {data}, written before each start without data
	Ports    []string          // names of the ports that a member listens on; the first is for clients
	Peers    Peers
	Ready    Probe    // the zero value asks whether the member accepts connections
	Leader   Probe    // succeeds at the member that leads; the zero value means that members don't say that
	Setup    []string // program that prepares the cluster for clients, run when all members are ready; empty = nothing to do
	Client   string
	API      string   // EtcdAPI has the built-in client send the operations; "" = Client does
	Levels   []Level  // the first one is the strictest, and the default
	Faults   []string // that the store is made for; empty = all that are possible
	// PortNumbers has the fixed and derived numbers by the names of their ports, such as "9042" or "client+1000".
	PortNumbers map[string]string `json:",omitempty"`
	// Described has the requests of a built-in client that takes the place of Client; nil = there is none.
	Described *described.API `json:",omitempty"`
	// Operator has the requests about members that the file describes beside a client program; nil = there are none.
	Operator *described.API `json:",omitempty"`
	Join     Joining        `json:",omitzero"`
	// MaxValue is the size in bytes of the largest value that the store accepts; 0 = not known.
	MaxValue uint64 `json:"-"`
	// Election is how long members need to replace a leader that has failed; 0 = a hunt measures it.
	Election time.Duration
	// Recovery is the cluster's RecoveryTimeout.
	Recovery time.Duration `json:",omitempty"`
	// SnapshotAfter, Presets, Events, and Promises are those of the store's profile.
	SnapshotAfter int              `json:"-"`
	Presets       []profile.Preset `json:"-"`
	Events        profile.Events   `json:"-"`
	Promises      []string         `json:",omitempty"`
	// Simulate says what a simulation builds in place of the first word of Command, and of Client.
	Simulate Packages
	// Goals are the "sometimes" and "reachable" assertions that a simulation has found in the server's source.
	Goals []history.Assertion `json:",omitempty"`

	// Builds are all that members run in turn, in a store that Across has returned; nil = there is only this one.
	Builds []Build `json:",omitempty"`

	// Built has the paths of binaries that were built from those packages for runs in real time; "" = the file's own command is used.
	Built struct{ Server, Client string } `json:"-"`
	// Supports is what the client program offers; nil = it hasn't been asked.
	Supports []string `json:"-"`
	// NotEtcd says why a server with etcd's API isn't taken for etcd; "" = it is etcd, or it hasn't been asked.
	NotEtcd string `json:"-"`
}

// The values of Store.Start.
const (
	Together = "together" // all members at once
	InOrder  = "in-order" // each member when the one before it is ready
)

// EtcdAPI is the Store.API of a server that speaks etcd's API.
const EtcdAPI = "etcd"

// Packages are Go packages, as go build finds them in the Store's Folder.
type Packages struct {
	Server, Client string
	Tags           []string // build tags of the server
	Version        string   // of the module that Server belongs to, in place of the one in go.mod; "" = that one
}

// Peers is the list of members that each member gets, as {peers}.
type Peers struct {
	Each string // how a member is written in the list
	Join string // separator between the entries of two members
	Self bool   // the list also has the member itself
}

// Probe is a question to one member. At most one of HTTP and Command is set.
type Probe struct {
	HTTP     string   // path on the clients' port, or {address.PORT}/path, that must be answered with a status of 200 to 299
	Command  []string // program that must end with exit code 0
	Contains string   // text that the answer or the output must contain, too
}

func (p Probe) zero() bool { return p.HTTP == "" && len(p.Command) == 0 }

// Level is a way to use the store, with what it claims.
type Level struct {
	Name   string
	Reads  string // Linearizable, Sequential, or Stale
	Writes string // Durable or Lossy
}

// What reads and writes may claim.
const (
	Linearizable = "linearizable" // a read returns the newest value
	Sequential   = "sequential"   // a read may return an old value, but none older than what its session has read or written
	Stale        = "stale"        // a read may return an old value
	Durable      = "durable"      // an acknowledged write is never lost
	Lossy        = "lossy"        // an acknowledged write may be lost, so a read may return any value that its key ever had
)

// Level returns the level with this name; "" is the default one.
func (s *Store) Level(name string) (Level, error) {
	if len(s.Levels) == 0 && name == "" {
		return Level{Reads: Linearizable, Writes: Durable}, nil
	}
	var names []string
	for _, l := range s.Levels {
		if name == "" || l.Name == name {
			return l, nil
		}
		names = append(names, l.Name)
	}
	if len(names) == 0 {
		return Level{}, fmt.Errorf("unknown level %q: %s has no levels", name, s.Name)
	}
	return Level{}, fmt.Errorf("unknown level %q of %s; allowed: %s", name, s.Name, strings.Join(names, ", "))
}

// AllSecrets returns those of the environment, of the file itself, and of its Compose file, for all builds.
func (s *Store) AllSecrets() map[string]string {
	var sets []secrets.Values
	for _, b := range s.EachBuild() {
		sets = append(sets, b.Secrets, b.Literals)
		if b.Compose != nil {
			sets = append(sets, b.Compose.Secrets)
		}
	}
	return secrets.Union(sets...)
}

// RequestSecrets returns what a built-in client fills into its requests, and redacts from responses. Unlike in AllSecrets, each variable
// keeps its name, even if another one has the same value.
func (s *Store) RequestSecrets() map[string]string {
	all := secrets.Values(maps.Clone(s.Secrets))
	if all == nil {
		return s.Literals
	}
	for _, name := range slices.Sorted(maps.Keys(s.Literals)) {
		all.Add("FILE_"+name, s.Literals[name])
	}
	return all
}

// program returns the first word of Command, or "".
func (s *Store) program() string {
	if len(s.Command) == 0 {
		return ""
	}
	return s.Command[0]
}

// Linked reports whether members reach each other through links that faults can cut.
func (s *Store) Linked() bool { return strings.Contains(s.Peers.Each, "{peer.link") }
