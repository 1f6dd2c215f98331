package claims

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/internal/simulation/work"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/internal/demand"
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
	AtMost      bool    // the value is an upper bound, such as a time between two polls
	Lo, Hi      float64 // the confidence interval; both the value where the run says it exactly; Hi is +Inf without a bound
	Confidence  float64 // 0.95; 1 where the run says it exactly
	N           int64   // operations, or faults, or seconds, that it rests on
	Why         string
	Longer      time.Duration // how much longer a run would have to be to decide; 0 = not the question
	NeededRate  float64       // the total request rate per second at which a run could decide; 0 = the rate isn't the problem
	Busy        bool          // it is inconclusive because of the machine's delay
	Limited     bool          // it is inconclusive because Whitewater was the limit
	Stalled     bool          // it is inconclusive because a closed loop omitted requests
	TooShort    bool          // too few seconds were measured for it
	TooFew      bool          // too few operations were measured for it
	unsupported bool          // the value is a percentile of too few samples, so it isn't shown
	part        float64       // of the run, that is of the claim's phase
	sides       []Judged      // of a Ratio: its own part of the load, and the phase that it is relative to
	observed    bool          // the value is judged as it was observed, without a confidence interval
	withheld    bool          // Lo and Hi are the bounds that withheld requests leave
	final       bool          // the load is over

	spread   string        // why the interval is as wide as it is, if that isn't chance
	basis    *bounds.Range // the measured range, if that isn't the interval
	omitted  omission
	complete bounds.Range // where the value may lie if nothing had been omitted
	biases   []bias
	doubts   []bounds.Source
	proofs   []bounds.Source
}

// Facts are what claims are judged on.
type Facts struct {
	Recording       *latency.Recording
	Part            func(from, to time.Duration) *latency.Recording // a part of the load, measured alone
	OfMember        func(latency.Window) *latency.Recording         // the same for a window that names a member or a workload
	Recoveries      []Recovery
	Failovers       []Recovery
	CatchUps        []Recovery // one for each member that a fault affected
	LeaderChanges   int        // negative: leaders were not observed
	UnseenLeaders   int        // how many more there may have been between two polls
	LeaderGap       func(phase string) (atMost time.Duration, ok bool)
	WatchLag        *latency.Histogram
	ExpiryLag       *latency.Histogram
	ElectionTimeout time.Duration
	Checks          []checker.Result
	Statuses        []history.Status // with what the members used
	Work            *work.Counts     // nil = it wasn't counted
	// Gaps returns the gaps that a claim such as one about write_gap.max is about, or nothing if no such request was sent.
	Gaps func(Claim) []Recovery
	// Demand says which requests were never sent; nil = all were.
	Demand *demand.Record
	// RateLimited says that planned operations above a rate limit were dropped.
	RateLimited bool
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
	// Storm says that the faults were those of a storm, which aren't timed one by one.
	Storm bool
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
	// Workloads are those whose operations the history tells apart.
	Workloads []Workload

	histograms map[[2]string]*latency.Histogram // by operation and phase; nil = they aren't cached
}

// Judge judges a claim. The same facts give the same verdict.
func Judge(c Claim, f Facts) Judged {
	j := Judged{Claim: c, Value: math.NaN(), Lo: math.NaN(), Hi: math.NaN(), Confidence: confidence, part: 1}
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
	j.doubtWorkload(f)
	if f.Withheld != "" {
		j.doubt(bounds.Whitewater, bounds.Unlimited, f.Withheld)
	}
	j.omitted = j.omission(f)
	if j.omitted.withheld > 0 && !j.boundsOmitted(f) {
		j.doubt(bounds.Scope, bounds.Unlimited, j.omitted.why())
	}
	if j.omitted.withheld > 0 { // what is missing would be attributed to chance
		f.Planned = nil
	}
	switch {
	case f.Recording.Untimed && c.Metric.Name != "checks":
		j.unknown("the history has no timestamps")
	case c.Unit == Ratio:
		j.ratio(whole)
	default:
		c.Metric.measurer()(&j, f)
	}
	j.observeOutage(f)
	if !math.IsNaN(j.Value) && !j.Metric.OfChecks {
		j.doubtResources(f)
		j.doubtClients(f)
		j.doubtDelays(whole)
		j.addUpBiases(f)
		j.doubtRatio(whole)
		j.doubtOmission(f)
		j.doubtScope(whole)
	}
	j.proveByErrors(f)
	j.conclude(j.evidence())
	j.trimInterval(f.Recording)
	j.markWithheld(f)
	if c.To > 0 {
		j.Longer = 0 // a longer run has no longer window
	}
	return j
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
	if c.Workload != "" {
		part += " in workload " + c.Workload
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
		j.Stalled = reason.Cause == bounds.Omission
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
