//go:build !whitewater_noreports

package harness

import (
	"context"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/harness/internal/judge"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Keep says when the members' data is kept with a run; its history always is.
type Keep = judge.Keep

// The values of Keep.
const (
	KeepNever  = judge.KeepNever
	KeepFailed = judge.KeepFailed // unless the run passed
	KeepAlways = judge.KeepAlways
)

// Judge checks what was recorded as its scenario says, and writes every report into the run's folder, which then holds
// the members' data only if it is to be kept. If the reports of a new run cannot be written, its verdict is ENVIRONMENT,
// unless it is a violation; a stored run keeps its verdict, and the summary's Unwritten says why its reports are the old ones.
// A new run is judged by what a later check will find in its folder. A bare history has no folder: it is judged alone. The
// options' Claims, Expect, Fidelity, Gauges, Environment, Internal and Report are set here, and Signal if it is 0. Only the options'
// Accepts accepts findings: the scenario's Accepted files are not read here.
func Judge(ctx context.Context, r *Recorded, s *scenarios.Scenario, keep Keep, opts reports.Options) (*reports.Summary, error) {
	return judge.Judge(ctx, r, s, keep, opts)
}

// Open reads a stored run back, to be judged again. Its history needn't fit in memory: History is only the outline of Stream. A run whose
// harness was killed has its history alone, which then says that it was interrupted. A run that was changed since it ended is an error:
// it must not be judged by what is left of it.
func Open(ctx context.Context, run *store.Run) (*Recorded, error) { return judge.Open(ctx, run) }

// Adopt returns a new run that a simulation has recorded in its folder, ready to be judged. problem is what kept the simulation from its
// end, or nil. What it measured of its machine is dropped, because that wasn't real.
func Adopt(run *store.Run, problem error, warning string) (*Recorded, error) {
	return judge.Adopt(run, problem, warning)
}

// LimitsOf returns what a scenario says about the checks.
func LimitsOf(s *scenarios.Scenario) checker.Limits { return judge.LimitsOf(s) }

// ParseClaims reads a scenario's claims, all errors at once.
func ParseClaims(stated []scenarios.Claim) (all []claims.Claim, err error) {
	return judge.ParseClaims(stated)
}
