package excuse

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
)

// The excuses that take back all findings of a check, because the history may not be what the store was really asked; see TakeBack.
const (
	OtherClient     = "other-client"
	LostGenerator   = "lost-generator"
	GeneratorClocks = "generator-clocks"
	ConfusedClient  = "confused-client"
	TooLarge        = "too-large-to-blame"
)

// MissedSyncs covers single findings, and also takes back those of the checks that search a whole history.
const MissedSyncs = "missed-syncs"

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
	{
		Name:    MissedSyncs,
		Reason:  "this machine can't pass sync and syncfs on to a simulated disk, so a power loss may have dropped data that is durable on Linux",
		Unknown: true,
		Covers:  followsMissedSyncs,
	},
}

// followsMissedSyncs reports whether a finding may come from a power loss, real or computed, on a disk that doesn't see all syncs.
func followsMissedSyncs(h *history.History, f *verdict.Finding) bool {
	switch {
	case f.Check == "power-cuts":
		return slices.ContainsFunc(h.Evidence, func(e history.Evidence) bool { return e.MissesSyncs })
	case slices.Contains([]string{lastwords.Race, lastwords.BusyLoop, lastwords.Sanitizer}, f.Kind):
		return false
	}
	return slices.ContainsFunc(h.Faults, func(fault history.Fault) bool { return fault.MissedSyncs && fault.Start <= f.At })
}

// TakeBack makes a check's violations unknown, if the named excuse is available. What was found stays in the details.
func TakeBack(r *verdict.Result, name, why string, m *history.Meta, lim verdict.Limits) {
	if e := Find(name); e.Available(m, lim) {
		e.Count(r, max(1, len(r.Counterexample)))
		r.Excuse(why)
		r.Doubt = name
	}
}
