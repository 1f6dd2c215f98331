package scenarios

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/internal/text/units"
)

// Version is the supported version of the scenario format.
const Version = 1

// Values of Scenario.Expect.
const (
	Pass      = "pass"
	Violation = "violation" // for negative controls: the run passes if a violation is found
)

// Scenario describes what to launch, which load and faults to use, and what to expect.
type Scenario struct {
	Version int
	Name    string
	Doc     string
	Expect  string
	Seed    uint64 // for everything random; 0 = chosen when the run starts
	Target  Target
	Sites   []Site // where members and clients are; none = all in one place
	Load    Load
	Faults  Faults
	Timing  Timing
	Checks  []string // empty = all checks
	Checker Limits
	// Accepted are files of accepted findings, which don't fail the run; "known" stands for the built-in list of etcd's bugs.
	Accepted []string
	Abort    Abort
	Claims   []Claim
	Hunt     Hunting
	Finding  Finding
	// Remarks say how the load differs from what another tool would make of the file that it was read from. They aren't written to files.
	Remarks []string
}

// Target is the system under test.
type Target struct {
	Name          string   // name of the driver, or path of a target file
	Binary        string   // path of the server program; "" = the built-in one
	UpgradeFrom   string   // build on which members start, until the fault "upgrade" installs the target's own; "" = they start on that
	Upgrades      []string // builds that the fault "upgrade" installs, one after the other
	Etcd          string   // etcd release to build and run, such as 3.4.3; "" = Binary
	Version       string   // version that the members must report; "" = any; "3.6" = any 3.6 release
	From          []string // a snapshot, or the data folders of all members, that members start from
	Reveal        bool     // keys and values of that data may appear in the run's folder
	Nodes         int
	Args          map[string]string // extra server flags, without dashes
	Variables     map[string]int    // initial values of a simulated server's variables, by names such as "wal.SegmentSizeBytes"
	Heartbeat     time.Duration     // 0 = the server's default
	Election      time.Duration
	SnapshotCount int
	Vary          bool // choose the server's other settings at random, from the seed
	TLS           bool
	UnsafeNoFsync bool
	Assertions    bool   // members check their own invariants, which makes them slower
	Client        string // program that sends the load's operations; "" = Whitewater's own client
	AuthToken     string // kind of tokens, "simple" or "jwt"; members then require logins
	Front         string // etcd's proxies between clients and members: "grpc-proxy" or "gateway"; "none" or "" = none
	Net           bool   // a network for each member, for stores whose members can't reach each other through links otherwise
	Direct        bool   // no proxies between clients and members, for benchmarks; no partitions are possible then
	FileSystem    string // whose rules decide what a power failure leaves: "ext4", "xfs", or "posix"; "" = none in particular
}

// Fronted reports whether there are proxies of the store's own between clients and members.
func (t *Target) Fronted() bool { return t.Front != "" && t.Front != none }

// none is the value with which a flag or an axis turns off what a scenario has turned on.
const none = "none"

// NoWatchers is the value of Load.Watchers for a benchmark without watchers. Files and flags write it as 0.
const NoWatchers = -1

// Load describes what the clients do.
type Load struct {
	Workloads      []string
	Requests       []string       // lines of history.ParseLine, which are sent in place of what the workloads would send
	Program        []string       // the steps of one client, in place of the workloads and the faults (docs/PROGRAMS.md)
	Mix            map[string]int // weights of the operation types; empty = the workload's default
	Mixes          []MixChange    // changes of the mix during the measured load
	Rate           units.Rate     // planned operations per second of all workloads that aren't in OwnRates; 0 = closed loop
	Stages         []Stage        // changes of the rate during the measured load
	MaxRate        units.Rate     // limits all requests together, including probes and final reads; 0 = no limit
	Adaptive       bool           // the limit follows the store's capacity
	Arrival        string         // "poisson" or "constant"
	Clients        units.Count
	Conns          int  // number of connections, spread over the members and shared by the clients; 0 = one per client
	TargetLeader   bool // all clients connect to the member that leads when the load begins
	Failover       bool // clients go to another member while their own one accepts no connection
	Duration       time.Duration
	Warmup         time.Duration
	Total          int           // maximum number of operations; 0 = no limit
	Timeout        time.Duration // how long a client waits for an answer
	GiveUp         float64       // the share of the requests that clients cancel while they are under way
	Consistency    string        // "l": linearizable reads; "s": serializable
	Judge          string        // consistency to check reads against: "linearizable" or "serializable"; "" = the one that they were sent with
	Level          string        // one of the levels of a target file; "" = its default
	Keys           Keys
	Fill           units.Size    // of all values that the store has before the load; 0 = none
	FillSizes      []units.Size  // of its objects, in turn; none = DefaultObjectSize
	FillVersions   int           // how often each was written; 0 = once
	TTL            time.Duration // time to live of leases
	Hold           time.Duration // average time for which a lock or leadership is held
	Locks          int           // for which the clients of the workload lock compete; 0 = one for every three clients
	Limit          int           // maximum number of pairs that a range returns; 0 = the workload's default
	RWRatio        float64       // reads per write in benchmarks that mix them; 0 = the workload's default
	TxnOps         int           // operations per transaction in a benchmark; 0 = the workload's default
	Watchers       int           // of a benchmark, spread over the members; 0 = one for each member; see NoWatchers
	Streams        int           // that these watchers share; 0 = each has its own
	Events         int           // on which each watcher of the workload watch-get catches up; 0 = the workload's default
	TxnReadPercent int           // share of a software transaction's keys that it only reads
	FirstPage      bool          // a benchmark's ranges ask for all of its keys, and get the first Limit of them
	CountOnly      bool          // a benchmark's ranges only return the number of their keys
	KeysOnly       bool          // a benchmark's ranges return no values

	// OwnRates and OwnClients are those of single workloads, by name. The other workloads share Rate and Clients evenly.
	OwnRates   map[string]units.Rate
	OwnClients map[string]units.Count
}

// MixChange replaces the mix at a time after the start of the load.
type MixChange struct {
	T   time.Duration
	Mix map[string]int
}

// Stage is a part of the load in which the rate changes evenly to Rate. If it takes no time, the rate jumps.
type Stage struct {
	For  time.Duration
	Rate units.Rate
}

// Keys describes the keys that clients use. Zero fields mean the workload's default.
type Keys struct {
	Live       int // keys in use at a time
	OpsPerKey  int // operations on a key before a new key replaces it
	KeySize    units.Size
	ValSize    units.Size
	KeySpace   int // number of distinct keys in a benchmark
	Sequential bool
	Prefix     string // of existing keys, which a benchmark reads instead of writing its own
	// Key is the only key that a benchmark reads, or with RangeEnd the start of the only range; "" = it reads its own keys.
	Key, RangeEnd string
	// Distribution says how a benchmark chooses its keys: "uniform", "zipf", or "latest"; "" = uniform.
	Distribution string
	// Compressible fills values up with one letter, and not with pseudo-random ones.
	Compressible bool
}

// Faults describes the faults during the load: random ones, and some at fixed times.
type Faults struct {
	Random   []string
	Beside   []string      // routine work that goes on beside the faults
	Interval time.Duration // average time from the start of a random fault to the start of the next
	Hold     units.Span    // how long each lasts; zero = a share of the interval
	Gap      time.Duration // minimum time from the end of a fault to the start of the next; 0 = a share of the interval
	Calm     time.Duration // before the first random fault, but at most a third of the load; 0 = two seconds
	At       []Step
	Repeat   Repeat   // of the faults in At
	Script   []string // lines of a fault that waits for messages
	Storm    Storm    // comes after all of those
	// Overtime is how much longer the load may go on, so that every fault takes effect; 0 = it ends on time.
	Overtime time.Duration
	// NoProbes turns off the requests that Whitewater adds around faults.
	NoProbes bool
	// LastWrite limits the value that a member gets just before a provoking fault kills it; 0 = Keys.ValSize, or else DefaultLastWrite.
	LastWrite units.Size
	// Variants has the entries of Random that fix a target or shape, such as "kill:leader", by the name of their fault.
	Variants map[string]string
}

// DefaultLastWrite is a little less than the 1.5 MiB that etcd accepts.
const DefaultLastWrite units.Size = 1400 << 10

// Step is a fault at a fixed time after the start of the load.
type Step struct {
	T, For time.Duration
	Do     string
	Target string // "" = the fault's default
	Shape  string // "" = the fault's default
	On     string // the Raft message, the line of a log, or the file that the fault waits for; "" = none
	// Command is what the shell runs for the fault "run"; For is its time limit.
	Command string
	// Provoke treats the fault like a random one: its targets may get no load, and probes may make it last longer.
	Provoke bool
	// Storm makes it a step of a storm, and Stays lets such a step last until the other members have served again.
	Storm, Stays bool
	// Via is the member that gets the request of a storm step; "" = the leader.
	Via string
}

// commandFault can only be done at fixed times, so it isn't among Names.Faults.
const commandFault = "run"

// stepNames returns what steps can do, given the faults that can be drawn.
func stepNames(faults []string) []string {
	if len(faults) == 0 { // any
		return nil
	}
	return append(slices.Clip(faults), commandFault, faultnames.Checkpoint, faultnames.Progress, faultnames.Burst, none)
}

// String returns the step in the form of the --fault flag: "partition:leader:isolate@20s+4s".
func (s Step) String() string {
	text := s.Do
	for _, word := range []string{s.Target, s.Shape} {
		if word != "" {
			text += ":" + word
		}
	}
	text += "@" + units.FormatDuration(s.T) + "+" + units.FormatDuration(s.For)
	if s.Command != "" {
		text += "=" + s.Command
	}
	return text
}

// Limits are limits and inputs of the checks. A check that reaches a limit is unknown, never passed.
type Limits struct {
	Timeout  time.Duration // time limit of each check
	Memory   units.Size
	Evidence bool // use the members' own files
	Strict   bool // use no excuse that is a guess
	// Lifetimes counts leases that end early as violations, even if a fault changed the leader's clock.
	Lifetimes bool
	// PowerCuts records what members do to their files, and finds out what a power cut at any moment would have left.
	PowerCuts bool
	// Porcupine is its part in the check of linearizability: "also", "only", or "off"; "" = "also".
	Porcupine string
	// Leaks has a simulation count what members hold.
	Leaks bool
}

// Abort says when the load ends early. The recorded part is checked as usual.
type Abort struct {
	On    string        // "violation": when a check finds a violation during the run; "" = never
	Grace time.Duration // how long the load continues after that
	// Claims ends the load when a claim about operations is missed.
	Claims bool
}

// Claim is a statement about the measurements, with its place in the file.
type Claim struct {
	Expr string
	File string
	Line int
	// HeldRate marks the claim that --find-max adds to each of its runs: that the store keeps up with the planned rate.
	HeldRate bool
}

// Names are the allowed names of workloads, faults, and checks, which other packages define. An empty list allows every
// word.
type Names struct {
	Targets, Workloads, Faults, Checks []string
	// Linked are the faults that need links, which a cluster with direct connections doesn't have.
	Linked []string
	// Routine are the faults that can go on beside others.
	Routine []string
	// Storm are the faults that a storm can use.
	Storm []string
	// Release returns an error if a text is not a release of etcd, and Client if a target file can't have a client; nil = any is allowed.
	Release, Client func(string) error
}

// Default returns the default values of all fields.
func Default() *Scenario {
	return &Scenario{
		Version: Version,
		Expect:  Pass,
		Target:  Target{Name: "etcd", Nodes: 3},
		Load: Load{
			Workloads:   []string{"register"},
			Rate:        500,
			Arrival:     "poisson",
			Clients:     units.Count{N: 4, PerNode: true, Most: units.MostClients},
			Duration:    30 * time.Second,
			Warmup:      2 * time.Second,
			Timeout:     5 * time.Second,
			Consistency: "l",
		},
		Faults:  Faults{Interval: 5 * time.Second},
		Checker: Limits{Timeout: time.Minute, Memory: 4 << 30, Evidence: true},
	}
}
