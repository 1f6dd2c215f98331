//go:build !whitewater_noreports

package judge

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/machine/room"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/records/problems"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// slowedByAssertions warns that the latencies are not those of a store in normal operation.
const slowedByAssertions = "latencies are higher than users would see: the members checked their own invariants (target.assertions)"

// Judge checks a run and writes its reports; harness.Judge has the details.
func Judge(ctx context.Context, r *Recorded, s *scenarios.Scenario, keep Keep, opts reports.Options) (*reports.Summary, error) {
	if _, err := ParseClaims(s.Claims); err != nil {
		return nil, err
	}
	if r.Run.Bare() {
		return r.Summarise(ctx, s, opts)
	}
	r.Signal = cmp.Or(opts.Signal, r.Signal)
	if !r.stored {
		r.complete(ctx, s, keep)
	}
	if r.Stream != nil && (!r.Stream.InMemory() || !r.stored) {
		defer room.SteadyHeap()() // for the reports, too
	}
	tally, results, err := r.check(ctx, s)
	if err != nil {
		return nil, err
	}
	opts = r.options(s, results, opts)
	opts.Report = r.Run.File("report.html")
	sum := tally.Summarise(results, opts)
	if sum.Exit == reports.ExitEnvironment && checker.Shortage(r.History) == "" { // a shortage explains what else went wrong
		sum.Problem = r.problem
	}
	if r.stored && losesViolation(r.Run, results) {
		opts.Warnings = append(opts.Warnings, errKeepsViolation.Error())
		sum = tally.Summarise(results, opts)
		sum.Unwritten = errKeepsViolation
		return sum, nil
	}
	err = dropData(r.Run, keep, sum.Exit)
	sum.Kept = keptData(r.Run)
	r.Run.FreeReserve()
	if err == nil {
		err = write(r.Run, sum, r.Fleeting && sum.Exit == reports.ExitPass && len(sum.Symptoms) == 0)
	}
	if err == nil {
		return sum, nil
	}
	if r.stored {
		opts.Warnings = append(opts.Warnings, fmt.Sprintf("the run's reports are not up to date: %v", err))
		sum = tally.Summarise(results, opts)
		_ = r.Run.Finish() // the manifest takes in the reports that could be replaced, if any
	} else {
		// A full disk must not hide a violation, so the result is still reported.
		r.Environment = problems.Add(r.Environment, err)
		Persist(r)
		opts.Environment = r.Environment
		sum = tally.Summarise(results, opts)
		retract(r.Run, sum)
	}
	sum.Unwritten = err
	return sum, nil
}

var errKeepsViolation = errors.New("the run keeps its stored violation, because some checks couldn't decide this time")

// losesViolation reports whether a run's stored violation would be replaced by results that neither confirm nor refute it, as when a
// check runs out of time on a slower machine.
func losesViolation(run *store.Run, results []checker.Result) bool {
	entry, _ := store.EntryOf(run.Path())
	return entry.Verdict == reports.Word(reports.ExitViolation) && checker.Overall(results) == checker.Unknown
}

// Summarise is Judge without any change to the run's folder.
func (r *Recorded) Summarise(ctx context.Context, s *scenarios.Scenario, opts reports.Options) (*reports.Summary, error) {
	tally, results, err := r.check(ctx, s)
	if err != nil {
		return nil, err
	}
	return tally.Summarise(results, r.options(s, results, opts)), nil
}

// check takes the checks and the tally for the reports through the history together.
func (r *Recorded) check(ctx context.Context, s *scenarios.Scenario) (*summary.Tally, []checker.Result, error) {
	stated, err := ParseClaims(s.Claims)
	if err != nil {
		return nil, nil, err
	}
	stream := cmp.Or(r.Stream, r.History.Stream())
	tally, read := summary.NewTally(stream, stated), 0
	limits := LimitsOf(s)
	if r.Fleeting && s.Checker.Porcupine == "" { // a hunt spends its time on more runs
		limits.Porcupine = verdict.PorcupineOff
	}
	limits, end := fit.Checks(stream, limits)
	defer end()
	results, err := checker.JudgeFrom(ctx, stream, checksOf(s), limits, func(p *history.Piece) {
		tally.Add(p)
		read += len(p.Ops)
		if r.Checking != nil {
			r.Checking(read, stream.Ops)
		}
	})
	if err == nil {
		err = tally.Finish(ctx)
	}
	if err != nil {
		return nil, nil, unreadable(r.Run, err)
	}
	if r.Online != nil {
		r.Online.Agree(ctx, stream, results, limits)
	}
	return tally, results, nil
}

// checksOf returns the names of a scenario's checks; nil = all. A held goroutine may stall its member, which isn't the store's fault.
func checksOf(s *scenarios.Scenario) []string {
	if len(s.Checks) == 0 && len(s.Timing.Holds) > 0 {
		return []string{"crashes"}
	}
	if len(s.Checks) == 0 && len(s.Load.Program) > 0 { // the others know nothing of its requests
		return []string{"crashes", checker.Programs}
	}
	return s.Checks
}

// options adds what the run and its checks say to a caller's options.
func (r *Recorded) options(s *scenarios.Scenario, results []checker.Result, opts reports.Options) reports.Options {
	opts.Expect, opts.Internal, opts.Signal = s.Expect, bug(results), cmp.Or(opts.Signal, r.Signal)
	opts.Fidelity, opts.Gauges, opts.Environment, opts.Space = r.Fidelity, r.Gauges, r.Environment, (*summary.Space)(r.Space)
	opts.Chosen, opts.NeedsChosen, opts.Planned = s.Checks, plans.NamesChecks(s), plans.Expected(s.Load)
	opts.PlannedFor = plans.ExpectedFor(s.Load)
	opts.Warnings = append(opts.Warnings, r.warnings...)
	if s.Target.Assertions {
		opts.Warnings = append(opts.Warnings, slowedByAssertions)
	}
	if way := r.History.Meta.Detour; way != "" {
		opts.Notes = append(opts.Notes, "latencies are higher than those of the store: all requests passed "+way)
	}
	return r.withWork(r.withStory(opts))
}

// complete stores what a new run has only in memory so far. A history comes before the members' data. If the disk has no room for all of it
// even so, the run is judged by the part that was stored, and a violation in the rest, if that is in memory, becomes a warning.
func (r *Recorded) complete(ctx context.Context, s *scenarios.Scenario, keep Keep) {
	defer Persist(r)
	err := r.Run.Flush()
	if err != nil {
		r.Run.FreeReserve()
		err = r.Run.Flush()
	}
	if err != nil && keep != KeepAlways && dropData(r.Run, KeepNever, 0) == nil {
		err = r.Run.Flush()
	}
	if r.partial {
		err = cmp.Or(ReadBack(ctx, r), err)
	}
	if err == nil {
		return
	}
	r.Environment = cmp.Or(r.Environment, err.Error())
	if r.Stream != nil { // it has only what was stored
		return
	}
	part, err := r.Run.History()
	if err != nil {
		return // a later check can't read it either, and says so
	}
	for _, result := range checker.Judge(ctx, r.History, checksOf(s), LimitsOf(s)) {
		if result.Verdict == checker.Fail {
			r.warnings = append(r.warnings, "the whole history, which could not be stored, has a violation: "+verdict.ClipLine(result.Why, 500))
			break
		}
	}
	r.History, r.Online = part, nil
}

// LimitsOf returns what a scenario says about the checks.
func LimitsOf(s *scenarios.Scenario) checker.Limits {
	return checker.Limits{Timeout: s.Checker.Timeout, MemoryBytes: uint64(s.Checker.Memory), NoEvidence: !s.Checker.Evidence,
		Strict: s.Checker.Strict, Lifetimes: s.Checker.Lifetimes, BriefPauses: !s.Timing.AddsDelays(),
		Porcupine: cmp.Or(s.Checker.Porcupine, verdict.PorcupineAlso)}
}

// bug is what a checker found to be wrong with itself, the last one; "" = nothing.
func bug(results []checker.Result) (internal string) {
	for _, r := range results {
		if r.Bug != "" {
			internal = fmt.Sprintf("checker %s: %s", r.Checker, r.Bug)
		}
	}
	return internal
}
