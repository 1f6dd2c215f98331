package shrink

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/probe"
	"github.com/whitewater-kv/whitewater/harness/campaign/shrink/gotest"
	"github.com/whitewater-kv/whitewater/store"
)

// The files that Conclude adds to the directory of the list's run.
const (
	briefFile = "finding.yaml"
	testFile  = "finding_test.go"
)

// Test returns a Go test that shows the bug without Whitewater, or says why there is none. It may be called after Found, with the ID of the
// last job's run.
func (r *Requests) Test(run string) (source []byte, whyNot error) {
	switch {
	case len(r.found.Faults.At) > 0:
		return nil, errors.New("the bug needs faults")
	case len(r.found.Target.Variables) > 0:
		return nil, errors.New("the bug needs other values for variables in the server's code")
	case !r.calm || needsTiming(r.found):
		return nil, errors.New("the bug depends on timing")
	case r.seeds < listSeeds:
		return nil, fmt.Errorf("only %d of %d other seeds showed the bug, so it depends on timing", r.seeds, listSeeds)
	}
	h, err := readHistory(r.root, run)
	if err != nil {
		return nil, err
	}
	return gotest.Write(r.bug.Title, r.found, h)
}

// Record implements campaign.Strategy.
func (r *Requests) Record(result campaign.Result) error {
	shown := result.Summary != nil && probe.Bug{Symptom: r.bug}.In(result.Summary).Symptom != nil
	if shown || !result.Interrupted { // a list that can't be run doesn't show the bug
		r.result = result
		r.RecordShown(shown)
	}
	return nil
}

// Conclude implements campaign.Strategy. It saves the scenario without its defaults, and the test, in the directory of the list's run.
func (r *Requests) Conclude(signal int) (campaign.Outcome, error) {
	o := campaign.Outcome{Exit: signal}
	if r.pending != nil {
		r.whyNone = "the search was ended early"
	}
	if !r.Found() {
		o.Text = fmt.Sprintf("\nthere is no list of requests, after %s: %s\n", verdict.Count(r.runs, "more run"), r.whyNone)
		return o, nil
	}
	sum, requests := r.result.Summary, slices.Clone(r.found.Load.Requests)
	for i, line := range requests {
		requests[i] = verdict.ClipText(line, 2*longValue)
	}
	o.Text = fmt.Sprintf("\n%d of %d requests still show it, after %d more runs, and also with %d of %d other seeds:\n   %s\n",
		len(requests), r.of, r.runs, r.seeds, listSeeds, strings.Join(requests, "\n   "))
	for _, step := range r.found.Faults.At {
		o.Text += fmt.Sprintf("   with the fault %s\n", step)
	}
	o.Text += r.hidden
	o.Text += fmt.Sprintf("\nthis sends them, in about %s:\n   %s\n", r.result.Took.Round(100*time.Millisecond), sum.Reproduce.Command)
	run, err := store.Open(r.root, sum.Meta.Run)
	if err != nil {
		return o, err
	}
	if o.Problem = campaign.Save(run.File(briefFile), r.found.Brief()); o.Problem != nil {
		return o, nil
	}
	o.Text += fmt.Sprintf("the scenario is in %s\n", run.File(briefFile))
	if test, whyNot := r.Test(sum.Meta.Run); whyNot != nil {
		o.Text += fmt.Sprintf("there is no Go test: %v\n", whyNot)
	} else if o.Problem = campaign.Save(run.File(testFile), test); o.Problem == nil {
		o.Text += fmt.Sprintf("a Go test that shows it without Whitewater is in %s\n", run.File(testFile))
	}
	return o, nil
}
