package claims

import (
	"math"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

func (j *Judged) errorRate(f Facts) { j.share(f, true, history.Fail, history.Unknown) }

var oppositeSign = strings.NewReplacer("<", ">", ">", "<")

// availability is the complement of the error rate.
func (j *Judged) availability(f Facts) {
	sign := j.Sign
	j.Sign, j.Limit = oppositeSign.Replace(j.Sign), complement(j.Limit)
	j.errorRate(f)
	j.Sign, j.Limit = sign, complement(j.Limit)
	j.Value, j.Lo, j.Hi = complement(j.Value), max(0, complement(j.Hi)), complement(j.Lo)
}

// complement rounds its result, so that the complement of 99.9 % is exactly 0.1 %, and the other way round.
func complement(share float64) float64 {
	const precision = 1e12
	return math.Round((1-share)*precision) / precision
}

// share measures the share of operations with some outcomes. With withUnsent, it includes those that were still waiting for a client
// when the load ended, unless they fell due in its last second.
//
// Where none was seen, the interval's upper end is the rule of three (Hanley and Lippman-Hand 1983): with n tries and no event, 3/n.
// A limit of 0 % is about this run alone, because no rate can be proven to be zero.
func (j *Judged) share(f Facts, withUnsent bool, outcomes ...history.Outcome) {
	r, whole, part := f.Recording, j.filter(latency.Every...), j.filter(outcomes...)
	j.N = r.Count(whole)
	seen := r.Count(part)
	if j.N == 0 && r.LeftCount() > 0 { // a store that is far behind spends the load on what was due before it
		j.N, seen = r.Ends(j.Op, j.Phase, latency.Every...), r.Ends(j.Op, j.Phase, outcomes...)
	}
	unsent := map[int]int64{}
	r.EachUnsent(whole, func(second int, waited time.Duration, count int64) {
		if withUnsent && waited > 0 {
			unsent[second] += count
			j.N += count
			seen += count
		}
	})
	resolvable := seen > 0 || j.Limit*float64(j.N) >= 1
	switch {
	case j.N == 0:
		j.lackSamples("no %s was sent in %s", j.opName(), j.place())
	case j.Limit == 0 || j.observed && resolvable:
		j.exactly(float64(seen) / float64(j.N))
	case seen == 0:
		j.Value, j.Lo, j.Hi = 0, 0, min(1, 3/float64(j.N))
		if j.straddles() {
			j.wait(r.Span(j.Phase).Seconds() * (j.Hi/j.Limit - 1))
		}
	default:
		s := counts(r, whole, part, unsent)
		j.estimate(s, sample.share)
		if !math.IsNaN(j.Lo) {
			j.boundShare(float64(seen))
		}
	}
}

// boundShare corrects the interval of a share at both extremes. A few events are uncertain however evenly they are spread, so it is at
// least the score interval of a Poisson count. And a single burst is enough to miss a claim by far; see surely.
func (j *Judged) boundShare(events float64) {
	if j.final {
		j.Lo = max(j.Lo, j.Value*(1-confidence))
	}
	center, margin := events+2, 2*math.Sqrt(events+1)
	j.Lo, j.Hi = min(j.Lo, (center-margin)/float64(j.N)), max(j.Hi, (center+margin)/float64(j.N))
}
