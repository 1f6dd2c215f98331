package claims

import (
	"math"
	"time"
)

const leadersUnobserved = "the leaders were not observed"

// leaderGap measures the longest time without a leader. The gaps that are proven give its lower bound, and those that can't be ruled out
// its upper one.
func (j *Judged) leaderGap(f Facts) {
	var atMost time.Duration
	observed := f.LeaderGap != nil
	if observed {
		atMost, observed = f.LeaderGap(j.Phase)
	}
	switch {
	case !observed:
		j.unknown(leadersUnobserved)
		return
	case j.Unit == Elections && f.ElectionTimeout <= 0:
		j.unknown("the target's election timeout is not known")
		return
	}
	j.exactly(float64(atMost))
	if f.Gaps != nil {
		j.boundLeaderGap(f)
	}
	if j.Unit == Elections {
		timeout := float64(f.ElectionTimeout)
		j.Value, j.Lo, j.Hi = j.Value/timeout, j.Lo/timeout, j.Hi/timeout
	}
}

func (j *Judged) boundLeaderGap(f Facts) {
	lower, upper, _ := f.longestGap(j.Claim) // without a proven gap, both are 0
	j.Lo, j.Hi = lower, max(j.Hi, upper)
	if math.IsInf(j.Hi, 1) {
		j.Value, j.AtLeast, j.spread = j.Lo, true, "the run ended without a leader"
		return
	}
	j.AtMost = j.Lo < j.Hi
	j.spread = "the status polls only prove " + ShowDuration(time.Duration(j.Lo)) + " without a leader"
}

func (j *Judged) leaderChanges(f Facts) {
	if f.LeaderChanges < 0 {
		j.unknown(leadersUnobserved)
		return
	}
	j.N = int64(f.LeaderChanges)
	j.exactly(float64(f.LeaderChanges))
	if f.UnseenLeaders > 0 {
		j.AtLeast, j.Hi, j.spread = true, j.Hi+float64(f.UnseenLeaders), "there may have been other leaders between two status polls"
	}
}
