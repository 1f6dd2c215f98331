package checker

import (
	"cmp"

	"github.com/whitewater-kv/whitewater/checker/internal/health"
	"github.com/whitewater-kv/whitewater/checker/internal/programs"
	"github.com/whitewater-kv/whitewater/checker/internal/txn"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/shortage"
)

// What a check concludes, and what it may spend.
type (
	Verdict        = verdict.Verdict
	Result         = verdict.Result
	Counterexample = verdict.Counterexample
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

// The limits that apply where Limits are zero.
const (
	DefaultTimeout     = verdict.DefaultTimeout
	DefaultMemoryBytes = verdict.DefaultMemoryBytes
)

// Shortage says what the machine ran out of during a run, or returns ""; see shortage.Of.
func Shortage(h *history.History) string { return cmp.Or(h.Meta.Shortage, shortage.Of(h)) }

// TooFewOperations ends the reason of a run that was too short.
const TooFewOperations = health.TooFewOperations

// Programs is the name of the check of test programs.
const Programs = programs.Name

// RegisterPrefix begins the keys of the registers that transactions read and write.
const RegisterPrefix = txn.Registers

// Tally counts the operations of a load, as the check "activity" does.
type Tally = health.Tally

// LacksService reports whether a check is unknown for a reason that an outage of the store would explain.
func LacksService(r Result) bool { return health.LacksService(r) }

// AcceptOutage returns a copy of the results in which the check "activity" passes for a given reason, if an outage is its only doubt.
// Otherwise, it returns the results as they are, and false.
func AcceptOutage(results []Result, why string) ([]Result, bool) {
	return health.AcceptOutage(results, why)
}
