package hunt

import (
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
)

// runsBeforeFixes is how many runs search for new bugs before the hunt looks for fixes.
const runsBeforeFixes = 20

// nextFix returns a job that tries whether the change has fixed an accepted finding, or false if none is due.
func (h *Hunt) nextFix() (campaign.Job, bool) {
	overBudget := h.state.OnKnown > knownShare*h.state.Searching // known bugs only get a share of the time
	if h.opts.Gate == nil || overBudget || h.state.Runs < runsBeforeFixes {
		return campaign.Job{}, false
	}
	if h.fixes == nil {
		h.fixes = lab.Start(h.findFixes)
	}
	job, ok := h.fixes.NextIf(h.fitsSearch)
	if ok {
		h.fixing = job.Scenario
	}
	return job, ok
}

// findFixes reruns the accepted findings of earlier hunts in the store, the newest first, because an entry alone has no scenario.
func (h *Hunt) findFixes(l *lab.Lab) {
	var tried []string
	report := h.state.Change
	report.Fixed = nil
	for _, other := range slices.Backward(h.others) {
		if !other.sameStore(h.state) || !other.Simulated {
			continue
		}
		for _, f := range other.Findings {
			entry := h.acceptanceOf(&f.Case)
			_, err := f.Parse()
			if err != nil || entry == nil || slices.Contains(tried, entry.Title) {
				continue
			}
			tried = append(tried, entry.Title)
			s := f.Spelled(h.storeProfile())
			gate.BuildOf(h.opts.Space.Base.Target)(&s.Target)
			blame := h.opts.Gate.Fixes(l, s, h.opts.Gate.About(f.Symptom), h.inTime(1))
			if blame != nil {
				report.Fixed = append(report.Fixed, gate.Fix{Title: entry.Title, Blame: blame})
			}
		}
	}
}
