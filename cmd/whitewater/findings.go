package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// findingFiles returns the findings that an argument of run names: itself, or those in its directory. It returns none for an ordinary
// scenario.
func (r *running) findingFiles(name string) (findings []runner.Finding, err error) {
	if !runner.IsFindingDirectory(name) {
		written, err := r.Load(name)
		if err != nil || !written.IsFinding() {
			return nil, nil // the caller reports the error
		}
		return []runner.Finding{{File: name, Written: written}}, nil
	}
	files, others, err := regression.Files(name)
	if len(others) > 0 {
		r.note("these files weren't run, because they lack the finding field: " + strings.Join(spelling.FirstFew(others, 10, "and %d more"), ", "))
	}
	for _, file := range files {
		written, err := r.Load(file)
		if err != nil {
			return nil, err
		}
		findings = append(findings, runner.Finding{File: file, Written: written})
	}
	return findings, usage(err)
}

// runFindings runs some findings as regression tests. Each says whether it is simulated, unless the flag does.
func (a *app) runFindings(ctx context.Context, r *running, rep *repeating, flags *overrides, findings []runner.Finding) error {
	var simulated *bool
	if rep.cmd.Flags().Changed(simulateFlag) {
		simulated = new(r.Simulated)
	}
	suite := &regression.Suite{}
	for _, f := range findings {
		f.Simulated, f.OwnNet = simulated, flags.has("target.net")
		f.OwnBuild = slices.ContainsFunc([]string{"target", "binary", "etcd"}, rep.cmd.Flags().Changed)
		test, err := f.Test(func(simulated bool, adapt func(*scenarios.Scenario)) (*runner.Checked, error) {
			r.Simulated, flags.adapt = simulated, adapt
			checked, err := r.check(flags, f.File)
			if err == nil && simulated { // beside simulated tests, --parallel is fine for one in real time
				err = r.checkSimulate()
			}
			return checked, err
		})
		if err != nil {
			return err
		}
		if test.FallbackMode != "" {
			fmt.Fprintf(a.unlessSilent(r), "%s falls back to %s on this machine\n", escape.Terminal(f.File), test.FallbackMode)
		}
		suite.Tests = append(suite.Tests, test)
	}
	return a.testFindings(ctx, r, rep, suite, suite)
}

// suiteStrategy is a suite of regression tests, or a strategy around one.
type suiteStrategy interface {
	campaign.Strategy
	several
}

// testFindings carries out a suite, and presents its outcome.
func (a *app) testFindings(ctx context.Context, r *running, rep *repeating, suite *regression.Suite, strategy suiteStrategy) error {
	const why = "is not available when a finding is tried with several seeds; " + eachHasItsOwn
	if err := cmp.Or(checkRepeat(*rep.times), refuse(rep.cmd, why, ofOneRun...)); err != nil {
		return err
	}
	if slices.Contains(*r.out.allow, "claim") {
		return usagef("--allow claim would have no effect: a regression test only checks whether the bug reproduces")
	}
	suite.Root, suite.AllowUnknown = r.Root, slices.Contains(*r.out.allow, "unknown")
	_, suite.Width = a.layout(r)
	var modes []bool // the simulated tests come first, because they are quicker
	for _, simulated := range []bool{true, false} {
		if slices.ContainsFunc(suite.Tests, func(t *regression.Test) bool { return t.Simulated == simulated }) {
			modes = append(modes, simulated)
		}
	}
	for _, t := range suite.Tests {
		t.UntilFail = *rep.untilFail
		if rep.cmd.Flags().Changed("repeat") {
			t.Seeds = *rep.times
		}
	}
	r.Simulated = modes[0]
	return a.campaign(ctx, r, func(ctx context.Context, all campaign.Campaign, _ *interrupts) (err error) {
		progress, left := a.statusLine(r), timeLeft(*rep.budget)
		progress.Begin()
		suite.Show, *r.quiet = progress.Show, true // its runs show no progress of their own
		var o campaign.Outcome
		for _, simulated := range modes {
			c := all
			r.Simulated, suite.Simulated = simulated, simulated
			r.useAllProcessors(&c)
			if left != nil {
				c.Budget = max(1, left())
			}
			o, err = c.Conduct(ctx, strategy)
			progress.End()
			if err != nil {
				return err
			}
		}
		return a.endWith(r, o, strategy)
	})
}
