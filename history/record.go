package history

import (
	"slices"
	"sort"
	"time"
)

// Watch is one watch stream on one member, from its opening to its end.
type Watch struct {
	ID          int
	Node        NodeID
	Purpose     string // "observer": all keys, the whole run; "replay": all keys from revision 1 after healing; "load": a workload's; "glimpse": all keys from the first revision that is left, for a moment
	Key, End    string // as in a range; "" with End "\x00" = every key
	User        string // as in a request
	Start       int64  // first revision asked for; 0 = from now
	PrevKV      bool
	Progress    bool // progress notifications asked for
	Fragment    bool
	NoPut       bool
	NoDelete    bool
	NeedsLeader bool // a member without a leader refuses or ends it; only on a stream of its own
	Stream      int  // watches of a member with the same number share a stream; 0 = a stream of its own
	Resumes     int  // the ID of the watch that this one resumes; -1 = none
	Opened      time.Duration
	Closed      time.Duration
	Responses   []WatchResponse
	Compacted   int64  // the store cancelled it: revisions below this one are compacted
	Error       string // why it ended, if not by us
}

// All reports whether the watch shows every change of every key. "" and "\x00" both stand for the first key: clients can't send the former.
func (w *Watch) All() bool {
	return (w.Key == "" || w.Key == "\x00") && w.End == "\x00" && !w.NoPut && !w.NoDelete
}

// Replays reports whether the watch was opened after the load, to deliver all changes again.
func (w *Watch) Replays() bool { return w.Purpose == "replay" }

// Wants reports whether an event is one that the watch has asked for.
func (w *Watch) Wants(e *Event) bool {
	return InRange(e.KV.Key, w.Key, w.End) && !(e.Delete && w.NoDelete || !e.Delete && w.NoPut)
}

// WatchResponse is one message of a watch stream.
type WatchResponse struct {
	At       time.Duration
	Header   Header
	Created  bool
	Progress bool // a bookmark: every event up to Header.Revision has been delivered
	Fragment bool // the events of this revision go on in the next response
	Events   []Event
}

// Event is one change of one key.
type Event struct {
	Delete bool
	KV     KV
	Prev   *KV // if asked for, and if there was one that is not compacted
}

// same reports whether both say the same.
func (e *Event) same(other *Event) bool {
	return e.Delete == other.Delete && e.KV == other.KV && (e.Prev == other.Prev || e.Prev != nil && other.Prev != nil && *e.Prev == *other.Prev)
}

// Fault is one fault as carried out: planned, injected, checked for effect, healed.
type Fault struct {
	ID     int           `json:"id" text:"-"`
	Name   string        `json:"name" text:"-"`
	Target string        `json:"target" text:"-"` // as planned: "leader"
	Nodes  []NodeID      `json:"nodes"`           // as resolved
	Shape  string        `json:"shape,omitempty"`
	Start  time.Duration `json:"start" text:"-"` // injection begins
	Active time.Duration `json:"active" text:"-"`
	Heal   time.Duration `json:"heal" text:"-"` // healing begins
	End    time.Duration `json:"end" text:"-"`  // healing is done
	// Effects are what the fault does, as it declares. Does and MayDo also know the faults that declare nothing.
	Effects []Effect `json:"effects,omitempty"`
	// TookEffect is set when the fault saw its own effect; Evidence says what it saw.
	TookEffect   bool     `json:"took_effect"`
	Evidence     []string `json:"evidence,omitempty"`
	Error        string   `json:"error,omitempty"`
	Output       []string `json:"output,omitempty"` // the last lines that its command wrote
	Beside       bool     `json:"beside,omitempty"` // routine work that may fail because of other faults
	LeaderBefore NodeID   `json:"leader_before,omitempty"`
	TermBefore   uint64   `json:"term_before,omitempty"`
	Step         string   `json:"step"` // the schedule's line: "at 8s for 2s kill leader"
	// Unprompted says that the event of its step didn't come, and that it struck anyway.
	Unprompted bool `json:"unprompted,omitempty"`
	// Unaimed says that its step asked for the leader or a follower, and that it hit any member, because the leader wasn't known.
	Unaimed bool `json:"unaimed,omitempty"`
	// Repeated says that it failed or had no effect, and that a later fault is another attempt at the same step.
	Repeated bool `json:"repeated,omitempty"`
	// MissedSyncs says that it cut the power of a disk that doesn't see all calls of sync and syncfs, so it may have dropped durable data.
	MissedSyncs bool `json:"missed_syncs,omitempty"`
	// Revived says that after its disk errors, each target has either served a write or been restarted.
	Revived bool `json:"revived,omitempty"`
	// HeldBack says that the load sent nothing to the targets during the fault.
	HeldBack bool `json:"held_back,omitempty"`
	// Killed are the targets that were asked to shut down, and were killed because they didn't exit in time.
	Killed []NodeID `json:"killed,omitempty"`
	// Restarted are the targets that had survived the fault, and were restarted at its end because they no longer served.
	Restarted []NodeID `json:"restarted,omitempty"`
	// Abandoned are the targets whose removal was requested, but never carried out.
	Abandoned []NodeID `json:"abandoned,omitempty"`
	// Wiped are the targets that made no progress in a healthy cluster after their join was interrupted, and started over without data.
	Wiped []NodeID `json:"wiped,omitempty"`
	// Failures has what Error says as values, such as FailedToHeal.
	Failures []string `json:"failures,omitempty"`
	// Storm says that it is one step of a storm, which may fail or have no effect because of the others.
	Storm bool `json:"storm,omitempty"`
	// Link has the sender and the receiver, if it hit a single link between two members.
	Link []NodeID `json:"link,omitempty"`
	// Purpose says why the harness has injected it after the load or at a checkpoint, such as ForcesElection; "" = it is a step of the schedule. Such a
	// fault also has Storm set: it isn't counted and needn't meet the load, which older releases only accept of a storm's steps.
	Purpose string `json:"purpose,omitempty"`
	// Downtimes has the turn of each target, if the fault restarts them one after the other.
	Downtimes []Downtime `json:"downtimes,omitempty"`
	// Release is the one that an upgrade or a downgrade has moved all targets to.
	Release string `json:"release,omitempty"`
	// Switches has the members that it has given another build, even if it has failed. Histories of 0.7.0 and earlier lack it.
	Switches []Switch `json:"switches,omitempty"`
}

// Switch is the moment from which a member has another build.
type Switch struct {
	Node NodeID        `json:"node"`
	At   time.Duration `json:"at"`
	From string        `json:"from"`
	To   string        `json:"to"`
	Back bool          `json:"back,omitempty"` // it is a downgrade
}

// Downtime lasts from asking a member to shut down until it is started again.
type Downtime struct {
	Node NodeID        `json:"node"`
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
}

// Reign is the beginning of a time in which one member acknowledged all writes.
type Reign struct {
	At   time.Duration `json:"at"`
	Node NodeID        `json:"node"`
}

// TimeToRecover is how long members have at least to catch up once all faults are healed, and then again to serve a read.
const TimeToRecover = 30 * time.Second

// RecoveryTime is TimeToRecover, or longer for a store with slow elections, of which several in a row may fail, with a slow start, or
// with a RecoveryTimeout.
func (m *Meta) RecoveryTime() time.Duration {
	return max(TimeToRecover, 15*m.ElectionTimeout, 3*m.Startup, m.RecoveryTimeout)
}

// Tempo returns the unit of the times that must allow for an election: the election timeout, but at least a second.
func Tempo(electionTimeout time.Duration) time.Duration { return max(electionTimeout, time.Second) }

// Status is what a member said of itself at one moment, or that it said nothing.
type Status struct {
	At       time.Duration `json:"at" text:"-"`
	Node     NodeID        `json:"node" text:"-"`
	Up       bool          `json:"up" text:"-"`    // it answered
	State    string        `json:"state" text:"-"` // as the supervisor knows: "running", "paused", "killed", "stopped", "exited"
	Member   uint64        `json:"member,omitempty"`
	Leader   NodeID        `json:"leader,omitempty"` // the leader that it knows; "" = none
	Term     uint64        `json:"term,omitempty"`
	Index    uint64        `json:"index,omitempty"`   // raft index
	Applied  uint64        `json:"applied,omitempty"` // raft applied index
	Revision int64         `json:"rev,omitempty"`
	Hash     string        `json:"hash,omitempty"`    // of its data after the entry Applied
	Members  []NodeID      `json:"members,omitempty"` // of the cluster, as it knows them
	DBBytes  int64         `json:"db_bytes,omitempty" text:"db"`
	Errors   []string      `json:"errors,omitempty"` // alarms
	Usage    *Usage        `json:"usage,omitempty"`  // once in each second of the load
	// Inferred says that the member didn't name a leader, or the lack of one: Whitewater has filled in Leader from what it knows of the others.
	Inferred bool `json:"inferred,omitempty"`
	// Late is how much later than planned Whitewater got a CPU to ask for the status, if that was at least NotablyLate.
	Late time.Duration `json:"late,omitempty"`
	// Unserved says why it couldn't serve a read, after the members had recovered.
	Unserved string   `json:"unserved,omitempty"`
	Refusal  string   `json:"refusal,omitempty"` // the error of that read, if reads had worked earlier in the run
	Stacks   []string `json:"stacks,omitempty"`  // what its goroutines do; only at the end of a run whose members didn't recover
	// Unreadable names the fields that the target file describes and the response lacks, or "status" if the request failed although the
	// member was ready. Problem quotes what came instead.
	Unreadable []string `json:"unreadable,omitempty"`
	Problem    string   `json:"problem,omitempty"`
}

// NotablyLate is the least delay that a Status records. A machine with spare CPU time never needs that long.
const NotablyLate = 100 * time.Millisecond

// FailedRead begins the Unserved of a member that was asked for a key, if reads had worked earlier in the run. The error follows.
const FailedRead = "read: "

// Has reports whether a member has all that another one had applied. An etcd member that has caught up with a snapshot reports its old
// applied index until the next entry comes, so the committed index counts, too, if the revisions are the same.
func (s Status) Has(other Status) bool {
	return s.Applied >= other.Applied || s.Index >= other.Applied && s.Revision > 0 && s.Revision == other.Revision
}

// NamedLeader returns the leader that the member itself has named, or "". Reports may only quote this one.
func (s Status) NamedLeader() NodeID {
	if s.Inferred {
		return ""
	}
	return s.Leader
}

// Succeeds reports whether a member says that it has become the leader after the one of an earlier status. A leader that was cut off may go
// on saying that it leads, but in an old term. Without terms, two statuses can't show which leader is newer: use a Succession to count leaders.
func (s Status) Succeeds(leader Status) bool {
	leads := s.Up && s.Leader == s.Node
	return leads && (s.Term > leader.Term || s.Term == 0 && s.Node != leader.Node)
}

// StatusesBetween returns the statuses from one moment to another, both included.
func (h *History) StatusesBetween(from, to time.Duration) []Status {
	later := h.Statuses[sort.Search(len(h.Statuses), func(i int) bool { return h.Statuses[i].At >= from }):]
	return later[:sort.Search(len(later), func(i int) bool { return later[i].At > to })]
}

// Stacks returns what a member's goroutines did at the end, if that was recorded.
func (h *History) Stacks(node NodeID) []string {
	for _, s := range slices.Backward(h.Statuses) {
		if s.Node == node && len(s.Stacks) > 0 {
			return s.Stacks
		}
	}
	return nil
}

// Message is a Raft message that one member sent to another.
type Message struct {
	From, To NodeID
	Type     string // "App", "AppResp", "Heartbeat", "Vote", …, as Raft calls them
	Term     uint64
	LogTerm  uint64 // of the entry at Index, if the sender says it
	Index    uint64 // of the entry before the first one here, or of the last one that the sender has
	Commit   uint64
	Reject   bool
	Context  string  // what a request to read and its confirmations have in common
	Entries  []Entry // only with index and term
}

// Evidence is what was read from one member's files and from the member itself after the run.
type Evidence struct {
	Node     NodeID    `json:"node" text:"-"`
	Member   uint64    `json:"member,omitempty"`
	Restarts int       `json:"restarts,omitempty"`
	Received int       `json:"received,omitempty"`         // snapshots, because it was too far behind the leader
	Crashes  []LogLine `json:"crashes,omitempty" text:"-"` // panics, fatal errors, Go runtime errors, data races
	Leads    []Lead    `json:"leads,omitempty" text:"-"`   // "became leader at term" in its log
	Hash     *HashKV   `json:"hash,omitempty"`
	Survival *Survival `json:"survival,omitempty"` // nil = the run didn't start from the user's data, or it couldn't be read
	Hung     *Shutdown `json:"hung,omitempty"`     // its first shutdown that took longer than TimeToShutDown
	WAL      *WAL      `json:"wal,omitempty" text:"-"`
	Exits    []Exit    `json:"exits,omitempty" text:"-"` // ends of its process that were not requested
	Notes    []string  `json:"notes,omitempty"`          // what could not be read, and why
	// Outside says where the member of a target file has written instead of {data}: "raft.db is outside of {data}"; "" = nothing shows that.
	Outside string `json:"outside,omitempty"`
	// DataOutside says that it has written there while it served clients, so that file may have its data.
	DataOutside bool `json:"data_outside,omitempty"`
	// Question says why it may not have had the files that its Compose file means, and what the user can do about that.
	Question string     `json:"question,omitempty"`
	Snaps    []Snapshot `json:"snapshots,omitempty" text:"-"`
	Sent     *Sent      `json:"sent,omitempty" text:"-"` // nil = its messages to other members couldn't be read
	// ReceivedAt has the times of the snapshots that Received counts. Older histories lack it.
	ReceivedAt []time.Duration `json:"received_at,omitempty"`
	// InstalledAt is ReceivedAt for a store with a target file. Only the logs of etcd-io/raft and hashicorp/raft show it.
	InstalledAt []time.Duration `json:"installed_at,omitempty"`
	// LogIncomplete says that Crashes may lack reports, because the log couldn't be read or had too many. Notes has the reason.
	LogIncomplete bool `json:"log_incomplete,omitempty"`
	// Unwatched says why a crash of the server behind the member's command may have gone unnoticed; "" = there is no such reason.
	Unwatched string `json:"unwatched,omitempty"`
	// MissesSyncs says that its simulated disk didn't see all calls of sync and syncfs.
	MissesSyncs bool `json:"misses_syncs,omitempty"`
	// Assertions are what the member reported about those in its own code.
	Assertions []Assertion `json:"assertions,omitempty" text:"-"`
	// Disk says what power cuts would have left. nil = the member's file operations weren't recorded.
	Disk *Disk `json:"disk,omitempty" text:"-"`
	// Earlier has the member's part in each cluster that a restore has ended, oldest first. Leads, WAL, and Sent are about the last cluster.
	Earlier []Era `json:"earlier,omitempty" text:"-"`
}

// Sent is what a member's messages to the other members say.
type Sent struct {
	Messages int    `json:"messages"`
	Leads    []Lead `json:"leads,omitempty" text:"-"` // the first message in each term that only a leader sends
	Votes    []Vote `json:"votes,omitempty" text:"-"` // that it gave to others
	Commits  int    `json:"commits,omitempty"`
	// Weakest is the commit that the fewest members had in their logs when the member, as leader, announced it.
	Weakest *Commit `json:"weakest,omitempty" text:"-"`
	// Away are the times in which the member wasn't part of the cluster.
	Away []Away `json:"away,omitempty" text:"-"`
}

// Away is a time in which a member had been removed from the cluster. Changes of the members take effect between a request and its
// answer. Zero = not yet.
type Away struct {
	Leaves time.Duration `json:"leaves"` // when the request to remove it was sent
	Left   time.Duration `json:"left,omitempty"`
	Joins  time.Duration `json:"joins,omitempty"` // when the request to add it again was sent
	Votes  time.Duration `json:"votes,omitempty"` // when it could vote again
}

// Vote is a vote for another member.
type Vote struct {
	At   time.Duration `json:"at" text:"-"`
	Term uint64        `json:"term"`
	For  NodeID        `json:"for"`
}

// Commit is a leader's statement that all entries up to an index are committed.
type Commit struct {
	At      time.Duration `json:"at" text:"-"`
	Term    uint64        `json:"term"`
	Index   uint64        `json:"index"`
	Members int           `json:"members"` // that had acknowledged the entry, with the leader
}

// LogLine is a line of a member's log that says more than routine.
type LogLine struct {
	At    time.Duration `json:"at" text:"-"`
	Class string        `json:"class" text:"-"` // one of the classes of package lastwords, such as "panic" or "race"
	Line  string        `json:"line" text:"-"`
	No    int           `json:"no"` // line number in the log
	// Undated is set if the line has no timestamp. It was logged at At, which is the last timestamp before it, or later.
	Undated bool `json:"undated,omitempty"`
	// Stack has the lines that follow it, up to the top frames of its stack trace, separated by newlines.
	Stack string `json:"stack,omitempty"`
}

// Lead is a member's own word that it became leader.
type Lead struct {
	At   time.Duration `json:"at" text:"-"`
	Term uint64        `json:"term"`
}

// Exit is the end of a member's process.
type Exit struct {
	At     time.Duration `json:"at" text:"-"`
	Status string        `json:"status" text:"-"`
	Tail   []string      `json:"tail"` // the crash in its log with the top frames, or else the last lines
	// DiskFull says that the machine's disk was full then.
	DiskFull bool `json:"disk_full,omitempty"`
	// Refused is a system call that the member's simulated disk had just refused, although a real one has it.
	Refused string `json:"refused,omitempty"`
	// Restartable says that it wasn't a crash, and that the member's deployment is meant to deal with it: a restart policy, which
	// Whitewater doesn't apply, or a wrapper that has outlived the server.
	Restartable bool `json:"restartable,omitempty"`
	// NeverRan says that Whitewater failed to start the member's container.
	NeverRan bool `json:"never_ran,omitempty"`
}

// IsClean reports whether the process ended as one does that was asked to: with exit code 0, or of SIGTERM.
func (x Exit) IsClean() bool {
	return x.Status == "exit status 0" || x.Status == "signal: terminated" || x.Status == "exit status 143"
}

// TimeToShutDown is how long a member may take to exit after it was asked to. etcd waits for a new leader and for its clients, which can
// take 20 s.
const TimeToShutDown = time.Minute

// Shutdown is a time in which a member had been asked to exit, and was still running.
type Shutdown struct {
	From time.Duration `json:"from"`
	To   time.Duration `json:"to"`
	Tail []string      `json:"tail,omitempty"` // the last lines of its log
}

// HashKV is the hash of a member's store at one revision.
type HashKV struct {
	Revision int64  `json:"rev"`
	Compact  int64  `json:"compact"`
	Hash     uint32 `json:"hash"`
}

// Snapshot is a raft snapshot found in a member's files.
type Snapshot struct {
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
}

// WAL is a member's write-ahead log, decoded.
type WAL struct {
	First  uint64 `json:"first"` // index of the first entry still there
	Commit uint64 `json:"commit"`
	Term   uint64 `json:"term"`
	// Continued says that a Log record with more of it follows. A whole history has no such log.
	Continued bool `json:"continued,omitempty" text:"-"`
	// States may leave out those in which only the commit index rose; see AddState.
	States  []HardState `text:"-"`
	Entries []Entry     `text:"-"`
}

// HardState is a raft hard state as it was saved, in order.
type HardState struct {
	Term   uint64 `json:"term"`
	Vote   uint64 `json:"vote"`
	Commit uint64 `json:"commit"`
}

// Entry is one raft log entry, the last written at its index.
type Entry struct {
	Index   uint64   `json:"index"`
	Term    uint64   `json:"term"`
	Digest  uint64   `json:"digest"`                     // of the entry's bytes and type
	Request *Request `json:"request,omitempty" text:"-"` // what it asks of the store, if it does
	// Proposer is the low 16 bits of the id of the member that was asked, which passed the request to the leader; 0 = not known.
	Proposer uint64 `json:"proposer,omitempty"`
}
