// Package findmax is the strategy that finds the highest rate at which a scenario's claims are met.
package findmax

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/internal/search/figures"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Search doubles the rate until a claim is missed, and then bisects. All runs have the same seed.
type Search struct {
	scenario *scenarios.Scenario
	knee     knee
	broken   *reports.Summary // a run that went wrong, whatever its rate; it ends the search
}

// New returns a search that starts at the scenario's rate. If some workloads have their own rates, it raises those that don't. If all have
// their own, it raises those whose rate is 0.
func New(s *scenarios.Scenario) (*Search, error) {
	var raised []string
	if len(s.Load.OwnRates) > 0 {
		s = withoutClosedLoops(s)
		if raised = plans.SharingRate(s.Load); len(raised) == 0 {
			return nil, errors.New("--find-max needs a workload without a fixed rate; leave one out of --rate, or give it a rate of 0")
		}
	}
	if s.Load.Rate == 0 {
		return nil, errors.New("--find-max needs a --rate above 0 to start from")
	}
	if len(s.Load.Stages) > 0 {
		return nil, errors.New("--find-max can't be combined with load.stages, which change the rate")
	}
	return &Search{scenario: s, knee: knee{Schema: "whitewater/knee/1", Raised: raised}}, nil
}

// withoutClosedLoops returns a scenario in which the workloads with a rate of 0 share the load's rate, unless others do already.
func withoutClosedLoops(s *scenarios.Scenario) *scenarios.Scenario {
	if len(plans.SharingRate(s.Load)) > 0 {
		return s
	}
	paced := *s
	paced.Load.OwnRates = maps.Clone(s.Load.OwnRates)
	maps.DeleteFunc(paced.Load.OwnRates, func(_ string, rate units.Rate) bool { return rate == 0 })
	return &paced
}

// Next implements campaign.Strategy.
func (f *Search) Next() (campaign.Job, bool) {
	if f.broken != nil || f.knee.done() {
		return campaign.Job{}, false
	}
	s := campaign.Nth(f.scenario, 0)
	if len(f.knee.Steps) > 0 {
		s.Load.Rate = units.Rate(f.knee.next())
	}
	s.Claims = append(slices.Clip(s.Claims), heldClaims(s.Load)...)
	return campaign.Job{Scenario: s}, true
}

// heldClaims are added to each run: a rate that is not held is not met, whatever else is claimed. The run decides them by the backlog. If
// workloads have their own rates, each gets a claim, because a large one would hide the backlog of a small one.
func heldClaims(load scenarios.Load) (all []scenarios.Claim) {
	add := func(selector string, rate float64) {
		all = append(all, scenarios.Claim{Expr: fmt.Sprintf("all.rate%s >= %.6g/s", selector, rate*figures.HeldShare), HeldRate: true})
	}
	if len(load.OwnRates) == 0 {
		add("", float64(load.Rate))
		return all
	}
	rates := plans.PacedRates(load)
	for _, name := range slices.Sorted(maps.Keys(rates)) {
		add("{workload="+name+"}", rates[name])
	}
	return all
}

// Record implements campaign.Strategy.
func (f *Search) Record(r campaign.Result) error {
	if r.Err != nil {
		return r.Err
	}
	switch r.Exit() {
	case reports.ExitViolation, reports.ExitEnvironment, reports.ExitInternal:
		f.broken = r.Summary
		if r.OutOfSpace() && f.knee.Met > 0 {
			f.broken.Warnings = append(f.broken.Warnings, fmt.Sprintf("the search ended early; the highest rate that met all claims so far is %g/s", f.knee.Met))
		}
	default:
		f.knee.add(float64(r.Scenario.Load.Rate), r.Summary)
	}
	return nil
}

// Conclude implements campaign.Strategy.
func (f *Search) Conclude(signal int) (campaign.Outcome, error) {
	k := &f.knee
	switch {
	case f.broken != nil:
		return campaign.Outcome{Exit: f.broken.Exit, Run: f.broken}, nil
	case signal != 0:
		k.ExitCode = signal
	case k.unclear() || k.unbounded() || k.limited() != "":
		k.ExitCode = reports.ExitUnknown
	case k.Met == 0:
		k.ExitCode = reports.ExitClaim
	}
	return campaign.Outcome{Exit: k.ExitCode, Table: k.table(), Text: k.text() + k.scope(), Document: k}, nil
}
