package hunt

import (
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/gate"
	"github.com/whitewater-kv/whitewater/harness/campaign/internal/lab"
)

// runsBeforeFixes lets the search for new bugs go first.
const runsBeforeFixes = 20

// nextFix returns a job that tries whether the change has fixed an accepted finding, or false if none is due.
func (h *Hunt) nextFix() (campaign.Job, bool) {
	if h.opts.Gate == nil || h.state.OnKnown > knownShare*h.state.Searching || h.state.Runs < runsBeforeFixes {
		return campaign.Job{}, false
	}
	if h.fixes == nil {
		h.fixes = lab.Start(h.findFixes)
	}
	job, ok := h.fixes.Next()
	if ok {
		h.fixing = job.Scenario
	}
	return job, ok
}

// findFixes goes through the accepted findings of the other hunts in the store, the newest first. Only those have a scenario.
func (h *Hunt) findFixes(l *lab.Lab) {
	var tried []string
	report := h.state.Change
	report.Fixed = nil
	for _, other := range slices.Backward(h.others) {
		for _, f := range other.Findings {
			entry := h.acceptanceOf(&f.Case)
			if _, err := f.Parse(); err != nil || other.Store != h.state.Store || !other.Simulated || entry == nil || slices.Contains(tried, entry.Title) {
				continue
			}
			tried = append(tried, entry.Title)
			s := f.Spelled(h.storeProfile())
			gate.BuildOf(h.space.Base.Target)(&s.Target)
			if b := h.opts.Gate.Fixes(l, s, h.opts.Gate.About(f.Symptom), h.inTime(1)); b != nil {
				report.Fixed = append(report.Fixed, gate.Fix{Title: entry.Title, Blame: b})
			}
		}
	}
}
