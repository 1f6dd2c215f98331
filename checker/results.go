package checker

import (
	"cmp"
	"github.com/whitewater-kv/whitewater/checker/health"
	"github.com/whitewater-kv/whitewater/checker/powercuts"
	"github.com/whitewater-kv/whitewater/checker/shortage"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
)

// What a check concludes, and what it may spend.
type (
	Verdict        = verdict.Verdict
	Result         = verdict.Result
	Counterexample = verdict.Counterexample
	Finding        = verdict.Finding
	Table          = verdict.Table
	Row            = verdict.Row
	Limits         = verdict.Limits
)

// The verdicts. Unknown is the zero value.
const (
	Unknown = verdict.Unknown
	Pass    = verdict.Pass
	Fail    = verdict.Fail
	Skipped = verdict.Skipped
)

// Limits of a Result's details, and those that apply where Limits are zero.
const (
	Lines              = verdict.Lines
	DefaultTimeout     = verdict.DefaultTimeout
	DefaultMemoryBytes = verdict.DefaultMemoryBytes
)

// PowerCut is a moment at which to cut the power of all members, and an acknowledged write that they must have afterwards.
type PowerCut = powercuts.PowerCut

// PowerCuts returns the power cuts that are worth trying with real members; see powercuts.Cuts.
func PowerCuts(h *history.History) []PowerCut { return powercuts.Cuts(h) }

// Shortage says what the machine ran out of during a run, or returns ""; see shortage.Of.
func Shortage(h *history.History) string { return cmp.Or(h.Meta.Shortage, shortage.Of(h)) }

// TooFewOperations ends the reason of a run that was too short.
const TooFewOperations = health.TooFewOperations
