package checker

import "github.com/whitewater-kv/whitewater/checker/verdict"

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

// Limits of a Result's details, and those that apply where Limits are zero.
const (
	Lines              = verdict.Lines
	DefaultTimeout     = verdict.DefaultTimeout
	DefaultMemoryBytes = verdict.DefaultMemoryBytes
)
