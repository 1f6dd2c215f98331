package checker

import (
	"context"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// ofClients are the checks that judge what the clients saw, and not only the store.
var ofClients = []string{clientCheck, "activity", "availability"}

// bind prepares checks that don't judge the history of what the store was asked (see asked) by what the store claims. If another client sent the
// load, the checks of clients judge what was recorded. If the store may lose acknowledged writes, no answer can be wrong, unless the history is to
// be judged as if the store were linearizable.
func bind(checkers []Checker, h *history.History) []Checker {
	bound := slices.Clone(checkers)
	for i, c := range bound {
		switch {
		case h.Meta.Client != "" && slices.Contains(ofClients, c.Name):
			bound[i].Check = func(ctx context.Context, _ *history.History, lim Limits) Result {
				return c.Check(ctx, h, lim.Sharing()) // the other checks share what they learn from another history
			}
		case h.Meta.ExistingKeys != "" && !verdict.OfMembers(c.Name):
			bound[i].Check = func(context.Context, *history.History, Limits) Result {
				return Result{Verdict: Skipped, Why: "the load only read keys that other clients write, so its answers can't be judged"}
			}
		case h.Meta.Lossy && h.Meta.Judge != "linearizable" && !verdict.OfMembers(c.Name):
			bound[i].Check = func(context.Context, *history.History, Limits) Result {
				return Result{Verdict: Skipped, Why: "the store doesn't claim to keep acknowledged writes; --judge linearizable shows what it loses"}
			}
		}
	}
	return bound
}
