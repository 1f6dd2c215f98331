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
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/explain"
	"github.com/whitewater-kv/whitewater/internal/coverage"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/nemesis"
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
	// UntilFail has the hunt try no more scenarios once it has a violation.
	UntilFail bool
	// Spent returns the processor time that the program and its processes have used; nil = not known.
	Spent func() time.Duration
	// Show is called after each run, with a sentence for each piece of news; nil = not needed.
	Show func(p Progress, news []string)
}

// Hunt tries one new scenario after the other. Up to half of its time goes to shrinking and explaining what it has found.
type Hunt struct {
	opts         Options
	state        *State
	tally        *coverage.Tally // nil = there is no Code
	code         *Code           // what it says at the end
	reductions   map[*Finding]*reduction
	explanations map[*Finding]*explain.Search
	others       []*State                         // the other hunts in the store
	running      map[*scenarios.Scenario]*Finding // jobs that reduce or explain a finding
	space        *Space                           // with what has been learned
	trial        *scenarios.Scenario              // of the calibration run that is under way
	begun        int                              // scenarios in this call
	spentBefore  time.Duration                    // at the last result
	troubles     int                              // runs in a row that couldn't be carried out
	unstarted    map[int]int                      // by the number of members: how many clusters didn't start in this call
	tried        map[string]int                   // by the names of partsOf: how many scenarios of this call's opening had each
	origins      origins                          // of the rare functions in this call
	suspects     suspects                         // of data races in this call
	signal       int                              // that ended the call
}

// Open begins a hunt, or continues a stored one.
func Open(opts Options) (*Hunt, error) {
	state, err := opts.Store.choose(opts)
	if err != nil {
		return nil, err
	}
	h := &Hunt{
		opts: opts, state: state, reductions: map[*Finding]*reduction{}, explanations: map[*Finding]*explain.Search{},
		running: map[*scenarios.Scenario]*Finding{}, unstarted: map[int]int{}, tried: map[string]int{}, origins: origins{},
	}
	if h.others, err = opts.Store.hunts(); err != nil {
		return nil, err
	}
	h.others = slices.DeleteFunc(h.others, func(other *State) bool { return other.name == state.name })
	h.space = new(*opts.Space)
	if h.space.simulated = opts.Simulated; h.space.Unknown {
		state.Learned = cmp.Or(state.Learned, &Learned{})
		h.space.learned = state.Learned
	}
	h.countTime()
	h.state.Interrupted = false
	if opts.Code != nil {
		h.tally, err = opts.Store.tally(state, opts.Code)
	}
	for _, f := range state.Findings {
		err = cmp.Or(err, h.reduce(f))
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
	if !more || h.trial != nil {
		return campaign.Job{}, false
	}
	if h.begun++; h.space.Unknown {
		if h.trial = h.space.trial(diceOf(h.state.Seed, h.state.Begun+1)); h.trial != nil {
			h.state.Begun++
			return campaign.Job{Scenario: h.trial}, true
		}
	}
	s := h.draw()
	for tries := 0; tries < 10 && h.givenUp(s.Target.Nodes); tries++ {
		s = h.draw()
	}
	s.Load.Keys.ValSize = min(s.Load.Keys.ValSize, s.Faults.LastWrite) // that is within a target file's max-value
	return campaign.Job{Scenario: s, Fleeting: true}, true
}

// knownShare is how much time familiar findings get, as a share of the time of the search.
const knownShare = .1

// familiar reports whether a finding is a known bug, or one that another hunt has explained in the same release of the store.
func (h *Hunt) familiar(f *Finding) bool {
	explains := func(old *Finding) bool { return old.Cause != nil && old.shownBy(&f.Symptom) }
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
		for _, f := range findings {
			if r := h.reductions[f]; r != nil && !r.busy {
				return f, r.next(f)
			}
		}
		for _, f := range findings {
			if job, ok := h.nextExperiment(f); ok {
				return f, job
			}
		}
	}
	return nil, campaign.Job{}
}

// draw returns the next scenario.
func (h *Hunt) draw() *scenarios.Scenario {
	if s := h.suspects.repeat(h.begun); s != nil {
		h.state.Begun++
		return s
	}
	for {
		h.state.Begun++
		h.space.version = h.state.Version
		d, space := dice{seed.Seed(h.state.Seed).Stream("hunt steering", h.state.Begun)}, h.space
		anything := h.state.Begun%10 == 0 // a tenth of the scenarios may have what findings need
		if !anything {
			space = space.past(h.state.Findings)
		}
		if d.chance(h.strikeShare()) {
			if s := h.strike(d); s != nil { // it repeats a run that has passed, so there is nothing to steer away from
				return s
			}
		}
		allowed := func(s *scenarios.Scenario) bool { return anything || d.chance(h.state.promise(s)) }
		if h.opening() {
			if s := h.drawBest(space, allowed); s != nil {
				return s
			}
		} else if s := space.Scenario(h.state.Seed, h.state.Begun); allowed(s) {
			return s
		}
	}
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
		if h.explanations[f] != nil {
			news = h.recordExperiment(f, r)
		} else {
			news = h.recordSmaller(f, r)
		}
	} else if !r.Interrupted || r.Violated() {
		h.state.Searching += r.Took.Seconds()
		news, err = h.recordNew(r)
		news = append(news, h.learn(r)...)
	}
	if r.Scenario == h.trial {
		h.trial = nil
	}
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

// learn takes what the run of a new scenario shows about a store that isn't known.
func (h *Hunt) learn(r campaign.Result) (news []string) {
	l := h.space.learned
	if l == nil {
		return nil
	}
	var logs memberLogs
	if r.Summary != nil && !r.Violated() && (r.Scenario == h.trial || h.state.Runs <= learningRuns) { // others may be full of stacks
		logs = h.opts.Store.logs(r.Summary.Meta.Run)
	}
	if r.Scenario == h.trial {
		if l.calibrate(r, logs); l.Trials == trials {
			news = append(news, h.space.describe())
		}
	}
	if r.Summary != nil {
		l.readLater(r.Summary.Faults, logs)
		l.follow(r.Summary)
	}
	return news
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
		s.reach(situationsOf(r))
		for _, e := range sum.Excused {
			s.Excused = verdict.AddExcused(s.Excused, e)
		}
	}
	h.countStart(r)
	h.state.countGoals(r)
	rare, err := h.countCode(r)
	if err != nil {
		return nil, err
	}
	if r.Exit() == reports.ExitPass && len(r.Scenario.Timing.Holds) == 0 {
		h.noteConflicts(r)
		if !slices.ContainsFunc(harness.ExactSchedule(r.Scenario), nemesis.Step.HoldsCalls) {
			h.noteActivities(r, rare)
		}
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
		h.suspects.settle(seen.Title)
		if f := h.match(&seen); f != nil {
			f.Runs++
			err = errors.Join(err, h.preferQuicker(f, seen, r))
			continue
		}
		s.Numbered++
		f := &Finding{Number: s.Numbered, Runs: 1, FoundIn: s.Runs, FoundAt: s.Processor}
		s.Findings = append(s.Findings, f)
		err = errors.Join(err, h.beginWith(f, seen, r))
		news = append(news, fmt.Sprintf("finding %d: %s", f.Number, f.Title))
	}
	repeated := r.Violated() && news == nil
	if s.countRepeats(r.Scenario, repeated); repeated {
		s.dropExamples(r.Scenario.Seed)
	}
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
		if f.shownBy(seen) && (best == nil || fit(f) > fit(best)) {
			best = f
		}
	}
	return best
}

// Conclude implements campaign.Strategy.
func (h *Hunt) Conclude(signal int) (campaign.Outcome, error) {
	h.signal, h.state.Interrupted = signal, signal != 0
	for _, search := range h.explanations {
		search.Close()
	}
	var err error
	h.code, err = h.saveCode()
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
