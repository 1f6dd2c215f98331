package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/regression"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
)

// findingFiles returns the files of the findings that an argument of run names: itself, or those in its directory. It returns none for an
// ordinary scenario.
func (r *running) findingFiles(name string) ([]string, error) {
	info, err := os.Stat(name)
	if err == nil && info.IsDir() && !runner.BuiltIn(name) {
		files, others, err := regression.Files(name)
		if len(others) > 0 {
			r.note("these files weren't run, because they lack the finding field: " + strings.Join(spelling.FirstFew(others, 10, "and %d more"), ", "))
		}
		return files, usage(err)
	}
	s, err := r.Load(name)
	if err != nil || !s.IsFinding() {
		return nil, nil // the caller reports the error
	}
	return []string{name}, nil
}

// runFindings runs the files of some findings as regression tests. Each says whether it is simulated, unless the flag does.
func (a *app) runFindings(ctx context.Context, r *running, rep *repeating, flags *overrides, files []string) error {
	suite := &regression.Suite{}
	chosen := rep.cmd.Flags().Changed(simulateFlag)
	buildNamed := slices.ContainsFunc([]string{"target", "binary", "etcd"}, rep.cmd.Flags().Changed)
	for _, file := range files {
		written, err := r.Load(file)
		if err != nil {
			return err
		}
		if !written.IsFinding() {
			return usagef("%s: finding: needs finding.symptoms, such as [\"data: lost-write\"]", file)
		}
		if err := regression.CheckCheckout(written, file); err != nil && !buildNamed {
			return usage(err)
		}
		if !chosen {
			r.Simulated = written.Finding.Simulated
		}
		checked, err := r.check(flags, file)
		if err != nil {
			return err
		}
		test := &regression.Test{Name: file, Scenario: checked.Scenario, Simulated: r.Simulated}
		if len(checked.Untested) > 0 { // what is left of the scenario may well pass with the bug
			return environment(fmt.Errorf("%s can't run on this machine, which lacks %s", file, strings.Join(checked.Untested, "; ")))
		}
		if changed := regression.Altered(written, checked.Scenario); changed != "" {
			return usagef("%s: your flags change its %s, so its failure rate no longer applies; "+
				"remove the finding field from a copy to run it as an ordinary scenario", file, changed)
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
	suite.AllowUnknown = slices.Contains(*r.out.allow, "unknown")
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
