package summary

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/internal/demand"
)

// leastSilence is how long a time without answers must be to be worth mentioning.
const leastSilence = 500 * time.Millisecond

// measureDemand takes the run's longest gaps from the record of its demand.
func (s *Summary) measureDemand(t *Tally, plan demand.Plan) {
	load := t.demand.Load()
	gaps := t.demand.Gaps("", load)
	_, longest := demand.Longest(gaps)
	_, longestWrite := demand.Longest(t.demand.WriteGaps(load))
	s.Unavailable, s.WriteGap = Span(longest.Span), Span(longestWrite.Span)
	for _, gap := range gaps {
		if gap.Trouble.Length() >= leastSilence && (gap.Proven.Length() >= leastSilence || !s.Latency.Open) {
			s.silence = longer(s.silence, Span(gap.Span))
		}
	}
	s.Story = throughputStory(s, cmp.Or(s.silence, s.Unavailable))
	s.Withheld, s.PlannedRate = t.withheld, s.Latency.Paced().Offered
	if plan == nil || load.Length() == 0 {
		return
	}
	if planned := plan("", 0, load.Length()); planned > 0 {
		s.PlannedRate = planned / load.Length().Seconds()
	}
}

// throughputStory says in a sentence what the throughput did: what the chart shows, for those who cannot see it.
func throughputStory(s *Summary, worst Span) string {
	if s.Latency.Untimed {
		return "the history has no timestamps"
	}
	if !s.Timed() || s.Throughput() == 0 {
		return "no operation succeeded"
	}
	text := PerSecond(s.Throughput()) + " over the whole load"
	if worst.Length() < leastSilence {
		return text + ", with no gap of half a second or more"
	}
	text += fmt.Sprintf(", with no successful operation for %s starting at %s", claims.ShowDuration(worst.Length()), s.Moment(worst.From))
	for _, f := range slices.Backward(s.Faults) {
		if f.Start <= worst.From+500*time.Millisecond && f.End > worst.From-2*time.Second {
			return text + fmt.Sprintf(", after %s at %s", s.Describe(f.Fault), s.Moment(f.Begin()))
		}
	}
	return text
}

// countWithheld adds the operations that Whitewater dropped to those that the recording has as due.
func (t *Tally) countWithheld() {
	r := t.recording
	if t.withheld = t.demand.Withheld("", []demand.Span{t.demand.Load()}, nil); t.withheld == 0 || t.withheld == 1 {
		return
	}
	r.Offered /= 1 - t.withheld
	for _, w := range r.Workloads {
		w.Offered /= 1 - t.withheld
	}
	if paced := r.Paced(); paced != r {
		paced.Offered /= 1 - t.withheld
	}
	for second := range r.Ended {
		from := r.Start + time.Duration(second)*time.Second
		span := demand.Span{From: from, To: min(from+time.Second, r.Start+r.Length)}
		r.Withheld = append(r.Withheld, r.Offered*span.Length().Seconds()*t.demand.Withheld("", []demand.Span{span}, nil))
	}
}
