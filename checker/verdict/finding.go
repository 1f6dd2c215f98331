package verdict

import (
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Finding is one broken rule, as a value. Titles, excuses, and known bugs are decided by its fields. The sentence that a check writes about
// it is for people only, and no code reads it.
type Finding struct {
	Check string `json:"check"`
	Kind  string `json:"kind"` // the rule, among those of the check: "two-holders"
	// Variant separates findings of one kind that have different causes, such as a missed deletion from a missed put.
	Variant string         `json:"variant,omitempty"`
	Node    history.NodeID `json:"member,omitempty"` // the member that broke the rule; "" = no single one did
	Ops     []int          `json:"ops,omitempty"`    // the operation with the wrong answer, and then those that prove it wrong
	Watch   *int           `json:"watch,omitempty"`  // the watch that delivered something wrong
	Keys    []string       `json:"keys,omitempty"`
	// At is when the violation was complete; Forever = it only showed when the run was over. From is when the events began that led to it.
	From  time.Duration `json:"from_ns"`
	At    time.Duration `json:"at_ns"`
	Crash *Crash        `json:"crash,omitempty"`
	// Log has the lines of the member's log that a maintainer needs first: those of a crash, or the goroutines of a member that is stuck.
	Log []string `json:"log,omitempty"`
	// RestsOn has the parts of a target file that call answers definite, if there is no violation without them: "not-leader in line 7".
	RestsOn []string `json:"rests_on,omitempty"`
	// Pleas are the excuses for which the check has seen evidence.
	Pleas []Plea `json:"-"`

	notBefore time.Duration // see ContradictedAt
}

// The variants of findings.
const (
	// OfDeletion is a missed event that is a deletion. Stores keep those in another way than values, and so lose them for other reasons.
	OfDeletion = "deletion"
	// AfterProgress is a watch that ended just after a progress notification. It may still have delivered what it lacks.
	AfterProgress = "after-progress"
	// Refusing begins the variant of members that haven't recovered, and say why they serve no reads. Their reason follows, in quotes.
	Refusing = "reads fail with "
)

// Crash is the last words of a member that died or didn't start.
type Crash struct {
	Message string   `json:"message"`
	Frames  []string `json:"frames,omitempty"` // the innermost function first
	// Signature is the same for all crashes of one bug: the message without numbers and data, and a function if the message says little.
	Signature string `json:"signature"`
}

// Plea says that the circumstances of an excuse are given. The table of excuses decides whether it applies.
type Plea struct {
	Excuse string // its name
	Why    string // a sentence about this case, for an excuse that leaves the verdict unknown; "" = the table's reason will do
	Guess  bool   // the check has seen signs of the circumstances, but no proof
}

// Of returns a finding about no operation or member in particular.
func Of(kind string) Finding { return Finding{Kind: kind, From: Forever, At: Forever} }

// OfOps returns a finding about the first of some operations, which the others prove wrong. Complete adds its member and time.
func OfOps(kind string, ids ...int) Finding {
	f := Of(kind)
	f.Ops = ids
	return f
}

// OfMember returns a finding about what a member did at a moment.
func OfMember(kind string, node history.NodeID, at time.Duration) Finding {
	return Finding{Kind: kind, Node: node, From: at, At: at}
}

// OfWatch returns a finding about what a watch delivered at a moment.
func OfWatch(kind string, w *history.Watch, at time.Duration) Finding {
	return Finding{Kind: kind, Node: w.Node, Watch: new(w.ID), From: w.Opened, At: at}
}

// About returns the finding with the keys that it is about.
func (f Finding) About(keys ...string) Finding {
	f.Keys = keys
	return f
}

// Since returns the finding with the time at which the events began that led to it.
func (f Finding) Since(from time.Duration) Finding {
	f.From = from
	return f
}

// ContradictedAt returns the finding with the arrival of a response that is part of the contradiction, although Ops may not name it.
func (f Finding) ContradictedAt(at time.Duration) Finding {
	f.notBefore = at
	return f
}

// Unless returns the finding with a plea for an excuse, if its circumstances are given.
func (f Finding) Unless(given bool, excuse string) Finding {
	if !given {
		return f
	}
	return f.Pleading(excuse, "")
}

// Pleading returns the finding with a plea for an excuse, and a sentence about this case.
func (f Finding) Pleading(excuse, why string) Finding {
	f.Pleas = append(slices.Clip(f.Pleas), Plea{Excuse: excuse, Why: why})
	return f
}

// Perhaps returns the finding with a plea for an excuse, if there are signs of its circumstances. That makes the excuse a guess.
func (f Finding) Perhaps(suggested bool, excuse string) Finding {
	if suggested {
		f.Pleas = append(slices.Clip(f.Pleas), Plea{Excuse: excuse, Guess: true})
	}
	return f
}

// PleaFor returns the strongest plea for an excuse, or false if there is none.
func (f *Finding) PleaFor(excuse string) (strongest Plea, found bool) {
	for _, p := range f.Pleas {
		if p.Excuse == excuse && (!found || strongest.Guess) {
			strongest, found = p, true
		}
	}
	return strongest, found
}

// Accuses reports whether an operation is the one with the wrong answer.
func (f *Finding) Accuses(op *history.Op) bool { return len(f.Ops) > 0 && f.Ops[0] == op.ID }

// Complete fills in the member and the times that a finding lacks, from the operations that show it.
//
// A contradiction only exists once the last of its responses has arrived, so that is the finding's time, whichever response is the wrong one.
// If the finding accuses an operation, those that it doesn't name are only context, and so are those that got no definite response.
func (f *Finding) Complete(ops []history.Op) {
	if len(ops) == 0 || f.At != Forever || slices.ContainsFunc(ops, func(op history.Op) bool { return op.Call < 0 }) {
		return // an operation without a time was forgotten, and will be read again
	}
	accused := slices.IndexFunc(ops, func(op history.Op) bool { return f.Accuses(&op) })
	if accused >= 0 && f.Node == "" {
		f.Node = ops[accused].Answerer()
	}
	f.At = f.notBefore
	for i := range ops {
		op := &ops[i]
		f.From = min(f.From, op.Call)
		proves := slices.Contains(f.Ops, op.ID) && op.Result.Outcome != history.Unknown
		if accused < 0 || i == accused || proves {
			f.At = max(f.At, op.Call, op.Return)
		}
	}
}
