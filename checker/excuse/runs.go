package excuse

import (
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// The excuses that take back all findings of a check, because the history may not be what the store was really asked; see TakeBack.
const (
	OtherClient     = "other-client"
	LostGenerator   = "lost-generator"
	GeneratorClocks = "generator-clocks"
	ConfusedClient  = "confused-client"
	TooLarge        = "too-large-to-blame"
)

var ofRuns = []Excuse{
	{
		Name:   OtherClient,
		Reason: "the members' logs have writes to the load's keys that no recorded operation made; a simulation has no other clients, so it never gets this excuse",
		Guess:  true,
	},
	{
		Name:    LostGenerator,
		Reason:  "a load generator was lost, so its last requests for the affected keys are missing from the history",
		Unknown: true,
	},
	{
		Name:   GeneratorClocks,
		Reason: "the violation disappears once the known clock skew between load generators is taken into account",
	},
	{
		Name:    ConfusedClient,
		Reason:  "the client program returned more responses than it got requests, so any of its responses may be wrong",
		Unknown: true,
	},
	{
		Name:    TooLarge,
		Reason:  "the client program or the load generators' clocks may be at fault; ruling that out requires the whole history, which doesn't fit in memory",
		Unknown: true,
	},
}

// TakeBack makes a check's violations unknown, if the named excuse is available. What was found stays in the details.
func TakeBack(r *verdict.Result, name, why string, m *history.Meta, lim verdict.Limits) {
	if e := Find(name); e.Available(m, lim) {
		e.Count(r, max(1, len(r.Counterexample)))
		r.Excuse(why)
		r.Doubt = name
	}
}
