package checker

import (
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/checker/internal/client"
	"github.com/whitewater-kv/whitewater/checker/internal/keys"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// ofClients are the checks that judge what the clients saw, and not what the store was really asked (see asked).
var ofClients = []string{client.Name, "activity", "availability"}

// bind replaces the checks of answers where these can't be judged. If the store may lose acknowledged writes, "serializable" still checks
// that its values were written. The others only apply if the history is to be judged as if the store were linearizable.
func bind(checkers []Checker, h *history.History) []Checker {
	why, kept := unjudged(&h.Meta), ""
	if why == "" {
		return checkers
	}
	if h.Meta.ExistingKeys == "" {
		kept = "serializable"
	}
	skip := func(context.Context, *history.History, Limits) Result { return Result{Verdict: Skipped, Why: why} }
	bound := slices.Clone(checkers)
	for i, c := range bound {
		if c.Name == "durable" && h.Meta.ExistingKeys == "" {
			bound[i] = incremental(c.Name, c.Doc, func(w *check.Window) check.Follower { return lossCounter{keys.Durable(w), why} })
		} else if !verdict.OfMembers(c.Name) && c.Name != kept {
			bound[i] = whole(c.Name, c.Doc, skip, never)
		}
	}
	return bound
}

// unjudged says why a run's responses needn't be linearizable; "" = they must be.
func unjudged(m *history.Meta) string {
	switch {
	case m.ExistingKeys != "":
		return "the load only read keys that other clients write, so its responses can't be checked"
	case m.Lossy && m.Judge != "linearizable":
		return "the store doesn't claim to keep acknowledged writes; --judge linearizable makes any loss that clients see a violation"
	}
	return ""
}

// lossCounter is the check "durable" for a store that may lose writes. It counts them, but has no verdict.
type lossCounter struct {
	check.Follower
	why string
}

func (l lossCounter) Result(ctx context.Context, w *check.Window) Result {
	found := l.Follower.Result(ctx, w)
	res := Result{Verdict: Skipped, Why: l.why, Keys: found.Keys, LostWrites: found.LostWrites, LostWritesExact: found.LostWritesExact}
	if found.Ops > 0 && len(w.History.Faults) > 0 {
		check.Untested(&res, "records", l.why)
	}
	return res
}
