package claims

import (
	"fmt"
	"math"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/delay"
	"github.com/whitewater-kv/whitewater/internal/reporting/bounds"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/latency"
)

// This file says how much of a figure the machine, and not the store, may have caused.

// MachineBusy begins the reason for a verdict that the machine may explain.
const MachineBusy = "the machine was busy: "

// doubtDelays allows for the time in which the machine has kept the members or Whitewater waiting.
func (j *Judged) doubtDelays(whole Facts) {
	f := j.narrow(whole)
	if why := f.crowded(); why != "" && j.Unit != Share {
		j.bias(bounds.Machine, j.best(f), why)
		return
	}
	late := max(0, j.lateness(f))
	punctual, whyLate := j.leastHarm()-float64(late), "Whitewater's own lateness may have added "+ShowDuration(late)
	if f.Late != "" {
		whyLate = untrustworthy + f.Late
	}
	if f.Delays == nil {
		j.bias(bounds.Lateness, punctual, whyLate)
		return
	}
	why := MachineBusy + DescribeDelay(delayOfLoad(whole))
	onlyErrorsCount := j.Metric.Name == "sustained" && j.Holds(j.Value)
	// The machine's record has that lateness, too, so only the larger of the two counts.
	if undelayed := j.undelayed(f); !onlyErrorsCount && (late == 0 || undelayed < punctual) {
		j.bias(bounds.Machine, undelayed, why)
	} else {
		j.bias(bounds.Lateness, punctual, whyLate)
	}
	j.bias(bounds.Machine, j.withoutErrors(j.stalledTimeouts(f), f.Recording), why)
}

// crowded returns the reason if other programs may explain any delay, or "".
func (f Facts) crowded() string {
	if f.Crowded != "" {
		return MachineBusy + f.Crowded
	}
	return ""
}

// doubtRatio allows for delays in a ratio of two phases. Delaying one of them can miss the claim, and delaying the other can meet it. If both
// are delayed alike, that cancels out, so the claim is still met.
func (j *Judged) doubtRatio(whole Facts) {
	if why := whole.crowded(); why != "" && j.Unit == Ratio && !j.Holds(j.Value) {
		j.doubt(bounds.Machine, bounds.Unlimited, why)
	}
	if j.Unit != Ratio || whole.Delays == nil {
		return
	}
	own, base := &j.sides[0], &j.sides[1]
	ownFacts, baseFacts := own.narrow(whole), base.narrow(whole)
	const clearly = .05
	ownShare, baseShare := own.lostShare(ownFacts), base.lostShare(baseFacts)
	if j.Holds(j.Value) && max(ownShare, baseShare) < 2*min(ownShare, baseShare)+clearly {
		return
	}
	for _, ratio := range []float64{own.undelayed(ownFacts) / base.Value, own.Value / base.undelayed(baseFacts)} {
		if !math.IsNaN(ratio) {
			j.doubt(bounds.Machine, bounds.Exactly(ratio), MachineBusy+DescribeDelay(delayOfLoad(whole)))
		}
	}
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
	waited, disk := d.Capacity-d.Stalled, d.Stalled-d.Late
	switch {
	case d.LongestLate > 0 && d.Late >= max(disk, waited):
		return fmt.Sprintf("Whitewater got no CPU time for %s in total", ShowDuration(max(d.Late, d.LongestLate)))
	case waited < 10*disk: // a stall does more harm than the same time in short waits
		return fmt.Sprintf("its disk stalled for %s in total", ShowDuration(disk))
	case d.Stolen > d.Others:
		return fmt.Sprintf("other virtual machines delayed the run by %s", units.ShowShare(d.Share(waited+d.Late)))
	}
	return fmt.Sprintf("other programs used %.1f cores, and delayed the run by %s", d.Share(d.Others), units.ShowShare(d.Share(waited+d.Late)))
}
