package claims

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/internal/bounds"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file says how much of a figure the machine, and not the store, may have caused.

// MachineBusy begins the reason for a verdict that the machine may explain.
const MachineBusy = "the machine was busy: "

// doubtDelays adds what the figure might have been if the machine and the load generator had caused no delay. A delay only makes a store look
// slower, so a verdict that it is fast enough stands.
func (j *Judged) doubtDelays(whole Facts) {
	f := j.narrow(whole)
	if f.Untrusted != "" && j.latency() {
		j.doubt(bounds.Scope, bounds.Exactly(0), untrustworthy+f.Untrusted)
		if !f.Recording.Open { // a closed loop that is held up puts less load on the store, which may then look faster
			j.doubt(bounds.Scope, bounds.Unlimited, untrustworthy+f.Untrusted)
		}
	}
	if f.Delays != nil {
		for _, value := range j.withoutDelays(withoutLateness(whole)) {
			j.doubt(bounds.Machine, bounds.Exactly(value), MachineBusy+DescribeDelay(delayOfLoad(whole)))
		}
	}
	if f.Late != "" {
		for _, value := range j.withoutDelays(whole) {
			j.doubt(bounds.Scope, bounds.Exactly(value), untrustworthy+f.Late)
		}
	}
}

const untrustworthy = "the numbers cannot be trusted: "

func withoutLateness(f Facts) Facts {
	f.Late = ""
	return f
}

// withoutDelays returns other values that the figure might have had without the delays.
func (j *Judged) withoutDelays(whole Facts) (values []float64) {
	if j.Unit == Ratio {
		return j.ratiosWithoutDelays(whole)
	}
	f := j.narrow(whole)
	if value, differs := j.withoutErrors(j.stalledTimeouts(f), f.Recording); differs {
		values = append(values, value)
	}
	undelayed := j.undelayed(f)
	if j.Unit == Rate {
		undelayed = min(undelayed, j.highestRate(f.Recording))
	}
	if !math.IsNaN(undelayed) && j.Holds(undelayed) != j.Holds(j.Value) {
		values = append(values, undelayed)
	}
	return values
}

// ratiosWithoutDelays is withoutDelays for a ratio of two phases. Delaying one of them can miss the claim, and delaying the other can meet
// it. If both are delayed alike, that cancels out, so the claim is still met.
func (j *Judged) ratiosWithoutDelays(whole Facts) []float64 {
	own, base := &j.sides[0], &j.sides[1]
	ownFacts, baseFacts := own.narrow(whole), base.narrow(whole)
	const clearly = .05
	ownShare, baseShare := own.lostShare(ownFacts), base.lostShare(baseFacts)
	if j.Holds(j.Value) && max(ownShare, baseShare) < 2*min(ownShare, baseShare)+clearly {
		return nil
	}
	return slices.DeleteFunc([]float64{own.undelayed(ownFacts) / base.Value, own.Value / base.undelayed(baseFacts)}, math.IsNaN)
}

// stalledTimeouts counts the claim's operations that got no response while the disk or the whole machine stood still for most of their wait.
func (j *Judged) stalledTimeouts(f Facts) (count int64) {
	const shortestTimeout = 50 * time.Millisecond // an outcome that is unknown sooner is an error of the store
	if j.Metric.Name == "fail_rate" {
		return 0
	}
	r, timedOut := f.Recording, j.filter(history.Unknown)
	waited := r.Total(timedOut, latency.Send).Quantile(.5)
	for i := range r.Slices {
		s := &r.Slices[i]
		if !timedOut.Match(s) || waited < shortestTimeout {
			continue
		}
		sent := r.Start + time.Duration(s.Second)*time.Second
		if stalled := f.Delays.During(sent, sent+time.Second+waited).Stalled; stalled > waited*3/4 {
			count += min(s.Count, int64(math.Ceil(r.Offered*stalled.Seconds())))
		}
	}
	return count
}

// delayOfLoad returns the delay during the load. If there was none, the cause was in the warm-up, or while a member caught up afterwards.
func delayOfLoad(whole Facts) delay.Delay {
	start, end := whole.Recording.Start, whole.Recording.Start+whole.Recording.Length
	if d := whole.Delays.During(start, end); d.Capacity > 0 {
		return d
	}
	for _, r := range whole.CatchUps {
		end = max(end, r.From+r.AtLeast)
	}
	return whole.Delays.During(0, end)
}

// DescribeDelay names the largest part of a delay.
func DescribeDelay(d delay.Delay) string {
	waited := d.Capacity - d.Stalled
	switch {
	case d.Frozen > 0 && 2*d.Frozen >= d.Stalled && waited < 10*d.Stalled:
		return fmt.Sprintf("Whitewater got no CPU time for %s", ShowDuration(d.Frozen))
	case waited < 10*d.Stalled: // a stall does more harm than the same time in short waits
		return fmt.Sprintf("its disk stalled for %s in total", ShowDuration(d.Stalled))
	case d.Stolen > d.Others:
		return fmt.Sprintf("other virtual machines delayed the run by %s", units.ShowShare(d.Share(waited)))
	}
	return fmt.Sprintf("other programs used %.1f cores, and delayed the run by %s", d.Share(d.Others), units.ShowShare(d.Share(waited)))
}
