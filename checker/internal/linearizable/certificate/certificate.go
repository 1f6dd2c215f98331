package certificate

import (
	"fmt"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/broken"
	"github.com/whitewater-kv/whitewater/internal/model"
)

// Step is an operation at its place in the order, or a revision that no client made: the end of a lease, a lock's key, or a key that no
// operation of this history names. The steps of a history are its certificate. An operation of unknown outcome that has none is held never
// to have happened.
type Step struct {
	Op       *history.Op    // nil = no client's
	Revision int64          // the store's, after it
	Changes  []model.Change // if there is no operation

	by *taken // if the operation's outcome is unknown: another one that asked for the same may take its place later
}

// Outcome is what ordering a history came to, so far.
type Outcome struct {
	Findings   []Finding // the first of them
	Total      int       // of findings
	Undecided  string    // why the order had to end; "" = it did not
	Gap        bool      // it ended at a revision that no answer and no watch has shown
	Revision   int64     // the last one that was replayed
	Ops        int       // that have to be in the order
	Replayed   int       // the answered ones of them that are
	Unknown    int       // operations of unknown outcome
	Attributed int       // those of them that are seen to have happened
	Foreign    int       // revisions of the store's own, or of other clients
	NotPast    int       // reads of past revisions that were too far back to be compared
}

// Certified reports whether the order explains everything so far.
func (o *Outcome) Certified() bool { return o.Total == 0 && o.Undecided == "" }

// Kind is the way in which an answer is wrong.
type Kind string

// The kinds of finding.
const (
	Reused   Kind = broken.Reused   // two writes of one revision
	Early    Kind = broken.Early    // an operation has a lower revision than one that had returned when it was called
	Answer   Kind = broken.Answer   // an answer is not what the store held at its revision
	Effect   Kind = broken.Effect   // an operation of unknown outcome had an effect that it cannot have
	Unasked  Kind = broken.Unasked  // a change that no operation asked for
	Foretold Kind = broken.Foretold // an answer from a revision that did not exist yet
)

// Finding is one wrong answer, with the operation that shows it.
type Finding struct {
	Kind    Kind
	Why     string      // what is wrong, without the subject's name
	Op      *history.Op // the subject; nil for a change without an operation
	With    *history.Op // that proves it; nil = the replay does
	Rev     int64
	Keys    []string
	Changes []model.Change // what was seen of a revision that no operation can have made
}

// String is the finding as a sentence.
func (f Finding) String() string {
	if f.Op == nil {
		return f.Why
	}
	return f.Op.Name() + " " + f.Why
}

// Ops are the finding's operations.
func (f Finding) Ops() (ops []history.Op) {
	for _, op := range []*history.Op{f.With, f.Op} {
		if op != nil {
			ops = append(ops, *op)
		}
	}
	return ops
}

// Wrote reports whether an acknowledged request changed a key, by its own answer.
func Wrote(req *history.Request, res *history.Result) bool {
	for sub, answer := range model.Done(req, res) {
		switch sub.Kind {
		case history.Put, history.Append:
			return true
		case history.Delete:
			if answer.Deleted > 0 {
				return true
			}
		case history.CAS:
			if answer.Succeeded {
				return true
			}
		}
	}
	return false
}

// Ago is a span of time in words.
func Ago(d time.Duration) string {
	switch {
	case d >= 1000*time.Second:
		return fmt.Sprintf("%.0f s", d.Seconds())
	case d >= time.Second:
		return fmt.Sprintf("%.4g s", d.Seconds())
	case d >= time.Millisecond:
		return fmt.Sprintf("%.4g ms", float64(d)/1e6)
	}
	return fmt.Sprintf("%.4g µs", float64(d)/1e3)
}
