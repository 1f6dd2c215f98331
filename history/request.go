package history

import (
	"slices"
	"time"
)

// Kind is what a request asks for.
type Kind uint8

// The kinds of request. CAS is a transaction on one key with names of its own, because reports speak of it.
const (
	Get        Kind = iota // Key [Revision] [Serializable] -> KVs: one or none
	Put                    // Key Value [Lease]             -> Prev: one or none
	Delete                 // Key [End]                     -> Deleted, Prev
	CAS                    // Key Expect Value: if value(Key)=Expect put, else get -> Succeeded; Prev (won) or KVs (lost)
	Range                  // Key End [Limit] [Revision] …  -> KVs in key order, Count, More
	Txn                    // If, Then, Else                -> Succeeded, Responses
	Compact                // Revision
	Grant                  // TTL [Lease: the wanted id]    -> Lease, TTL
	Revoke                 // Lease
	KeepAlive              // Lease                         -> TTL (0: the lease is gone)
	TimeToLive             // Lease                         -> TTL (-1: gone), Granted, Keys
	Lock                   // Key (the lock's name) Lease   -> Key (the holder's key); waits its turn
	Unlock                 // Key (the holder's key)
	Campaign               // Key (the election's name) Value Lease -> Leader; waits its turn
	Proclaim               // Leader Value
	Resign                 // Leader
	Leader                 // Key (the election's name)     -> KVs: the leader's key, one or none
	Append                 // Key Value [Lease]: the key's value, followed by Value; absent counts as empty. See Options for etcd -> Prev: one or none
	Pause                  // no request: the worker waits for Wait; never recorded
	Apply                  // Key (an object such as "counter/x") Value ("add 3") -> KVs; only in histories of other tools
	Auth                   // Value (see AuthChange) [Key End]: changes users, roles, and permissions
	Inspect                // Value: what to ask a member for, such as "leases" (see docs/HISTORY.md) [Revision] -> Keys
	Call                   // Value: a method of the store's own API, and its request -> Keys: ranges of what it may change
	kinds                  // the number of kinds
)

// Compare is one condition of a transaction.
type Compare struct {
	Key    string `json:"key" text:"-"`
	End    string `json:"end,omitempty"`   // the condition holds for every key of the range; without any, for an absent one
	Target string `json:"target" text:"-"` // "value", "version", "mod", "create", "lease"
	Op     string `json:"op" text:"-"`     // "=", "!=", "<", ">"
	Value  string `json:"value,omitempty" text:"-"`
	Number int64  `json:"number,omitempty" text:"-"`
}

// LeaderKey identifies a won election, as etcd's election service does.
type LeaderKey struct {
	Name  string `json:"name"`
	Key   string `json:"key"`
	Rev   int64  `json:"rev"`
	Lease int64  `json:"lease"`
}

// Request is what a client asks. Which fields matter is said beside each Kind and each option; the others are zero.
type Request struct {
	Kind         Kind
	Serializable bool // answer from the member's own state, possibly stale
	KeysOnly     bool
	CountOnly    bool
	Step         bool // the client needs further requests for what it is doing, unless this one commits; see Op.IsStep
	Key          string
	End          string // exclusive; "" = the key alone, "\x00" = all keys from Key on
	Value        string
	Expect       string
	Revision     int64 // read at this revision; 0 = now
	Limit        int64 // most pairs answered; 0 = all
	Lease        int64
	TTL          int64 // seconds
	If           []Compare
	Then, Else   []Request
	Leader       *LeaderKey
	Wait         int64    // Pause: nanoseconds
	User         string   // who asks, with the password: "u1:secret"; "" = the superuser, or nobody if the store has no users
	Options      *Options // nil = none
}

// ReadOnly reports whether the request cannot change the store.
func (r Request) ReadOnly() bool {
	if r.Kind != Txn {
		return forms[r.Kind].traits&readsOnly != 0
	}
	writes := func(op Request) bool { return !op.ReadOnly() }
	return !slices.ContainsFunc(r.Then, writes) && !slices.ContainsFunc(r.Else, writes)
}

// Local reports whether a member may answer the request from its own state, which may be an old one: a serializable read, or a transaction
// that has only such reads on both sides. For etcd, one without any request is such a transaction, too (IsTxnSerializable in its server). A
// nested transaction is never answered by a member alone.
func (r *Request) Local() bool {
	if r.Kind != Txn || r.Serializable {
		return r.Serializable && r.ReadOnly()
	}
	for _, side := range [2][]Request{r.Then, r.Else} {
		for i := range side {
			if sub := &side[i]; !sub.Serializable || sub.Kind != Get && sub.Kind != Range {
				return false
			}
		}
	}
	return true
}

// Header is what a store says with every answer: who answered, and how far it was.
type Header struct {
	Cluster  uint64 `json:"cluster,omitempty"`
	Member   uint64 `json:"member,omitempty"`
	Revision int64  `json:"rev,omitempty"`
	Term     uint64 `json:"term,omitempty"`
}

// KV is a key with its value and its place in the store's history.
type KV struct {
	Key     string `json:"key" text:"-"`
	Value   string `json:"value" text:"-"`
	Create  int64  `json:"create,omitempty"` // revision of its creation
	Mod     int64  `json:"mod,omitempty"`    // revision of its last change
	Version int64  `json:"version,omitempty"`
	Lease   int64  `json:"lease,omitempty"`
}

// Result is the answer that the client got. Failures are data: Outcome and Error say what is known.
type Result struct {
	Outcome   Outcome
	Succeeded bool // CAS, Txn: the compare held
	// Aborted marks a CAS by version that was served, but wrote nothing. It can fail although the value matches, and may have ended after
	// its read. So it shows neither what the key holds, nor that the store accepts writes.
	Aborted   bool
	More      bool
	Unasked   bool   // the client program sent or heard nothing between call and return, so the answer is its own
	Error     string // the reason's class from the driver's error table, for Fail and Unknown: "deadline exceeded"
	By        NodeID // the member that got the request, if a client program sent it elsewhere than to Op.Node; see Op.Answerer
	Header    Header
	KVs       []KV
	Prev      []KV // what a put or delete replaced; what a won CAS replaced
	Count     int64
	Deleted   int64
	Lease     int64
	TTL       int64
	Granted   int64
	Key       string
	Leader    *LeaderKey
	Keys      []string // TimeToLive: the keys attached
	Responses []Result // Txn: one for each request of the side taken; only their answers are set, and a revision if it is above the whole one's
	Said      *Said    // nil = the other fields say all that is known
}

// Said has a store's own words about an operation, so that a reader can check how they were understood.
type Said struct {
	// Answer is the answer that was taken for a success, with "…" for the key and the values: "200 ok". Other answers are in Result.Error.
	Answer string `json:"answer,omitempty"`
	// Rule is the part of a target file by which the last answer was definite: "not-leader in line 7"; "" = the answer itself shows that.
	Rule string `json:"rule,omitempty"`
	// Earlier are the attempts before the last one, in their order. A write is only sent again if its attempt has failed, or if the store
	// promises ExactlyOnce.
	Earlier []Attempt `json:"earlier,omitempty"`
	// Ambiguous is set if the last response may or may not mean that the request was served. The result then has the likelier reading.
	Ambiguous *Ambiguity `json:"ambiguous,omitempty"`
}

// Attempt is a request that didn't succeed, and that was then sent again.
type Attempt struct {
	Node  NodeID `json:"node"`
	Error string `json:"error"`
	Rule  string `json:"rule,omitempty"` // as in Said
	// Unknown says that it is a write that may have taken effect. Waited is then how long its client waited for a response.
	Unknown bool          `json:"unknown,omitempty"`
	Waited  time.Duration `json:"waited,omitempty"`
}

// FirstUnknown returns the first attempt of a write that was retried although it may have taken effect, or nil if that never happened.
func (r *Result) FirstUnknown() *Attempt {
	if r.Said == nil {
		return nil
	}
	i := slices.IndexFunc(r.Said.Earlier, func(a Attempt) bool { return a.Unknown })
	if i < 0 {
		return nil
	}
	return &r.Said.Earlier[i]
}
