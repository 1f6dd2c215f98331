// Package hunt is the strategy that makes up short scenarios, and reduces their violations to a list of distinct findings.
package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/coverage"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Options say what to hunt in, and where to keep the results. Space and Store are required.
type Options struct {
	Space     *Space
	Store     Store
	Target    string // names the store under test and its build: "etcd 3.5.1"
	Simulated bool
	Code      *coverage.Code // of the server; nil = it has no coverage counters
	// Seed chooses the hunt. One that was begun with it goes on. 0 = the last one of the target if it was interrupted, or else a new one.
	Seed  uint64
	Runs  int    // scenarios to try in this call; 0 = no limit
	Again string // the command of this call, without a seed
	Now   time.Time
	// Left returns how much of the call's budget is left; nil = it has none.
	Left func() time.Duration
	// UntilFail has the hunt try no more scenarios once it has a violation.
	UntilFail bool
	// Spent returns the processor time that the program and its processes have used; nil = not known.
	Spent func() time.Duration
	// Show is called after each run, with a sentence for each piece of news; nil = not needed.
	Show func(p Progress, news []string)
}

// Hunt tries one new scenario after the other. Up to half of its time goes to shrinking and explaining what it has found.
type Hunt struct {
	search
	begun       int // scenarios in this call
	opts        Options
	state       *State
	others      []*State                         // the other hunts in the store
	running     map[*scenarios.Scenario]*Finding // jobs that reduce or explain a finding
	spentBefore time.Duration                    // at the last result
	troubles    int                              // runs in a row that couldn't be carried out
	unstarted   map[int]int                      // by the number of members: how many clusters didn't start in this call
	signal      int                              // that ended the call
}

// Open begins a hunt, or continues a stored one.
func Open(opts Options) (*Hunt, error) {
	state, err := opts.Store.choose(opts)
	if err != nil {
		return nil, err
	}
	h := &Hunt{opts: opts, state: state, running: map[*scenarios.Scenario]*Finding{}, unstarted: map[int]int{}}
	if h.others, err = opts.Store.hunts(); err != nil {
		return nil, err
	}
	h.others = slices.DeleteFunc(h.others, func(other *State) bool { return other.name == state.name })
	err = h.openSearch()
	h.countTime()
	h.state.Interrupted = false
	for _, f := range state.Findings {
		_, unreadable := f.Parse()
		err = cmp.Or(err, unreadable)
	}
	if err != nil {
		return nil, fmt.Errorf("continue the hunt in %s: %w", opts.Store.folder(state), err)
	}
	return h, nil
}

// Progress returns how far the hunt has come.
func (h *Hunt) Progress() Progress { return h.state.progress() }

// Next implements campaign.Strategy.
func (h *Hunt) Next() (campaign.Job, bool) {
	more := (h.opts.Runs == 0 || h.begun < h.opts.Runs) && !(h.opts.UntilFail && h.state.violated())
	if !more || h.state.Shrinking <= h.state.Searching {
		if f, job := h.nextForFinding(!more); f != nil {
			h.running[job.Scenario] = f
			return job, true
		}
	}
	if !more {
		return campaign.Job{}, false
	}
	return h.nextScenario()
}

// knownShare is how much time familiar findings get, as a share of the time of the search.
const knownShare = .1

// familiar reports whether a finding is a known bug, or one that another hunt has explained in the same release of the store.
func (h *Hunt) familiar(f *Finding) bool {
	explains := func(old *Finding) bool { return old.Cause != nil && old.ShownBy(&f.Symptom) }
	return f.Known != nil || slices.ContainsFunc(h.others, func(other *State) bool {
		return other.Store == h.state.Store && other.Version == h.state.Version && slices.ContainsFunc(other.Findings, explains)
	})
}

// nextForFinding returns a job that shrinks or explains a finding, with that finding; nil = there is none now. New findings are shrunk and
// explained before familiar ones are, which only get a small share of the time until the search is over.
func (h *Hunt) nextForFinding(searchOver bool) (*Finding, campaign.Job) {
	for _, known := range []bool{false, true} {
		if known && !searchOver && h.state.OnKnown > knownShare*h.state.Searching {
			break
		}
		findings := slices.DeleteFunc(slices.Clone(h.state.Findings), func(f *Finding) bool { return h.familiar(f) != known })
		// All are shrunk before any is explained.
		slices.SortStableFunc(findings, func(a, b *Finding) int { return cmp.Compare(a.Seeds, b.Seeds) })
		for _, f := range findings {
			if job, ok := h.nextOf(f); ok {
				return f, job
			}
		}
	}
	return nil, campaign.Job{}
}

// byUrgency returns the findings, with known bugs after the others.
func (s *State) byUrgency() []*Finding {
	var unknown, known []*Finding
	for _, f := range s.Findings {
		if f.Known == nil {
			unknown = append(unknown, f)
		} else {
			known = append(known, f)
		}
	}
	return append(unknown, known...)
}

// mostTroubles is how many runs in a row may fail for reasons of the environment before the hunt gives up.
const mostTroubles = 5

// Record implements campaign.Strategy.
func (h *Hunt) Record(r campaign.Result) error {
	h.countTime()
	kept := h.state.kept()
	var news []string
	var err error
	if f := h.running[r.Scenario]; f != nil {
		delete(h.running, r.Scenario)
		if h.state.Shrinking += r.Took.Seconds(); h.familiar(f) {
			h.state.OnKnown += r.Took.Seconds()
		}
		news = h.recordStudied(f, r)
	} else if !r.Interrupted || r.Violated() {
		h.state.Searching += r.Took.Seconds()
		news, err = h.recordNew(r)
		news = append(news, h.learn(r)...)
	}
	h.ended(r)
	if r.Summary != nil {
		kept = append(kept, r.Summary.Meta.Run)
	}
	err = errors.Join(err, h.opts.Store.save(h.state), h.opts.Store.removeRuns(kept, h.state.kept()))
	if len(news) > 0 && err == nil {
		err = h.opts.Store.Publish()
	}
	if h.opts.Show != nil {
		h.opts.Show(h.Progress(), news)
	}
	return err
}

func (h *Hunt) countTime() {
	if h.opts.Spent == nil {
		return
	}
	now := h.opts.Spent()
	if h.spentBefore > 0 {
		h.state.Processor += (now - h.spentBefore).Seconds()
	}
	h.spentBefore = now
}

// recordNew takes the run of a new scenario.
func (h *Hunt) recordNew(r campaign.Result) (news []string, err error) {
	s := h.state
	if s.Runs++; r.Exit() == reports.ExitPass {
		s.Passed++
	}
	if sum := r.Summary; sum != nil {
		s.Store, s.Version = cmp.Or(s.Store, sum.Meta.Target), cmp.Or(s.Version, sum.Meta.Version)
		s.Tested += max(0, sum.Meta.FinalEnd).Seconds()
		for _, e := range sum.Excused {
			s.Excused = verdict.AddExcused(s.Excused, e)
		}
	}
	if err := h.observe(r); err != nil {
		return nil, err
	}
	s.countFaults(r)
	if r.Violated() {
		h.troubles = 0
	} else if err := h.recordUndecided(r); err != nil {
		return nil, err
	}
	if r.Summary == nil {
		return nil, nil
	}
	for _, seen := range r.Summary.Symptoms {
		if f := h.match(&seen); f != nil {
			f.Runs++
			f.preferQuicker(seen, r)
			continue
		}
		s.Numbered++
		f := &Finding{Number: s.Numbered, Runs: 1, FoundIn: s.Runs, FoundAt: s.Processor}
		s.Findings = append(s.Findings, f)
		f.beginWith(seen, r)
		news = append(news, fmt.Sprintf("finding %d: %s", f.Number, f.Title))
	}
	h.judged(r, r.Violated() && news == nil)
	return news, err
}

// match returns the finding that a symptom is, or nil. If it can be several, the one with the most needs is the likeliest.
func (h *Hunt) match(seen *symptom.Symptom) (best *Finding) {
	fit := func(f *Finding) int {
		if f.Title == seen.Title {
			return math.MaxInt
		}
		return inCommon(f.Needs, seen.Needs)
	}
	for _, f := range h.state.Findings {
		if f.ShownBy(seen) && (best == nil || fit(f) > fit(best)) {
			best = f
		}
	}
	return best
}

// Conclude implements campaign.Strategy.
func (h *Hunt) Conclude(signal int) (campaign.Outcome, error) {
	h.signal, h.state.Interrupted = signal, signal != 0
	for _, f := range h.state.Findings {
		f.stop()
	}
	err := h.concludeSearch()
	o := h.outcome()
	o.Problem = errors.Join(err, h.opts.Store.save(h.state), h.opts.Store.Publish())
	return o, nil
}

// exit is the exit code of the hunt so far. A few runs without a verdict don't keep it from passing, but one at least must show that enough happened.
func (s *State) exit(signal int) int {
	codes, undecided := []int{signal}, 0
	for _, u := range s.Undecided {
		if u.Exit == reports.ExitInternal {
			codes = append(codes, u.Exit)
		}
		if !u.Idle {
			undecided += u.Runs
		}
	}
	if 2*undecided >= s.Runs || s.Passed == 0 || s.onlySingleMembers() {
		codes = append(codes, reports.ExitUnknown)
	}
	if s.violated() {
		codes = append(codes, reports.ExitViolation)
	}
	return summary.Worst(codes...)
}

// violated reports whether a finding counts as a violation.
func (s *State) violated() bool {
	return slices.ContainsFunc(s.Findings, func(f *Finding) bool { return !f.SetAside })
}
