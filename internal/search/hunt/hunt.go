package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/findings/accepted"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/generate"
	"github.com/whitewater-kv/whitewater/internal/search/internal/answers"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/simulation/coverage"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Options say what to hunt in, and where to keep the results. Space and Store are required.
type Options struct {
	Space     *Space
	Store     Store
	Target    string // names the store under test and its build: "etcd 3.5.1"
	Simulated bool
	// SideBySide says that many runs in real time go on at once.
	SideBySide bool
	Code       *coverage.Code // of the server; nil = it has no coverage counters
	// Seed chooses the hunt. One that was begun with it goes on. 0 = the last one of the target if it was interrupted, or else a new one.
	Seed  uint64
	Runs  int    // scenarios to try in this call; 0 = no limit
	Again string // the command of this call, without a seed
	Now   time.Time
	// Left returns how much of the call's budget is left; nil = it has none. After its first run, the hunt only starts those that it expects
	// to end in that time.
	Left func() time.Duration
	// Overtime is the last part of that time, in which a hunt that judges a change only finishes its comparisons.
	Overtime time.Duration
	// Build identifies what the store is built from, as change.Build.Sum does; "" = not known.
	Build string
	// AllowUnknown lets a hunt pass whose result is unknown.
	AllowUnknown bool
	// Verbose has the result say everything, and Width is that of its lines; 0 = any.
	Verbose bool
	Width   int
	// Warnings are sentences for the result.
	Warnings []string
	// Unbuilt returns the programs that would have to be compiled for a scenario; nil = there are none.
	Unbuilt func(*scenarios.Scenario) []string
	// Profile returns that of a version of the store; nil = it has none.
	Profile func(version string) profile.Profile
	// Accepted are the findings that are known.
	Accepted []accepted.Entry
	// Gate is the change that the hunt is to judge; nil = there is none. With Code, the hunt aims at it.
	Gate *gate.Gate
	// NoUpgrades says why a hunt that judges a change doesn't upgrade the base to it; "" = it does, or there is no change.
	NoUpgrades string
	// SameAnswers has a hunt that judges a change fail if that changes an answer.
	SameAnswers bool
	// UntilFail has the hunt try no more scenarios once it has a violation, or a changed answer that fails it.
	UntilFail bool
	// UntilUntraceable has a hunt without findings stop once the tracer has ended a run; see Hunt.Untraceable.
	UntilUntraceable bool
	// Spent returns the processor time that the program and its processes have used; nil = not known.
	Spent func() time.Duration
	// Show is called after each run, with a sentence for each piece of news; nil = not needed.
	Show func(p Progress, news []string)
}

// Hunt tries one new scenario after the other. Up to half of its time goes to shrinking and explaining what it has found.
type Hunt struct {
	search  *generate.Search
	tally   *coverage.Tally // nil = there is no Code
	sites   []*gate.Site    // of the change
	answers *answerCache
	code    *code // what the search has reached, once that is saved

	begun       int // scenarios in this call
	underWay    int // jobs of any kind
	opts        Options
	state       *State
	others      []*State                         // the other hunts in the store
	running     map[*scenarios.Scenario]*Finding // jobs that reduce or explain a finding
	studied     *Finding                         // that the last of those jobs was for
	spentBefore time.Duration                    // at the last result
	failures    int                              // runs in a row that couldn't be carried out
	budget      time.Duration                    // of this call; 0 = it has none
	forecast    forecast                         // of how long runs take
	repeating   repetition                       // the zero value = no overrun is being repeated
	mustRun     bool                             // the next job needn't fit into the budget
	declined    bool                             // an experiment has had to wait, because its job didn't fit
	prioritized *Finding                         // see needsFirstTest
	passedOver  int                              // scenarios whose programs there was no time to build
	unbuilt     []string                         // those programs
	fixes       *lab.Session                     // tries whether the change has fixed accepted findings
	fixing      *scenarios.Scenario              // the job of that session
	comparisons []*comparison                    // of programs
	lock        *os.File                         // keeps other calls from continuing the hunt
	signal      int                              // that ended the call
}

// Open begins a hunt, or continues a stored one. No other call can continue it until it is concluded.
func Open(opts Options) (_ *Hunt, err error) {
	state, lock, err := opts.Store.claim(opts)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			lock.Close()
		}
	}()
	if state.Build != opts.Build {
		state.Build = ""
	}
	state.Untested, state.Verdict, state.Reason = capability.Lines(opts.Space.Gaps), "", ""
	h := &Hunt{opts: opts, state: state, lock: lock, running: map[*scenarios.Scenario]*Finding{}}
	if h.others, err = opts.Store.hunts(); err != nil {
		return nil, err
	}
	h.others = slices.DeleteFunc(h.others, func(other *State) bool { return other.name == state.name })
	if err := h.openSearch(); err != nil {
		return nil, err
	}
	h.countTime(0)
	if h.state.Interrupted = false; opts.Left != nil {
		h.budget = opts.Left()
	}
	for _, f := range state.outcomes() {
		if _, unreadable := f.Parse(); unreadable != nil && err == nil {
			err = fmt.Errorf("the scenario of finding %d: %w", f.Number, unreadable)
		}
		f.Accepted = h.acceptanceOf(&f.Case) // the entries may have changed
	}
	for _, a := range state.Programs.Changed {
		a.Accepted = h.acceptanceOf(&a.Case)
	}
	if state.Programs.Open = 0; err != nil {
		return nil, fmt.Errorf("continue the hunt in %s: %w", opts.Store.folder(state), err)
	}
	if opts.Gate != nil {
		h.resumeJudging()
	}
	return h, nil
}

// Progress returns how far the hunt has come.
func (h *Hunt) Progress() Progress {
	p := h.state.progress()
	for _, f := range h.state.open() {
		if f.unfinished(h.opts.Simulated) {
			p.Unfinished++
		}
		if f == h.studied && f.unfinished(h.opts.Simulated) {
			p.Studied = f.Size()
		}
	}
	return p
}

// Next implements campaign.Strategy.
func (h *Hunt) Next() (campaign.Job, bool) {
	job, ok := h.next()
	if !ok && h.underWay == 0 && h.forecast.empty() { // a hunt must run something
		h.mustRun = true
		job, ok = h.next()
		h.mustRun = false
	}
	if ok {
		h.underWay++
	}
	return job, ok
}

func (h *Hunt) next() (campaign.Job, bool) {
	more := (h.opts.Runs == 0 || h.begun < h.opts.Runs) && !(h.opts.Gate != nil && h.state.violated())
	more = more && !h.inOvertime() && !(h.opts.UntilFail && h.failed()) && h.Untraceable() == ""
	if job, ok := h.nextComparison(); ok {
		return job, true
	}
	if job, ok := h.nextExperiment(!more); ok || !more {
		return job, ok
	}
	if job, ok := h.nextFix(); ok {
		return job, true
	}
	if job, ok := h.nextOverrun(); ok {
		return job, true
	}
	if job, ok := h.nextAffordable(); ok {
		job.Timeout = h.timeoutOf(job.Scenario)
		return job, true
	}
	if h.underWay > 0 {
		return campaign.Job{}, false
	}
	return h.nextExperiment(true) // no scenario fits the rest of the budget, but comparisons may go beyond it
}

// nextExperiment returns the next job for any finding, or false if none is due.
func (h *Hunt) nextExperiment(searchOver bool) (campaign.Job, bool) {
	f, job := h.nextForFinding(searchOver)
	if f != nil {
		h.running[job.Scenario], h.studied = f, f
	}
	return job, f != nil
}

// storeProfile returns what the store says about itself.
func (h *Hunt) storeProfile() profile.Profile {
	if h.opts.Profile == nil {
		return profile.Profile{}
	}
	return h.opts.Profile(h.state.Version)
}

// mostFailures is how many runs in a row may fail for reasons of the environment before the hunt gives up.
const mostFailures = 5

// Record implements campaign.Strategy.
func (h *Hunt) Record(r campaign.Result) error {
	h.underWay--
	var killed time.Duration
	if r.Interrupted && h.opts.Simulated { // a simulation computes all the time
		killed = r.Took
	}
	h.countTime(killed)
	h.forecast.add(r)
	kept := h.state.kept()
	var news []string
	var err error
	if f := h.running[r.Scenario]; f != nil {
		delete(h.running, r.Scenario)
		news = h.recordStudied(f, r)
	} else if r.Scenario == h.fixing {
		h.state.OnKnown += r.Took.Seconds()
		h.fixes.Take(r)
	} else if c := h.comparisonOf(r); c != nil {
		news = h.recordCompared(c, r)
	} else if r.Interrupted { // a run that was cut off is neither a pass nor a finding
		h.postponeIfLate(r)
	} else {
		h.state.Searching += r.Took.Seconds()
		news, err = h.recordProposed(r)
	}
	h.search.Forget(r.Scenario)
	if r.Summary != nil {
		kept = append(kept, r.Summary.Meta.Run)
	}
	err = errors.Join(err, h.opts.Store.save(h.state), h.opts.Store.removeRuns(kept, h.state.kept()))
	if len(news) > 0 && err == nil {
		err = h.opts.Store.publish()
	}
	if h.opts.Show != nil {
		h.opts.Show(h.Progress(), news)
	}
	return err
}

// countTime adds the CPU time since its last call, which is at least that of a run that was killed. The system doesn't report the latter,
// because nobody has waited for that run's processes.
func (h *Hunt) countTime(killed time.Duration) {
	if h.opts.Spent == nil {
		return
	}
	now := h.opts.Spent()
	if h.spentBefore > 0 {
		h.state.Processor += max(now-h.spentBefore, killed).Seconds()
	}
	h.spentBefore = now
}

// recordProposed takes the run of a scenario that the search has proposed. If it has a transcript, its answers are compared, too.
func (h *Hunt) recordProposed(r campaign.Result) (news []string, err error) {
	generator := cmp.Or(h.search.Proposer(r.Scenario), h.repeating.Generator)
	h.clearOverrun(r)
	h.state.ByGenerator.add(generator)
	proposed, transcript := r.Scenario, answers.Of(h.opts.Store.Root, r)
	if len(transcript) > 0 {
		r.Scenario = answers.Spelled(r.Scenario, r.Summary.Meta.Settings, transcript)
	}
	h.state.countRun(r)
	if !r.Violated() {
		h.fileTroubles(r, generator)
		h.countFloods(r)
		err = h.recordUndecided(r)
	} else {
		h.failures = 0
	}
	if err != nil {
		return nil, err
	}
	for _, seen := range h.symptomsOf(r) {
		if f := h.file(seen, r, generator); f != nil {
			news = append(news, fmt.Sprintf("finding %d: %s", f.Number, f.Title))
		}
	}
	learned, err := h.observe(proposed, r, r.Violated() && news == nil)
	if len(transcript) > 0 {
		h.compareAnswers(r, transcript)
	}
	return append(news, learned...), err
}

// countRun adds a run of the search to the hunt's figures.
func (s *State) countRun(r campaign.Result) {
	s.Runs++
	s.WithFault.add(faultsOf(r)...)
	s.countGoals(r)
	if r.Exit() == reports.ExitPass {
		s.Passed++
	}
	if sum := r.Summary; sum != nil {
		s.Store, s.Version = cmp.Or(s.Store, sum.Meta.Target), cmp.Or(s.Version, sum.Meta.Version)
		s.Etcd = cmp.Or(s.Etcd, sum.Meta.Etcd)
		if exit := r.Exit(); exit == reports.ExitPass || exit == reports.ExitUnknown {
			s.countCoverage(sum.Coverage())
		}
		s.Leaders += sum.LeadersSeen
		s.Tested += max(0, sum.Meta.FinalEnd).Seconds()
		for _, e := range sum.Excused {
			s.Excused = verdict.AddExcused(s.Excused, e)
		}
	}
}

// frequentAfter is after how many runs a finding counts as frequent.
const frequentAfter = 3

// symptomsOf returns those of a run that become findings. Wrong data after a crash or an outage usually has the same cause. But if that
// is in many runs, it would hide every other bug that comes later in a run. A known bug's consequences are known, too.
func (h *Hunt) symptomsOf(r campaign.Result) []symptom.Symptom {
	if r.Summary == nil {
		return nil
	}
	all := slices.Clone(r.Summary.Symptoms)
	for _, seen := range r.Summary.Symptoms {
		if seen.Behind == nil || seen.Known != nil {
			continue
		}
		if f := h.match(&seen); f != nil && f.Runs >= frequentAfter {
			all = append(all, *seen.Behind)
		}
	}
	return all
}

// file counts a symptom of a new scenario's run. It returns its finding if that is a new one, and isn't accepted.
func (h *Hunt) file(seen symptom.Symptom, r campaign.Result, generator string) *Finding {
	s := h.state
	f := &Finding{Number: s.Numbered + 1, Runs: 1, FoundIn: s.Runs, FoundAt: s.Processor, Generator: generator}
	f.beginWith(seen, r)
	old := h.match(&seen)
	if f.Accepted = h.acceptanceOf(&f.Case); f.Accepted != nil {
		old = nil
		same := func(old *Finding) bool {
			return old.Accepted != nil && *old.Accepted == *f.Accepted && old.mayCount(&seen)
		}
		if i := slices.IndexFunc(s.Findings, same); i >= 0 {
			old = s.Findings[i]
		}
	}
	if old != nil {
		old.Runs++
		if old.preferQuicker(seen, r); old.dueAgain() {
			old.Case, old.took = f.Case, f.took
			h.reopen(old)
		}
		return nil
	}
	f.Resembles = h.resemblance(&seen, f.Run)
	if h.opts.Gate != nil {
		h.reopen(f)
	}
	if s.Numbered, s.Findings = f.Number, append(s.Findings, f); f.Accepted != nil {
		return nil
	}
	return f
}

// match returns the finding that a symptom is, among those that aren't accepted, or nil.
// If it can be several, the one with the most needs is the likeliest.
func (h *Hunt) match(seen *symptom.Symptom) (best *Finding) {
	fit := func(f *Finding) int {
		if f.Title == seen.Title {
			return math.MaxInt
		}
		return inCommon(f.Needs, seen.Needs)
	}
	for _, f := range h.state.Findings {
		if f.Accepted == nil && f.ShownBy(seen) && f.mayCount(seen) && (best == nil || fit(f) > fit(best)) {
			best = f
		}
	}
	return best
}

// Conclude implements campaign.Strategy.
func (h *Hunt) Conclude(signal int) (campaign.Outcome, error) {
	defer h.lock.Close()
	h.signal, h.state.Interrupted = signal, signal != 0
	for _, f := range h.state.outcomes() {
		f.stop()
	}
	if h.stopComparisons(); h.fixes != nil {
		h.fixes.Close()
	}
	for _, f := range h.state.unaccounted() {
		if signal == 0 && !h.state.violated() { // otherwise, it only hasn't had its turn
			h.state.promote(f)
		}
	}
	err := h.saveSearch()
	h.state.Notes, h.state.Coverage = h.details(), h.coverage()
	exit := h.exit()
	h.state.Verdict, h.state.Reason = strings.ToLower(h.word(exit)), h.answer(exit)
	o := h.outcome()
	o.Problem = errors.Join(err, h.opts.Store.save(h.state), h.opts.Store.publish())
	return o, nil
}
