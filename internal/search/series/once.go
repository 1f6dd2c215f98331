package series

import (
	"cmp"
	"fmt"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
)

// Once runs one job. Its outcome is that run.
type Once struct {
	Job     campaign.Job
	Replays string // the run whose violation is expected to show again; "" = none

	begun  bool
	result campaign.Result
}

// Next implements campaign.Strategy.
func (o *Once) Next() (campaign.Job, bool) {
	first := !o.begun
	o.begun = true
	return o.Job, first
}

// Record implements campaign.Strategy.
func (o *Once) Record(r campaign.Result) error {
	o.result = r
	return r.Err
}

// Conclude implements campaign.Strategy.
func (o *Once) Conclude(signal int) (campaign.Outcome, error) {
	sum := o.result.Summary
	if sum == nil {
		return campaign.Outcome{Exit: cmp.Or(signal, reports.ExitUnknown)}, nil
	}
	if warning := notAgain(o.Replays, o.result); warning != "" {
		sum.Warnings = append([]string{warning}, sum.Warnings...)
	}
	return campaign.Outcome{Exit: sum.Exit, Run: sum}, nil
}

// notAgain says that the violation of a replayed run didn't show in these results, and what to do. It returns "" if it did, if none is
// replayed, or if no run came to its end.
func notAgain(replayed string, results ...campaign.Result) string {
	tries := 0
	for _, r := range results {
		if r.Violated() {
			return ""
		}
		if exit := r.Exit(); exit == reports.ExitPass || exit == reports.ExitClaim || exit == reports.ExitUnknown {
			tries++
		}
	}
	if replayed == "" || tries == 0 {
		return ""
	}
	count := "1 try"
	if tries > 1 {
		count = fmt.Sprintf("%d tries", tries)
	}
	return fmt.Sprintf("the violation of run %s didn't reproduce in %s; timing differs between runs, so it may still be there: "+
		"try --repeat %d --until-fail", replayed, count, min(MaxRuns, 10*tries))
}
