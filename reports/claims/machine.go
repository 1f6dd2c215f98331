package claims

import (
	"fmt"
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file decides whether the machine, and not the store, may have caused a verdict.

// MachineBusy begins the reason for a verdict that the machine may explain.
const MachineBusy = "the machine was busy: "

// allowForMachine makes a verdict inconclusive if the delay that the machine or the load generator has caused is enough to explain it. A
// delay only makes a store look slower, so a verdict that it is fast enough stands.
func (j *Judged) allowForMachine(whole Facts) {
	f := j.narrow(whole)
	switch {
	case j.Verdict == Inconclusive || f.Recording.Untimed:
	case f.Untrusted != "" && j.latency() && (j.looksSlow(f.Recording) || !f.Recording.Open):
		// A closed loop that is held up puts less load on the store, which may then look faster.
		j.Verdict, j.Why, j.Longer = Inconclusive, untrustworthy+f.Untrusted, 0
	case f.Delays == nil && f.Late == "" || !j.dependsOnDelay(whole):
	case f.Late != "" && !j.dependsOnDelay(withoutLateness(whole)):
		j.Verdict, j.Why, j.Longer = Inconclusive, untrustworthy+f.Late, 0
	default:
		j.Verdict, j.Why, j.Longer, j.Busy = Inconclusive, MachineBusy+DescribeDelay(delayOfLoad(whole)), 0, true
	}
}

const untrustworthy = "the numbers cannot be trusted: "

func withoutLateness(f Facts) Facts {
	f.Late = ""
	return f
}

// dependsOnDelay reports whether the claim might have had the opposite verdict without the delays.
func (j *Judged) dependsOnDelay(whole Facts) bool {
	if j.Unit == Ratio {
		return j.ratioDependsOnDelay(whole)
	}
	f := j.narrow(whole)
	if j.Verdict == Missed && j.holdsWithout(j.stalledTimeouts(f), f.Recording) {
		return true
	}
	if !j.looksSlow(f.Recording) {
		return false
	}
	undelayed := j.undelayed(f)
	return !math.IsNaN(undelayed) && j.Holds(undelayed) != j.Holds(j.Value) && j.Holds(j.Value) == (j.Verdict == Met)
}

// ratioDependsOnDelay is dependsOnDelay for a ratio of two phases. Delaying one of them can miss the claim, and delaying the other can meet
// it. If both are delayed alike, that cancels out, so the claim is still met.
func (j *Judged) ratioDependsOnDelay(whole Facts) bool {
	own, base := &j.sides[0], &j.sides[1]
	ownFacts, baseFacts := own.narrow(whole), base.narrow(whole)
	if j.Verdict == Met {
		const clearly = .05
		ownShare, baseShare := own.lostShare(ownFacts), base.lostShare(baseFacts)
		if max(ownShare, baseShare) < 2*min(ownShare, baseShare)+clearly {
			return false
		}
	}
	for _, ratio := range []float64{own.undelayed(ownFacts) / base.Value, own.Value / base.undelayed(baseFacts)} {
		if !math.IsNaN(ratio) && j.Holds(ratio) != (j.Verdict == Met) {
			return true
		}
	}
	return false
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
