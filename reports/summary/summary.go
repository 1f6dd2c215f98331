package summary

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/machine/valuetrace"
	"github.com/whitewater-kv/whitewater/internal/reporting/around"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Summary is everything a report shows. Times in it count from the run's epoch; Since turns them into what readers
// see, the time since the load's start.
type Summary struct {
	Program string
	Meta    history.Meta
	Variant string // what tells this run from others of a series: "target.nodes=3,seed=1"; "" if it is of none
	Verdict string // "PASS", "VIOLATION", "CLAIM MISSED", "UNKNOWN", "ENVIRONMENT", "INTERNAL ERROR", "INTERRUPTED"
	Exit    int
	Reason  string   // one sentence
	Details []string // lines that follow the reason: further errors, the end of a log, a stack
	Problem error    // what kept a new simulated run from its end, if that is the Reason
	Allowed []string // what would have decided the exit code, had this call not allowed it
	// Warnings are sentences that a reader needs beside the verdict.
	Warnings []string
	Expect   string // "pass" or "violation"
	// Build identifies the programs and files of the store. It is only set for a new run with a symptom, or of a regression test; "" = not known.
	Build string

	Checks          []checker.Result
	Known           []verdict.KnownBug // known bugs that the checks saw, accepted or not
	Accepted        []string           // titles of the violations that the user has accepted
	Excused         []verdict.Excused  // by all checks together
	Symptoms        []symptom.Symptom  // what went wrong, once for each cause
	Claims          []claims.Judged
	Counterexamples []Counterexample

	// A simulated run has a story for each symptom. Steps, Timeline, and Cause are about the one that the report shows first.
	Stories  []story.Story
	Steps    []story.Step
	Timeline *story.Timeline // nil = the report has no such symptom
	Cause    *cause.Cause    // nil = there were no experiments

	Latency     *latency.Recording
	Total       int  // operations of every stage
	Counted     bool // see Options.Counted
	Faults      []Fault
	Beside      []string        // routine work beside the faults
	Storm       []history.Fault // the steps of a storm that took effect; Faults has the storm as a whole
	AfterLoad   []history.Fault // those that the final reads needed
	Meetings    []Meeting       // of its builds
	Lanes       []Lane
	Leaders     []Leader
	Elections   []Election     // by the members' messages
	Elected     *ElectionsLine // by the members' statuses; nil = not known
	Leaderless  []Span         // the times that are known to have had no leader
	WriteGap    Span           // the longest time without an acknowledged write; zero = not measured
	LeaderPoll  time.Duration  // the usual time between two status polls of a member
	Unavailable Span           // the longest time without a successful operation
	PlannedRate float64        // of an open loop, on average
	Withheld    float64        // the share of the load that Whitewater dropped, for its probes or for checkpoints
	Outcomes    []Outcome
	Errors      []ErrorLine // the most common first
	Yield       Yield
	Points      []Point
	Story       string // what the throughput did, in a sentence
	Fidelity    Fidelity
	Trust       []Trust
	Cluster     []Member
	Uses        []Use         // of the members, over the whole load
	Used        []claims.Used // second by second
	Work        *work.Counts  // nil = it wasn't counted
	Profile     *work.Profile // of that work; nil = there is none
	Gauges      []Gauge
	Space       *Space // nil = the run wrote to no existing cluster
	Reproduce   Reproduce
	Compared    []Difference
	Baseline    string             // what Compared is against
	Gaps        []history.Coverage // as in Options
	Report      string
	Files       []File
	Kept        int64 // bytes of the members' data in the run's folder
	Unwritten   error // why the run's folder does not have these reports; nil = it has them, or there is no folder

	// LeadersSeen counts the leaders by what each said of itself, or by its answers to writes; 0 = nothing shows them.
	LeadersSeen int

	delays      *delay.Record      // those that can have affected the load
	delayed     map[string]float64 // see Document.Delayed
	leaderGaps  leaderGaps
	retries     RetriesLine
	notes       []string
	figures     map[string]units.Quantity // by name
	coverage    []history.Coverage
	builds      builds
	chosen      []string // see Options.Chosen
	needsChosen bool     // see Options.NeedsChosen
	cut         string   // see CutOff
	sent        sentTally
	reelections int  // how many of LeadersSeen succeeded themselves
	silence     Span // the longest time without an answer in which requests went unserved; zero = there was no long one
	outages     []outage
	expiry      []string // remarks on how leases expired
	findings    Findings // what Exit is made of
}

// Options are what a summary needs beside the history and the checks. The zero value will do.
type Options struct {
	Notes       []string // what helps to read the result; unlike Warnings, they need no action
	Program     string   // "whitewater 0.1.0"
	Expect      string   // "violation" inverts the verdict of the checks
	Allow       []string
	Accepts     Acceptance // nil = no violation is accepted
	Chosen      []string   // the checks that the scenario lists; one that had nothing to judge is a gap
	NeedsChosen bool       // the user has named them, so such a gap is blocking
	Warnings    []string   // sentences to be shown beside the verdict
	Claims      []claims.Claim
	Fidelity    Fidelity
	Environment string // why the cluster could not be run: exit code 5
	Internal    string // what went wrong in us: exit code 70
	Signal      int    // 129, 130 or 143 after SIGHUP, SIGINT or SIGTERM
	Gauges      []Gauge
	Space       *Space
	Reproduce   Reproduce
	Compared    []Difference
	Baseline    string
	Gaps        []history.Coverage // what the store or this machine doesn't allow, as entries of the coverage record
	Report      string             // the report's path, as the terminal shows it
	Files       []File
	Counted     int // operations that the caller counted and left out of the history, so that none is measured
	// Planned is as in claims.Facts.
	Planned func(op string, from, to time.Duration) float64
	// PlannedFor returns Planned for one workload; nil = that isn't known.
	PlannedFor func(workload string) func(op string, from, to time.Duration) float64
	// Sources reads the logs and the traffic of a simulated run. It is only called if the run has a symptom; nil = there are none.
	Sources func() story.Sources
	// Values reads where the run's values were seen. It is only called if the run has a counterexample; nil = they weren't traced.
	Values  func() *valuetrace.Trace
	Cause   *cause.Cause // what experiments have shown about a simulated violation
	Work    *work.Counts // what a simulation has counted; nil = nothing
	Profile *work.Profile
}

// Fidelity is what the harness measured of itself and of the machine.
type Fidelity = around.Fidelity

// Gauge is a member's metric before and after the run.
type Gauge = around.Gauge

// Reproduce is what it takes to do it again.
type Reproduce struct {
	Command  string // "whitewater replay 20261122T061500Z-7f3a"
	Commands Commands
	File     string // the scenario's
	Scenario string // the resolved scenario, YAML
	Schedule string // the faults, a line each
	Versions []Pair // program, target, their hashes
	Env      []Pair // machine, kernel, file system
}

// Pair is a named value.
type Pair struct{ Name, Value string }

// File is a file of the run's folder.
type File struct {
	Path   string `json:"path"`
	Bytes  int64  `json:"bytes"`
	SHA256 string `json:"sha256"`
}

// Difference is one row of a comparison with a baseline, as text.
type Difference struct {
	Metric, Base, New, Change, Interval, P string
	Verdict                                string // "same", "better", "worse"
}

// Counterexample is a checker's counterexample with the check it is from and its folder.
type Counterexample struct {
	checker.Counterexample
	checker.Anomaly
	Check  string
	Folder string
	// Facts are sentences about what the members' messages and files have shown.
	Facts []string
}

// Summarise builds the summary of a run. The same history and options give the same summary.
func Summarise(h *history.History, results []checker.Result, opts Options) *Summary {
	t := NewTally(h.Stream(), opts.Claims)
	_ = t.Read(context.Background()) // it is in memory
	return t.Summarise(results, opts)
}

// Summarise builds the summary of a finished tally. It judges the tally's claims, and not those of the options.
func (t *Tally) Summarise(results []checker.Result, opts Options) *Summary {
	h := t.stream.Outline
	withRequests := t.requests.In(h)
	results, accepted := opts.Accepts.apply(withRequests, results)
	s := &Summary{
		Program: opts.Program, Meta: h.Meta, Expect: cmp.Or(opts.Expect, "pass"), Checks: results, Latency: t.recording,
		Total: cmp.Or(opts.Counted, t.recorded), Counted: opts.Counted > 0,
		Fidelity: opts.Fidelity, Gauges: opts.Gauges, Space: opts.Space, Reproduce: opts.Reproduce, Compared: opts.Compared,
		Baseline: opts.Baseline, Gaps: opts.Gaps, Report: opts.Report, Files: opts.Files, Work: opts.Work, Profile: opts.Profile,
	}
	s.AfterLoad, s.leaderGaps = faultsAfterLoad(h), t.service.gaps.finish()
	s.Leaderless = s.leaderGaps.proven
	scenario := ofScenario(h)
	s.watchLeaders(scenario)
	s.Elections, s.Elected = elections(h), s.countElections(scenario)
	s.sent = t.sent
	s.sent.added.Watches = observed(h)
	s.sent.watches = loadWatches(h)
	s.Yield, s.expiry = t.yield, t.expiry.finish(t.end)
	s.Lanes = lanes(h)
	s.Faults, s.Beside = t.faults.list(t, h.Meta.HasTrait(traits.Imported)), beside(h)
	s.measureMembers(h, t.faults, t.service)
	s.Storm, s.builds = stormSteps(h), buildsOf(h)
	s.Meetings = s.meetings(h, t.oldData.read)
	s.LeadersSeen, s.reelections = leadersSeen(h)
	s.Outcomes, s.Errors = s.outcomes(&t.outcomes), s.errorLines(t.errors)
	s.retries, s.notes = t.retries.line(&h.Meta), slices.Concat(h.Meta.Notes, s.connectionNotes(), opts.Notes)
	if !h.Meta.Untimed {
		s.Points = t.points.points()
	}
	s.Cluster = members(h)
	s.measureDemand(t, opts.Planned)
	s.delays = s.machineDelays(h.Statuses, s.WriteGap.Length() > 0)
	s.Trust = s.trust()
	s.Counterexamples = counterexamples(results)
	s.Known, s.Accepted, s.Excused = knownBugs(results), accepted, excused(results)
	s.judgeClaims(t, opts)
	s.cut = CutOff(h, t.lastReturn)
	s.Symptoms = symptom.Of(withRequests, results)
	s.coverage, s.chosen, s.needsChosen = t.unfamiliar.gaps(), opts.Chosen, opts.NeedsChosen
	s.conclude(h, opts)
	s.addFacts(opts)
	s.tell(h, opts)
	return s
}

// Since is a moment as readers see it: seconds since the load's start.
func (s *Summary) Since(at time.Duration) time.Duration { return at - s.Latency.Start }

// When writes a moment as readers see it; "" if the history has no times.
func (s *Summary) When(at time.Duration) string {
	if s.Latency.Untimed {
		return ""
	}
	return history.Seconds(s.Since(at)) + " s"
}

// Span writes a span of time as readers see it; "" if the history has no times.
func (s *Summary) Span(from, to time.Duration) string {
	if s.Latency.Untimed {
		return ""
	}
	return history.Seconds(s.Since(from)) + " – " + history.Seconds(s.Since(to)) + " s"
}

// counterexamples gathers them from all checks, each with a folder of its own.
func counterexamples(results []checker.Result) (all []Counterexample) {
	taken := map[string]bool{}
	for _, r := range results {
		for _, c := range r.Counterexample {
			name := folder(c.Name)
			if taken[name] {
				name = folder(r.Checker + "-" + c.Name)
			}
			for base, n := name, 2; taken[name]; n++ {
				name = fmt.Sprintf("%s-%d", base, n)
			}
			taken[name], c.Finding = true, c.FindingOf(r.Checker)
			all = append(all, Counterexample{Counterexample: c, Anomaly: anomalyOf(r.Checker, c.Kind), Check: r.Checker, Folder: "counterexample/" + name})
		}
	}
	return all
}

// Accused reports whether the operation is the one with the wrong answer.
func (c Counterexample) Accused(op history.Op) bool { return c.Finding.Accuses(&op) }

// folder makes a file name of a counterexample's name.
func folder(name string) string {
	clean := []rune(name)
	for i, r := range clean {
		if !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '-' || r == '_' || r == '.') || i == 0 && r == '.' {
			clean[i] = '_'
		}
	}
	return cmp.Or(string(clean[:min(len(clean), 64)]), "unnamed")
}
