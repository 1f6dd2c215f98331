// Package series has the strategies that run a list of jobs: repetitions, the claims of a catalog, and the cells of a matrix.
package series

import (
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
)

// MaxRuns is the length of the longest repetition. One of this length stands for "until something else ends it".
const MaxRuns = 10_000

// Series runs jobs in their order, and has the worst of their results.
type Series struct {
	What      string // "matrix m.yaml"
	Jobs      []campaign.Job
	UntilFail bool   // stop after the first run that doesn't pass
	Replays   string // the run whose violation is expected to show again; "" = none
	Again     string // the command that runs the series again, without a budget; "" = there is none
	// Gaps says what the store or this machine doesn't allow, as entries of a coverage record.
	Gaps       []history.Coverage
	Impossible []string // the names of the cells that this machine or a simulation doesn't allow; they keep the series from passing
	Allow      []string // with "unknown", jobs that were not begun or are impossible don't keep the series from passing
	Page       *Page    // shows all cells of a matrix; nil = there is none
	Width      int      // of the terminal; 0 = there is none

	endless bool // jobs that were not begun are not missing
	repeats bool // the jobs only differ in their seeds
	begun   int
	results []campaign.Result

	measured *measurements // cached by measure
}

// Repeat returns the series that runs a job several times, each time with the next seed.
func Repeat(job campaign.Job, times int) *Series {
	s := &Series{What: job.Scenario.Name, endless: times == MaxRuns, repeats: true}
	for n := range times {
		again := job
		again.Scenario = campaign.Nth(job.Scenario, n)
		again.Name = fmt.Sprintf("%s seed=%d", s.What, again.Scenario.Seed)
		s.Jobs = append(s.Jobs, again)
	}
	return s
}

// Next implements campaign.Strategy.
func (s *Series) Next() (campaign.Job, bool) {
	if s.begun == len(s.Jobs) || s.stopped() {
		return campaign.Job{}, false
	}
	s.begun++
	return s.Jobs[s.begun-1], true
}

// Record implements campaign.Strategy. A job that couldn't be carried out doesn't end the series.
func (s *Series) Record(r campaign.Result) error {
	place := func(r campaign.Result) int {
		return slices.IndexFunc(s.Jobs[:s.begun], func(job campaign.Job) bool { return job.Scenario == r.Scenario })
	}
	at := len(s.results)
	for at > 0 && place(s.results[at-1]) > place(r) { // jobs that run at the same time may end in any order
		at--
	}
	s.results = slices.Insert(s.results, at, r)
	s.measured = nil
	return nil
}

// Add adds a job that has been carried out already, with its result. All earlier jobs must have theirs.
func (s *Series) Add(r campaign.Result) {
	s.Jobs, s.results = append(s.Jobs, r.Job), append(s.results, r)
	s.begun, s.measured = len(s.Jobs), nil
}

// Conclude implements campaign.Strategy. A signal shows in the run that it interrupted.
func (s *Series) Conclude(int) (campaign.Outcome, error) {
	var unwritten error
	if s.Page != nil {
		unwritten = s.Page.store(s)
	}
	return campaign.Outcome{
		Exit: s.exit(), Width: s.Width, Table: s.table(), Text: s.text(), Markdown: s.markdown(), Document: s.document(), Problem: unwritten,
	}, nil
}

// stopped reports whether the series has ended at a run that didn't pass, or at one for which an existing cluster had no more space.
func (s *Series) stopped() bool {
	return s.UntilFail && s.passed() < len(s.results) || slices.ContainsFunc(s.results, campaign.Result.OutOfSpace)
}

func (s *Series) passed() (n int) {
	for _, r := range s.results {
		if r.Exit() == reports.ExitPass {
			n++
		}
	}
	return n
}

// left names the jobs that were not begun, because the budget was spent or the call was interrupted.
func (s *Series) left() (names []string) {
	if s.endless || s.stopped() {
		return nil
	}
	for _, job := range s.Jobs[s.begun:] {
		names = append(names, job.Name)
	}
	return names
}

// exit is the worst of the runs' codes; what was not begun is unknown. As in one run, a missed claim comes before an inconclusive one.
func (s *Series) exit() int {
	codes := []int{reports.ExitPass}
	missed := slices.ContainsFunc(s.results, func(r campaign.Result) bool { return r.Exit() == reports.ExitClaim })
	for _, r := range s.results {
		code := r.Exit()
		if missed && r.Summary != nil {
			code = r.Summary.ExitBesideMissedClaim()
		}
		codes = append(codes, code)
	}
	if (len(s.left())+len(s.Impossible) > 0 || len(s.results) == 0) && !slices.Contains(s.Allow, "unknown") {
		codes = append(codes, reports.ExitUnknown)
	}
	return reports.Worst(codes...)
}
