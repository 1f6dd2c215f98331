package bisection

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Options say what is searched for.
type Options struct {
	Scenario  *scenarios.Scenario
	Good, Bad releases.Version
	Symptom   Symptom
	Error     float64   // accepted probability of a wrong result
	MaxRuns   int       // of one release
	Store     string    // the folder of all runs
	Fresh     bool      // ignore the runs of an earlier search
	Simulated bool      // the runs are, so those of a search in real time don't count
	Log       io.Writer // gets a line for each run
}

// Bisection is a search for a release. It is stored after every run, so that the same call continues it.
type Bisection struct {
	document
	opts   Options
	file   string // where it is stored
	search bisect.Search
}

// Unbuilt is the error with which a runner says that a release can't be built. The search goes on without it, if it can.
type Unbuilt struct{ Err error }

func (e *Unbuilt) Error() string { return e.Err.Error() }

func (e *Unbuilt) Unwrap() error { return e.Err }

// Open returns the stored search for the same bug with the same settings, or a new one. Call Begin before its campaign.
func Open(opts Options) (*Bisection, error) {
	b := &Bisection{opts: opts}
	b.search = bisect.Search{Noisy: len(opts.Symptom.Claims) > 0, Error: opts.Error, MaxRuns: opts.MaxRuns}
	if err := b.load(); err != nil {
		return nil, err
	}
	b.opts.Scenario = campaign.Nth(opts.Scenario, 0) // a copy, with a seed
	b.Seed = cmp.Or(b.Seed, b.opts.Scenario.Seed)
	b.opts.Scenario.Seed = b.Seed
	return b, nil
}

// Begin chooses the releases to search among the available ones, and shows the runs of earlier calls.
func (b *Bisection) Begin(available []releases.Version) {
	b.search.Releases = candidates(available, b.opts.Good, b.opts.Bad)
	for _, r := range b.Runs {
		fmt.Fprintf(b.opts.Log, "%s  (earlier)\n", r.text())
	}
}

// Next implements campaign.Strategy. Every release gets the same seeds.
func (b *Bisection) Next() (campaign.Job, bool) {
	answer := b.search.Next(b.outcomes())
	if answer.State != bisect.Testing {
		return campaign.Job{}, false
	}
	return b.probe(answer.Release).Next(), true
}

// probe returns that of a release, after the runs that it has had.
func (b *Bisection) probe(release string) *probe.Probe {
	p := &probe.Probe{Bug: b.Symptom.bug(b.Bug), Scenario: campaign.Nth(b.opts.Scenario, 0)}
	p.Scenario.Target.Etcd = release
	for _, r := range b.Runs {
		if r.Release == release {
			p.Begun++
		}
	}
	return p
}

// judge says whether a run shows the bug, and why.
func (b *Bisection) judge(r campaign.Result) (bisect.Outcome, string) {
	if len(b.Symptom.Claims) > 0 {
		return claimed(r.Summary)
	}
	release := r.Scenario.Target.Etcd
	answer := b.probe(release).Record(r)
	if b.Bug == nil && release == b.Bad {
		b.Bug = answer.Symptom
	}
	return answer.Outcome, answer.Reason
}

// Record implements campaign.Strategy.
func (b *Bisection) Record(r campaign.Result) error {
	if r.Interrupted && r.Exit() != reports.ExitViolation {
		return nil
	}
	release := r.Scenario.Target.Etcd
	if _, unbuilt := errors.AsType[*Unbuilt](r.Err); unbuilt && release != b.Good && release != b.Bad {
		b.search.Releases = slices.DeleteFunc(b.search.Releases, func(other string) bool { return other == release })
		b.Skipped = append(b.Skipped, skipped{release, r.Err.Error()})
		fmt.Fprintf(b.opts.Log, "%-8s skipped: %v\n", release, r.Err)
		return nil
	}
	if r.Err != nil {
		return r.Err
	}
	outcome, reason := b.judge(r)
	latest := run{Release: release, Seed: r.Scenario.Seed, Outcome: outcomeWords[outcome], Reason: reason, Seconds: r.Took.Seconds()}
	if report := r.Summary.Report; report != "" {
		latest.Run, _ = filepath.Rel(b.opts.Store, filepath.Dir(report)) // empty if there is no way to it
	}
	b.Runs = append(b.Runs, latest)
	fmt.Fprintln(b.opts.Log, latest.text())
	return b.store()
}

// Conclude implements campaign.Strategy.
func (b *Bisection) Conclude(signal int) (campaign.Outcome, error) {
	b.describe(b.search.Next(b.outcomes()))
	if err := b.store(); err != nil {
		return campaign.Outcome{}, err
	}
	if signal != 0 && b.Result.Release == "" {
		b.Result.ExitCode = signal
	}
	return campaign.Outcome{Exit: b.Result.ExitCode, Text: b.text(), Document: b.document}, nil
}

func (b *Bisection) outcomes() (all []bisect.Run) {
	for _, r := range b.Runs {
		all = append(all, bisect.Run{Release: r.Release, Outcome: bisect.Outcome(slices.Index(outcomeWords, r.Outcome))})
	}
	return all
}
