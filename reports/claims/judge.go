package claims

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/internal/bounds"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// Verdict is what a claim's judging concluded. The zero value is Inconclusive.
type Verdict uint8

// A claim that was not judged, or not surely, is Inconclusive.
const (
	Inconclusive Verdict = iota
	Met
	Missed
)

// String is the verdict's word in every output.
func (v Verdict) String() string { return [...]string{"inconclusive", "met", "missed"}[v] }

// Judged is a claim with its verdict and the numbers behind it.
type Judged struct {
	Claim
	Verdict     Verdict
	Value       float64 // in the claim's unit; NaN if there is none
	AtLeast     bool    // the value is a lower bound: operations that were never answered reach it
	Lo, Hi      float64 // the confidence interval; both the value where the run says it exactly; Hi is +Inf without a bound
	Confidence  float64 // 0.95; 1 where the run says it exactly
	N           int64   // operations, or faults, or seconds, that it rests on
	Why         string
	Longer      time.Duration // how much longer a run would have to be to decide; 0 = not the question
	NeededRate  float64       // the total request rate per second at which a run could decide; 0 = the rate isn't the problem
	Busy        bool          // it is inconclusive because it was missed on a busy machine
	Limited     bool          // it is inconclusive because Whitewater was the limit
	TooShort    bool          // too few seconds were measured for it
	TooFew      bool          // too few operations were measured for it
	unsupported bool          // the value is a percentile of too few samples, so it isn't shown
	part        float64       // of the run, that is of the claim's phase
	sides       []Judged      // of a Ratio: its own part of the load, and the phase that it is relative to
	observed    bool          // the value is judged as it was observed, without a confidence interval
	final       bool          // the load is over

	spread string        // why the interval is as wide as it is, if that isn't chance
	basis  *bounds.Range // the measured range, if that isn't the interval
	doubts []bounds.Source
	proofs []bounds.Source
}

// Facts are what claims are judged on.
type Facts struct {
	Recording       *latency.Recording
	Part            func(from, to time.Duration) *latency.Recording // a part of the load, measured alone
	OfMember        func(latency.Window) *latency.Recording         // the same for a window that names a member
	Recoveries      []Recovery
	Failovers       []Recovery
	CatchUps        []Recovery // one for each member that a fault affected
	LeaderChanges   int        // negative: leaders were not observed
	LeaderGap       func(phase string) (longest time.Duration, ok bool)
	Unavailable     func(phase string) (longest time.Duration, ok bool)
	WriteGap        func(phase string) (longest time.Duration, ok bool)
	WatchLag        *latency.Histogram
	ElectionTimeout time.Duration
	Checks          []checker.Result
	Statuses        []history.Status // with what the members used
	Work            *work.Counts     // nil = it wasn't counted
	// Gaps returns the longest few gaps of a metric such as write_gap.max in a phase.
	Gaps func(metric, phase string) []Recovery
	// Untrusted says why Whitewater may have added any amount to the latencies.
	Untrusted string
	// Late says that the load generator was notably late, by its slips or by a pause for garbage collection of LongestPause.
	Late         string
	LongestPause time.Duration
	// Delays says when the machine kept the run waiting. A claim about speed isn't missed if that is enough to explain it.
	Delays *delay.Record
	// Crowded says that other programs used much of the machine, and that nothing measured how long they kept the run waiting.
	Crowded string
	// Planned returns how many operations of a kind ("" = all) were asked for between two times of the load; nil or NaN = it isn't known.
	Planned func(op string, from, to time.Duration) float64
	// Running says that the load isn't over, so its figures may still change.
	Running bool
	// FewClients says that operations had to wait for a client, and Overworked that sending them took too much CPU time.
	FewClients, Overworked string
	// Congested says that the store was stalled or at its capacity while operations waited for a client, so more clients wouldn't have helped.
	Congested bool
	// ManyClients says that they were too many to all have drawn slow requests by chance.
	ManyClients bool
	// OwnErrors counts the operations that failed because the load had used up a member's connections.
	OwnErrors int64
	// Withheld says why the store didn't get the planned load, or why errors may not be its own. No figure then describes it.
	Withheld string
	// Members are those of the cluster; nil = they aren't known.
	Members []history.NodeID
	// Busy says what took processor time from the store.
	//
	// Deprecated: Use Delays.
	Busy string
	// Contention bounds how much that can have slowed down the store.
	//
	// Deprecated: Use Delays.
	Contention Contention

	histograms map[[2]string]*latency.Histogram // by operation and phase; nil = they aren't cached
}

// Judge judges a claim. The same facts give the same verdict; the stream of randomness is not read.
func Judge(c Claim, f Facts, _ *rand.Rand) Judged {
	j := Judged{Claim: c, Value: math.NaN(), Lo: math.NaN(), Hi: math.NaN(), Confidence: Confidence, part: 1}
	whole := f
	f = c.narrow(f)
	if span := f.Recording.Span(c.Phase); span > 0 {
		j.part = float64(span) / float64(f.Recording.Length)
	}
	j.final = !f.Running
	j.observed = j.final && (c.coversFault(f.Recording) || c.Sign == "==")
	if c.Member != "" && len(f.Members) > 0 && !slices.Contains(f.Members, c.Member) {
		j.unknown("there is no member %s, only %s", c.Member, verdict.NodeList(f.Members))
	}
	if f.Withheld != "" {
		j.doubt(bounds.Whitewater, bounds.Unlimited, f.Withheld)
	}
	switch {
	case c.Metric.Name == "checks":
		j.checks(f.Checks)
	case f.Recording.Untimed:
		j.unknown("the history has no timestamps")
	case c.Unit == Ratio:
		j.ratio(whole)
	default:
		c.Metric.measurer()(&j, f)
	}
	j.observeOutage(f)
	if !math.IsNaN(j.Value) && !j.Metric.OfChecks {
		j.doubtBiases(whole)
		j.doubtRatio(whole)
		j.doubtOmission(f)
		j.doubtScope(whole)
		j.doubtCheckpoints(f.Recording)
	}
	j.proveByErrors(f)
	j.conclude(j.evidence())
	j.trimInterval(f.Recording)
	if c.To > 0 {
		j.Longer = 0 // a longer run has no longer window
	}
	return j
}

// observeOutage takes the observed value in place of an interval that an outage has widened. An outage is a measurement like an injected
// fault, and not sampling noise.
func (j *Judged) observeOutage(f Facts) {
	const shortest, fewestMissed = time.Second, 20
	if !j.straddles() || !j.final || !j.Metric.PerOp || j.Unit == Ratio || f.Unavailable == nil || j.Partial() {
		return
	}
	limitsHarm := j.Holds(0) != j.Metric.Higher
	silence, _ := f.Unavailable(j.Phase)
	if limitsHarm && !j.Holds(j.Value) && silence >= shortest && f.Recording.Open && f.Recording.Offered*silence.Seconds() >= fewestMissed {
		j.Why = "no operation succeeded for " + ShowDuration(silence)
		j.restOn(bounds.Exactly(j.Value))
	}
}

// coversFault reports whether a fault affected the claim's part of the load. Its seconds then differ by design, and not by chance.
func (c Claim) coversFault(r *latency.Recording) bool {
	return c.Phase != latency.Quiet && r.Span(latency.Faulty)+r.Span(latency.Recovery) > 0
}

// opName names the claim's kind of operation in a sentence.
func (c Claim) opName() string {
	if c.Op == latency.All {
		return "operation"
	}
	return c.Op
}

// place says which part of the load the claim is about.
func (c Claim) place() string {
	part := "the " + c.Phase + " phase"
	if c.Phase == latency.All {
		part = "this run"
	}
	if c.Member != "" {
		part += " on " + string(c.Member)
	}
	if c.To == 0 {
		return part
	}
	return fmt.Sprintf("%s from %s to %s", part, units.FormatDuration(c.From), units.FormatDuration(c.To))
}

// latency reports whether the claim rests on the generator having been on time to the millisecond.
func (c Claim) latency() bool { return c.Metric.PerOp && c.Unit == Duration }

const wideInterval = "the confidence interval includes the threshold"

// evidence returns what was gathered.
func (j *Judged) evidence() bounds.Evidence {
	measured := bounds.Source{Range: bounds.Between(j.Lo, j.Hi), Why: cmp.Or(j.spread, wideInterval)}
	if j.basis != nil {
		measured.Range = *j.basis
	} else if measured.Range == bounds.Unlimited {
		measured.Why = "no data"
	}
	return bounds.Evidence{Value: j.Value, Measured: measured, Doubts: j.doubts, Proofs: j.proofs}
}

// conclude sets the verdict, with its reason and its advice.
func (j *Judged) conclude(e bounds.Evidence) {
	decided, reason := e.Decide(j.Holds, j.Limit)
	j.Verdict = Verdict(decided)
	if reason != nil {
		j.Why, j.Busy, j.Limited = reason.Why, reason.Cause == bounds.Machine, reason.Cause == bounds.Whitewater
	}
	if j.Verdict != Inconclusive || reason.Cause != bounds.Measurement {
		j.Longer = 0
	}
	if j.Verdict != Inconclusive && reason != nil { // it rests on a proof
		j.Lo, j.Hi = math.NaN(), math.NaN()
	}
}

// straddles reports whether the interval has values on both sides of the limit.
func (j *Judged) straddles() bool { return j.Holds(j.Lo) != j.Holds(j.Hi) }

// Holds reports whether a value is on the claim's right side.
func (c Claim) Holds(v float64) bool {
	switch c.Sign {
	case "<":
		return v < c.Limit
	case "<=":
		return v <= c.Limit
	case ">":
		return v > c.Limit
	case ">=":
		return v >= c.Limit
	}
	return v == c.Limit
}

// exactly states a value that the run says without doubt.
func (j *Judged) exactly(v float64) {
	j.Value, j.Lo, j.Hi, j.Confidence = v, v, v, 1
}

// unknown notes why the measurement says nothing about the claim.
func (j *Judged) unknown(format string, args ...any) {
	j.doubt(bounds.Measurement, bounds.Unlimited, fmt.Sprintf(format, args...))
}

// doubt notes where else the figure may lie.
func (j *Judged) doubt(cause bounds.Cause, where bounds.Range, why string) {
	j.doubts = append(j.doubts, bounds.Source{Range: where, Why: why, Cause: cause})
}

// prove notes where the figure must lie.
func (j *Judged) prove(where bounds.Range, why string) {
	j.proofs = append(j.proofs, bounds.Source{Range: where, Why: why})
}

func (j *Judged) lackSeconds(format string, args ...any) {
	j.unknown(format, args...)
	j.TooShort = true
}

func (j *Judged) lackSamples(format string, args ...any) {
	j.unknown(format, args...)
	j.TooFew = true
}

// estimate judges a statistic of a phase's seconds on its interval.
func (j *Judged) estimate(s sample, statistic func([]int64) float64) {
	j.Value = statistic(s.once())
	if j.observed {
		j.exactly(j.Value)
		return
	}
	if j.tooShort(len(s.seconds)) {
		return
	}
	j.Lo, j.Hi = j.interval(s, statistic)
	if j.straddles() {
		j.longer(s, statistic)
	}
}

// interval returns the confidence interval by which the claim is judged. Two or three batches give so wide an interval that it often
// contains a distant limit. More batches then decide: they are more strongly correlated, for which the distance makes up.
func (j *Judged) interval(s sample, statistic func([]int64) float64) (lo, hi float64) {
	lo, hi = s.interval(statistic, parts(len(s.seconds)))
	if j.final && j.Holds(lo) != j.Holds(hi) {
		if best, missed := j.missedThroughout(s, statistic); missed && j.Holds(0) {
			return best, hi
		} else if missed {
			return lo, best
		}
	}
	margin := clearMargin
	if len(s.seconds) < veryShort {
		margin = 2
	}
	distant := j.Value >= margin*j.Limit || j.Limit >= margin*j.Value
	if !j.final || !distant || j.Holds(lo) == j.Holds(hi) {
		return lo, hi
	}
	if low, high := s.interval(statistic, min(len(s.seconds), mostParts)); !math.IsNaN(low) && j.Holds(low) == j.Holds(high) {
		return low, high
	}
	if j.Metric.Quantile > 0 && j.Holds(0) && !j.Holds(j.Value) { // batches that are even slower must not lower the bound
		capped := func(weights []int64) float64 { return min(statistic(weights), j.Value) }
		if low, _ := s.interval(capped, min(len(s.seconds), mostParts)); !math.IsNaN(low) && !j.Holds(low) {
			return low, hi
		}
	}
	return lo, hi
}

// missedThroughout reports whether even the best of many short batches misses the claim, and returns a bound for the true value. Unlike
// Student's interval, that doesn't get wider if some batches get worse.
func (j *Judged) missedThroughout(s sample, statistic func([]int64) float64) (bound float64, missed bool) {
	if len(s.seconds) < mostParts {
		return 0, false
	}
	batches := s.batches(statistic, mostParts)
	if len(batches) < mostParts {
		return 0, false
	}
	bound = max(slices.Max(batches), j.Value)
	if j.Holds(0) {
		bound = min(slices.Min(batches), j.Value)
	}
	return bound, !j.Holds(bound)
}

// tooShort makes a claim inconclusive whose phase is too short to say how much it varies.
func (j *Judged) tooShort(seconds int) bool {
	if seconds >= Block {
		return false
	}
	j.lackSeconds("only %d s were measured in %s", seconds, j.place())
	j.wait(float64(twoParts - seconds))
	return true
}

// longer estimates how much more of the phase would narrow the interval to one side. The standard error falls with the square root of
// the time, and the interval also reaches fewer standard errors far once the phase has more parts.
func (j *Judged) longer(s sample, statistic func([]int64) float64) {
	seconds := len(s.seconds)
	batches := min(seconds, mostParts) // two or three would estimate the standard error poorly
	lo, hi := s.interval(statistic, batches)
	reach, distance := hi-j.Value, math.Abs(j.Value-j.Limit)
	if lo > 0 && j.Limit > 0 { // the interval is a factor
		reach, distance = math.Log(hi/j.Value), math.Abs(math.Log(j.Limit/j.Value))
	}
	const (
		precision = .002 // of a latency; no run tells a value from a limit that is closer
		margin    = 1.5  // for the next run's own noise
	)
	if math.Abs(j.Value-j.Limit) <= precision*j.Limit {
		j.Longer = time.Hour
		return
	}
	standardError := reach / work.Student(batches-1)
	distance = max(distance, standardError) // a value that is closer than that is probably so by chance
	enough := seconds + Block
	for ; enough-seconds < int(time.Hour.Seconds()); enough += Block {
		expected := standardError * work.Student(parts(enough)-1) * math.Sqrt(float64(seconds)/float64(enough))
		if margin*expected <= distance {
			break
		}
	}
	j.wait(float64(enough - seconds))
}

// wait advises to run for so many seconds more of the claim's phase: of the run, it takes more, in the same measure as
// the phase is a part of it. More than an hour is not advised.
func (j *Judged) wait(seconds float64) {
	seconds = max(seconds, Block) / j.part
	if math.IsNaN(seconds) || seconds > time.Hour.Seconds() {
		j.Longer = time.Hour
		return
	}
	j.Longer = time.Duration(math.Ceil(seconds/Block)*Block) * time.Second
}

// trimInterval takes off an interval what can't be: a share above 100 %, and the upper end of an undecided latency if that is longer
// than the whole load, which can't have shown anything about such times.
func (j *Judged) trimInterval(r *latency.Recording) {
	switch {
	case j.Unit == Share && j.Hi > 1:
		j.Hi = 1
	case j.latency() && j.Verdict == Inconclusive && j.Hi > max(float64(r.Length), 2*j.Value):
		j.Hi = math.Inf(1)
	}
}
