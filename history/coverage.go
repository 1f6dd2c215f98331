package history

import (
	"cmp"
	"slices"
	"time"
)

// Coverage compares the evidence that a check or a fault needed with what it got. A run can only pass if no entry blocks it.
type Coverage struct {
	Check string `json:"check,omitempty"` // whose verdict depends on the evidence; "" = that of the run as a whole
	Fault string `json:"fault,omitempty"` // whose effect it shows; "" = none
	// Name says what is counted, and never changes: "replica-keys".
	Name   string        `json:"name"`
	Node   NodeID        `json:"member,omitempty"`
	At     time.Duration `json:"at_ns,omitempty"` // the Start of the fault, if the entry is about a single one
	Needed int           `json:"needed"`
	Got    int           `json:"got"`
	// Optional says that a gap is reported, but doesn't keep the run from passing: the store or the machine can't give this evidence.
	Optional bool `json:"optional,omitempty"`
	// Gap is a sentence that says what is missing, and why.
	Gap string `json:"gap,omitempty"`
}

// Subject returns the fault or the check that the entry is about, or else its name.
func (c Coverage) Subject() string { return cmp.Or(c.Fault, c.Check, c.Name) }

// Short reports whether there was less evidence than needed.
func (c Coverage) Short() bool { return c.Got < c.Needed }

// Blocks reports whether the entry keeps its run from passing.
func (c Coverage) Blocks() bool { return c.Short() && !c.Optional }

// AddCoverage records an entry that only the harness can know. It drops the Gap of one that isn't short.
func (r *Recorder) AddCoverage(c Coverage) {
	if !c.Short() {
		c.Gap = ""
	}
	r.UpdateMeta(func(m *Meta) { m.Coverage = append(slices.Clip(m.Coverage), &c) })
}

// The names of the entries that checks look up.
const (
	CoversCatchUp   = "catch-up"           // a member has caught up after the faults
	CoversStatus    = "status"             // the status of a member that serves clients can be read
	CoversMembers   = "member-lists"       // the members agree on who is in the cluster
	CoversProgress  = "progress"           // a connected majority has passed a progress check
	CoversFollowers = "progress-followers" // progress checks can see what each member has applied
	CoversTransfer  = "transfer"           // a healthy cluster has transferred its leadership
	// A trial with needless elections was repeated, and compared with control trials. Their At is the Start of its progress check.
	CoversRepetitions, CoversControls = "repeated-trials", "control-trials"
)

// CoversTargets is the entry of a run whose leader is unknown, and UnaimedGap is its gap. It is optional for random faults. The harness
// records a blocking one if the user has named the target.
const (
	CoversTargets = "fault-targets"
	UnaimedGap    = "leader and follower faults hit arbitrary members, because the leader is unknown; add leader to the target file"
)

// The values of Fault.Purpose.
const (
	ForcesElection = "forced-election" // so that the next leader's replica can be read
	TestsCatchUp   = "catch-up-test"   // so that a write needs all other members
	TestsTransfer  = "transfer-test"   // to see that a healthy cluster can transfer its leadership
)
