package history

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/stores/traits"
)

// NodeID names a member of the cluster: "n1", "n2", …
type NodeID string

// Clients stands for the client side of a link between clients and a member.
const Clients NodeID = "clients"

// ProxyOf names the proxy between clients and a member: p2 is in front of n2.
func ProxyOf(member NodeID) NodeID { return "p" + NodeID(strings.TrimLeft(string(member), "n")) }

// Process is a logical, single-threaded client. After an Unknown outcome its number is retired and never used again.
type Process int

// Outcome says what is known of an operation's effect.
type Outcome uint8

// Unknown is the zero value: a forgotten classification never reads as proof.
const (
	Unknown Outcome = iota // it may have happened, and may still happen at any later time
	OK                     // it happened, once, between call and return
	Fail                   // it never happened and never will
)

// Stage says in which part of a run an operation was issued.
type Stage uint8

const (
	Load   Stage = iota // the measured part, faults included
	Warmup              // before the measured part; judged, not measured
	Final               // after healing: every key read through every member
	Probe               // the nemesis's own: fresh reads at a victim; judged, not measured
)

// Op is one operation of one process: a request, its result, and when.
type Op struct {
	ID      int // position in the history; unique
	Process Process
	Node    NodeID // the member the client is bound to
	Stage   Stage
	// Workload says which of several workloads sent it; see Meta.WorkloadOf.
	Workload WorkloadNumber
	Request  Request
	Result   Result
	Due      time.Duration // when the pace wanted it sent; equals Call in a closed loop
	Call     time.Duration
	Return   time.Duration // when the client had its answer or gave up waiting
}

// Answerer returns the member that answered the operation, or that was asked last if none did. That isn't Node if a client program went
// to another member, such as the leader. If it may have been one of several, the result is not a member's name, but "n1 or n3".
func (op *Op) Answerer() NodeID { return cmp.Or(op.Result.By, op.Node) }

// IsStep reports whether the operation only leads to its client's next one, like a read before a write, or an attempt
// that lost a conflict. Checks treat it like any other. Figures count the last operation alone, from the first's start.
func (op *Op) IsStep() bool {
	committed := len(op.Request.If) > 0 && op.Result.Succeeded
	return op.Request.Step && op.Result.Outcome == OK && !committed
}

// Conflicted reports whether the store answered that the operation's comparison failed, so that it wrote nothing. That is no error, but
// it doesn't show that the store accepts writes: a member may have decided it alone, by a stale read.
func (op *Op) Conflicted() bool {
	lost := op.Result.Outcome == OK && !op.Result.Succeeded && (op.Request.Kind == CAS || len(op.Request.If) > 0)
	return lost && Request{Kind: Txn, Else: op.Request.Else}.ReadOnly()
}

// IsWrite reports whether the operation's success shows that the store accepts writes.
func (op *Op) IsWrite() bool { return !op.Request.ReadOnly() && !op.Conflicted() }

// Name is how a sentence speaks of the operation: "op 24 (get by client 0 at n1)".
func (op *Op) Name() string {
	if op.Node == "" {
		return fmt.Sprintf("op %d (%s by client %d)", op.ID, op.Request.Kind, op.Process)
	}
	return fmt.Sprintf("op %d (%s by client %d at %s)", op.ID, op.Request.Kind, op.Process, op.Answerer())
}

// History is everything recorded in a run: what checkers judge and reports summarise.
type History struct {
	Meta     Meta
	Ops      []Op // ordered by Call
	Watches  []Watch
	Faults   []Fault  // ordered by Start
	Statuses []Status // ordered by At
	Evidence []Evidence

	extent extent // of the operations that an outline lacks
}

// HuntScenario is the name of every scenario that a hunt draws.
const HuntScenario = "hunt"

// Meta describes the run as a whole.
type Meta struct {
	Run         string    `json:"run,omitempty"`
	Scenario    string    `json:"scenario,omitempty"`
	Workload    string    `json:"workload,omitempty"`
	Target      string    `json:"target,omitempty"` // the store's name, for readers; a target file may have any
	Version     string    `json:"version,omitempty"`
	Nodes       []NodeID  `json:"nodes,omitempty"`
	Seed        uint64    `json:"seed"`
	Epoch       time.Time `json:"epoch"` // wall clock at time zero
	Consistency string    `json:"consistency,omitempty"`
	// Level is the name of the target file's level that the load used; "" = the store has no levels.
	Level string `json:"level,omitempty"`
	// Judge is the consistency that reads are judged by: "" = each by what it asked for; "linearizable" = serializable
	// reads too, in a negative control; "serializable" = linearizable reads too.
	Judge       string  `json:"judge,omitempty"`
	Rate        float64 `json:"rate,omitempty"`        // planned operations per second of all open loops; 0 = there is none
	Open        bool    `json:"open_loop" text:"open"` // some workload is an open loop; see HasClosedLoop
	Clients     int     `json:"clients,omitempty"`
	Total       int     `json:"total,omitempty"` // measured operations that were asked for; 0 = as many as fit into the time
	Interrupted bool    `json:"interrupted,omitempty"`
	// Workloads describes each workload, if the run has several. Older histories lack it.
	Workloads []Workload `json:"workloads,omitempty"`
	// Client is the program that sent the load's operations; "" = Whitewater's own client. ClientFaults are its violations of
	// the protocol, and ClientNotes what else is worth knowing of it, a sentence each.
	Client           string        `json:"client,omitempty"`
	ClientFaults     []string      `json:"client_faults,omitempty"`
	ClientFaultKinds []string      `json:"client_fault_kinds,omitempty"` // one for each
	ClientNotes      []string      `json:"client_notes,omitempty"`
	ClientCPU        time.Duration `json:"client_cpu,omitempty"` // processor time of all its processes
	// ClientGoneAt is when the first of its processes ended by itself.
	ClientGoneAt time.Duration `json:"client_gone_at,omitempty"`
	// DeniedSince is when the store began to reject the credentials from the environment for good; 0 = it didn't.
	DeniedSince time.Duration `json:"denied_since,omitempty"`
	// Generators is the number of processes that sent the load, each with keys of its own; 0 = the harness did. Process p is one of
	// generator p mod (Generators+1), from 1, or of the harness itself if that is 0.
	Generators int `json:"generators,omitempty"`
	// LostGenerators are those that ended before their load did. What they sent last is missing, so their keys can't be judged.
	LostGenerators []int64 `json:"lost_generators,omitempty"`
	// ClockError is the most by which times of different generators, and of the harness, may be wrong against each other; 0 = they share a
	// clock.
	ClockError time.Duration `json:"clock_error,omitempty"`
	// Front is the kind of proxies between clients and members, one for each member; "" = none. See ProxyOf.
	Front string `json:"front,omitempty"`
	// Detour is what the clients' requests had to pass beside the network, and what latencies therefore contain; "" = nothing.
	Detour string `json:"detour,omitempty"`
	// Unusual are the operations of the load that its workloads only send if they are asked to.
	Unusual []string `json:"unusual,omitempty"`
	// Settings are the server's settings that were chosen at random.
	Settings []string `json:"settings,omitempty"`
	// Traits say what the store and the load are like. Older histories lack them, so ask HasTrait.
	Traits []string `json:"traits,omitempty"`
	// Promised has the store's promises; see Promises.
	Promised []string `json:"promises,omitempty"`
	// Lossy says that the store doesn't claim to keep acknowledged writes, so a read may return any value that its key ever had; see Judge.
	Lossy bool `json:"lossy,omitempty"`
	// ExistingKeys is the prefix of the keys that the load read, if it wrote none itself. The history has stand-ins for them, without values.
	ExistingKeys string `json:"existing_keys,omitempty"`
	// Data describes what the store held before the run. The history then shows it as if it had been empty: in the store, keys begin with
	// KeyPrefix, and revisions are higher by RevisionOffset. Rehearsal says that the data is the user's.
	Data           string `json:"data,omitempty"`
	KeyPrefix      string `json:"key_prefix,omitempty"`
	RevisionOffset int64  `json:"revision_offset,omitempty"`
	Rehearsal      bool   `json:"rehearsal,omitempty"`
	// Features is how many parts of etcd's API were tried on another server that speaks it, and Differences are those that it lacks.
	Features    int      `json:"features,omitempty"`
	Differences []string `json:"differences,omitempty"`
	// Etcd is the version of a target file's server that has turned out to be etcd. NotEtcd says why one with etcd's API hasn't.
	Etcd    string `json:"etcd,omitempty"`
	NotEtcd string `json:"not_etcd,omitempty"`
	// Simulated says that the run was in simulated time, where nothing but the harness can reach the members.
	Simulated bool `json:"simulated,omitempty"`
	// Origin is "started" if Whitewater started the cluster, and "existing" if it was already running; "" = not known. Endpoints are the
	// addresses of an existing cluster's members.
	Origin    string   `json:"origin,omitempty"`
	Endpoints []string `json:"endpoints,omitempty"`
	// Setup has the settings of the servers that the user chose, a phrase each: "TLS", "election timeout 5s".
	Setup []string `json:"setup,omitempty"`
	// Overrides are the server's settings that Whitewater has changed by itself, and that can affect figures: "--max-wals=0".
	Overrides []string `json:"overrides,omitempty"`
	// Sites say where members and clients were placed, and how far apart, a phrase each.
	Sites []string `json:"sites,omitempty"`
	// Untimed says that the history's source recorded an order of events and no times. Call and Return then keep that
	// order and mean nothing else: they yield no latency, no rate and no duration.
	Untimed bool `json:"untimed,omitempty"`
	// Incomplete says what happened and is not in the history, or can't be judged: "" = nothing. A history with such a gap
	// can show a violation, but never passes.
	Incomplete string `json:"incomplete,omitempty"`
	// Marks of the run's course; a zero mark was not reached.
	LoadStart  time.Duration `json:"load_start,omitempty"` // warm-up is over, measuring begins
	LoadEnd    time.Duration `json:"load_end,omitempty"`
	Healed     time.Duration `json:"healed,omitempty"`
	Converged  time.Duration `json:"converged,omitempty"` // a leader, equal applied index on all members
	FinalStart time.Duration `json:"final_start,omitempty"`
	FinalEnd   time.Duration `json:"final_end,omitempty"`
	// Unsent counts, by second of the load, the operations of an open loop that were due and still waiting for their
	// client when the load ended.
	Unsent []int64 `json:"unsent,omitempty"`
	// UnsentReads and UnsentWrites count those of them whose kind had already been chosen.
	UnsentReads  []int64 `json:"unsent_reads,omitempty"`
	UnsentWrites []int64 `json:"unsent_writes,omitempty"`
	// MostClients is up to how many Clients the load could have, and AddedClients how many it added. MostClients is 0 in runs of releases
	// in which each client owned every n-th operation, so that operations waited although other clients were free.
	MostClients  int `json:"most_clients,omitempty"`
	AddedClients int `json:"added_clients,omitempty"`
	// ClientsLimitedBy is the limit that allowed fewer clients than the scenario did, such as "ulimit -n"; "" = none.
	ClientsLimitedBy string `json:"clients_limited_by,omitempty"`
	// ConnectionLimit is the limit that the run adopted after a member had refused a connection; 0 = none was refused.
	ConnectionLimit int `json:"connection_limit,omitempty"`
	// ClientsCapped says that the load stopped adding clients below MostClients, because each of them needs a connection.
	ClientsCapped bool `json:"clients_capped,omitempty"`
	// UnmeasuredRetries counts the requests of the preload and of the final reads that were sent again.
	UnmeasuredRetries int64 `json:"unmeasured_retries,omitempty"`
	// Notes say how the run has adapted to its store, a sentence each. Unlike warnings, they need no action.
	Notes []string `json:"notes,omitempty"`
	// Shortage says what Whitewater itself ran out of during the run, and what helps; "" = nothing. ShortageAt is when that began.
	Shortage   string        `json:"shortage,omitempty"`
	ShortageAt time.Duration `json:"shortage_at,omitempty"`
	// Waited counts the operations that fell due while all clients of their member were busy. Congested counts those of them whose member
	// was stalled or at its capacity, so that more clients wouldn't have helped.
	Waited    int64 `json:"waited,omitempty"`
	Congested int64 `json:"congested,omitempty"`
	// RateLimit is the lowest limit, in requests per second, at which planned operations were dropped; 0 = none were. RateLowered says that
	// the limit followed the store's capacity, and wasn't the scenario's own.
	RateLimit   float64 `json:"rate_limit,omitempty"`
	RateLowered bool    `json:"rate_lowered,omitempty"`
	// FloodedUntil is until when an overloaded store may have worked on requests that had timed out; 0 = it never had many of those.
	FloodedUntil time.Duration `json:"flooded_until,omitempty"`
	// Startup is how long the store took from its launch until it served requests; 0 = not measured.
	Startup time.Duration `json:"startup,omitempty"`
	// SerialClient says that each client had a process of its own, because the client program works on one request at a time.
	SerialClient bool `json:"serial_client,omitempty"`
	// Failover says that clients went to another member while their own one accepted no connection; see Op.Answerer.
	Failover bool `json:"failover,omitempty"`
	// Planned is the number of fault steps of the schedule; more than were recorded means that some never ran.
	Planned int `json:"planned_faults" text:"planned"`
	// ElectionTimeout is the target's, for claims stated in election timeouts.
	ElectionTimeout time.Duration `json:"election_timeout,omitempty"`
	// RecoveryTimeout is the least RecoveryTime that the target has asked for; 0 = it needs no extra time.
	RecoveryTimeout time.Duration `json:"recovery_timeout,omitempty"`
	// From RestStart until RestEnd, the scenario had no requests planned; zeros = it had no such time that was long.
	RestStart time.Duration `json:"rest_start,omitempty"`
	RestEnd   time.Duration `json:"rest_end,omitempty"`
	// Files are patterns for the names of the files that members wrote during the load, if that was recorded: "*.wal".
	Files []string `json:"files,omitempty"`
	// Inventoried is how many members were searched for leaks at the end, and Growth is what that has found.
	Inventoried int       `json:"inventoried,omitempty"`
	Growth      []*Growth `json:"growth,omitempty"`
	// Reigns say who led when, if the members don't report that, and only their leader acknowledges writes.
	Reigns []*Reign `json:"reigns,omitempty"`
	// Unread are the members whose own copy of the data couldn't be read after a storm.
	Unread []NodeID `json:"unread,omitempty"`
	// Coverage has the entries of the run's coverage record that can't be derived from the rest of the history.
	Coverage []*Coverage `json:"coverage,omitempty"`
}

// System is the store with its version, if that is known: "etcd 3.7.3". A version may begin with the store's name itself. An etcd
// under another name is "mine (etcd 3.7.3)".
func (m *Meta) System() string {
	system := strings.TrimSpace(m.Target + " " + m.Version)
	if strings.HasPrefix(m.Version+" ", m.Target+" ") {
		system = m.Version
	}
	if m.Etcd == "" || system == "etcd "+m.Etcd {
		return system
	}
	return strings.TrimSuffix(system, " "+m.Etcd) + " (etcd " + m.Etcd + ")"
}

// Release is the version that decides which known bugs the store has. It differs from Version if that identifies a container image.
func (m *Meta) Release() string { return cmp.Or(m.Etcd, m.Version) }

// HasTrait reports whether the store or the load has one of the traits that package traits lists, such as "etcd-api". Checks ask for
// these, and never for a name.
func (m *Meta) HasTrait(trait string) bool {
	if len(m.Traits) == 0 {
		return m.olderTraits().Has(trait)
	}
	return slices.Contains(m.Traits, trait)
}

// IsEtcd reports whether the store is known to be etcd.
func (m *Meta) IsEtcd() bool {
	return m.HasTrait(traits.EtcdServer) || m.Etcd != "" || m.Workload == EtcdRobustness
}

// ImitatesEtcd reports whether the store has etcd's API, and may be another server: one of a target file, or the one in memory.
func (m *Meta) ImitatesEtcd() bool {
	return m.Features > 0 || m.HasTrait(traits.EtcdAPI) && !m.HasTrait(traits.EtcdServer)
}

// EtcdRobustness is the workload of histories that were imported from etcd's robustness tests.
const EtcdRobustness = "etcd robustness"

// MayHaveOtherClients reports whether anything but the load may have sent requests to the store. Calls count as such, because no
// check knows what they write.
func (h *History) MayHaveOtherClients() bool {
	return !h.Meta.Simulated || slices.Contains(h.Meta.Unusual, "edges") || slices.ContainsFunc(h.Faults, func(f Fault) bool { return f.Does(Writes) })
}

// Cut reports whether the run ended before its load did: it was interrupted, or its harness was killed.
func (m *Meta) Cut() bool { return m.Interrupted || m.LoadStart > 0 && m.LoadEnd == 0 }
