package claims

import (
	"fmt"
	"math"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/internal/demand"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file allows for the requests that a claim is about, and that were never sent.

// omission has the shares of those requests that are missing.
type omission struct {
	withheld float64       // Whitewater has dropped them, so they may have had any outcome
	unasked  float64       // they went to other members than the claim's
	stalls   demand.Stalls // a closed loop would have sent them if the store hadn't stalled: coordinated omission

	// These only decide the wording.
	member history.NodeID
	storm  bool
}

func (o omission) none() bool { return o.withheld+o.unasked+o.stalls.Share == 0 }

func (j *Judged) omission(f Facts) omission {
	if f.Demand == nil || j.Metric.OfChecks {
		return omission{}
	}
	r := f.Recording
	o, spans := omission{withheld: j.withheldShare(f), member: j.Member, storm: f.Storm}, demand.SpansOf(r, j.Phase)
	if j.Metric.PerOp && !r.Open {
		o.stalls = f.Demand.Stalls(j.Op, j.Member, j.Workload, spans)
	}
	if j.Member != "" && j.Metric.Unit == Share {
		o.unasked = f.Demand.Unasked(j.Member, spans, r.Count(latency.Filter{Phase: j.Phase, Outcomes: latency.Every}))
	}
	return o
}

// withheldShare returns the most that Whitewater may have dropped of the claim's requests.
func (j *Judged) withheldShare(f Facts) float64 {
	if f.Demand == nil {
		return 0
	}
	r := f.Recording
	spans := demand.SpansOf(r, j.Phase)
	share := f.Demand.Withheld(j.Member, spans, f.Planned)
	if f.RateLimited {
		if planned := j.plannedRate(f, r.Seconds(j.Phase, false)); planned > 0 {
			share = max(share, 1-j.dueRate(r)/planned)
		}
	}
	return WithRandomArrivals(share, j.due(r))
}

// WithRandomArrivals returns the largest share of the requests that random arrivals may have put into a share of the time, given how many
// were sent in the rest of it.
func WithRandomArrivals(share float64, sent int64) float64 {
	if share == 0 || share >= 1 || sent == 0 {
		return min(share, 1)
	}
	requests := float64(sent) * share / (1 - share)
	requests += maxDeviations * math.Sqrt(requests)
	return requests / (float64(sent) + requests)
}

// why names the largest part of the omission.
func (o omission) why() string {
	switch {
	case o.withheld > 0 && o.withheld >= o.stalls.Share:
		remedy := "run again with this claim"
		if o.storm {
			remedy += ", and without checkpoints"
		}
		return fmt.Sprintf("Whitewater withheld up to %s of the requests; %s", units.ShowShare(o.withheld), remedy)
	case o.unasked > o.stalls.Share:
		return fmt.Sprintf("%s got no requests for %s of the time, so its availability then is unknown", o.member, units.ShowShare(o.unasked))
	}
	return fmt.Sprintf("a closed loop sends few requests while the store stalls, as it did for %s of the time; use a --rate", units.ShowShare(o.stalls.Share))
}

// boundsOmitted reports whether the claim's figure has a range despite withheld requests. A time without service has its own bounds, but a
// storm's checkpoints may also cause elections.
func (j *Judged) boundsOmitted(f Facts) bool {
	m := j.Metric
	return m.PerOp && m.Name != "sustained" || m.Gap || m.Timeless && !m.PerOp && !f.Storm
}

// doubtOmission notes where the figure may lie if all requests had been sent.
func (j *Judged) doubtOmission(f Facts) {
	o := j.omitted
	if j.Unit == Rate { // a closed loop has whatever rate the store allows
		o.stalls.Share = 0
	}
	if !j.Metric.PerOp || o.none() {
		return
	}
	where := j.withOmitted(f, j.evidence().Measured.Range)
	if j.Unit == Ratio {
		own, base := &j.sides[0], &j.sides[1]
		where = bounds.Between(own.complete.Lo/base.complete.Hi, own.complete.Hi/base.complete.Lo)
	}
	cause := bounds.Scope
	if o.stalls.Share > o.withheld && o.stalls.Share >= o.unasked {
		cause = bounds.Omission
	}
	j.doubt(cause, where, o.why())
}

// withOmitted returns the range of the claim's figure for all requests, given its range for those that were sent. Withheld requests may have
// made it better or worse. Those that a closed loop omitted only count against it, because what its clients did see has happened.
func (j *Judged) withOmitted(f Facts, sent bounds.Range) bounds.Range {
	o := j.omitted
	unknown := max(o.withheld, o.unasked)
	kept := 1 - unknown
	// An omitted request would have waited no longer than its stall lasted, unless it had failed.
	slowest := math.Inf(1)
	if unknown == 0 && o.stalls.FailShare == 0 && !o.stalls.Unfinished {
		slowest = float64(o.stalls.Longest)
	}
	switch m, failing, slow := j.Metric, min(1, unknown+o.stalls.FailShare), min(1, unknown+o.stalls.Share); {
	case m.Unit == Rate:
		return bounds.Between(sent.Lo, sent.Hi/kept)
	case m.Unit == Share && m.Higher:
		return bounds.Between(sent.Lo*(1-failing), sent.Hi*kept+unknown)
	case m.Unit == Share:
		return bounds.Between(sent.Lo*kept, sent.Hi*(1-failing)+failing)
	case m.Quantile > 0:
		return j.shiftedQuantile(f, unknown, slow, slowest)
	case m.Name == "mean":
		return bounds.Between(sent.Lo*kept, sent.Hi+slow*slowest)
	case m.Name == "stddev":
		return bounds.Between(sent.Lo*math.Sqrt(kept), max(sent.Hi, slowest))
	}
	return bounds.Between(sent.Lo, max(sent.Hi, slowest))
}

// shiftedQuantile returns the claim's percentile with a share of further requests that were the fastest, and with one that were the slowest.
func (j *Judged) shiftedQuantile(f Facts, fast, slow, slowest float64) bounds.Range {
	h, q := j.histogram(f), j.Metric.Quantile
	served := float64(h.Count()) / float64(max(1, h.Count()+j.rejected(f)))
	where := bounds.Range{Hi: max(slowest, float64(h.Quantile(q)))}
	if rank := LowestRank(q, fast, served); rank > 0 {
		where.Lo = float64(h.Quantile(rank))
	}
	if rank := q / ((1 - slow) * served); rank < 1 && h.Exact(rank) {
		where.Hi = min(where.Hi, float64(h.Quantile(rank)))
	}
	return where
}

// LowestRank returns the rank that a quantile of all requests has among the measured latencies, if a missing share of the requests were the
// fastest. It is 0 if the quantile would then be a missing request. served is the share of the sent requests that have a latency.
func LowestRank(q, missing, served float64) float64 {
	// Rejected requests have no latency, so the missing ones are a larger share of those that have one.
	fastest := missing / (missing + (1-missing)*served)
	if q <= fastest || math.IsNaN(fastest) {
		return 0
	}
	return (q - fastest) / (1 - fastest)
}

// markWithheld replaces the value with a bound, if withheld requests could have changed it notably. It also notes the range for a ratio.
func (j *Judged) markWithheld(f Facts) {
	const notably = .05
	j.complete = bounds.Exactly(j.Value)
	if !j.Metric.PerOp || j.Unit == Ratio || math.IsNaN(j.Value) || j.omitted.none() {
		return
	}
	j.complete = j.withOmitted(f, j.complete)
	if j.omitted.withheld == 0 {
		return
	}
	width := j.complete.Hi - j.complete.Lo
	if j.Unit == Share && width <= errorShare || j.Unit != Share && width <= notably*j.Value {
		return
	}
	j.Lo, j.Hi, j.Confidence, j.withheld = j.complete.Lo, j.complete.Hi, 1, true
	if j.Unit == Share && j.Metric.Higher {
		j.Value, j.AtMost = j.Hi, true
	} else {
		j.Value, j.AtLeast = j.Lo, true
	}
}
