package hunt

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/symptom"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/explain"
	"github.com/whitewater-kv/whitewater/reports/cause"
)

// unexplained reports whether the search for a finding's cause is still to come, or under way. Only simulated runs allow it.
func (h *Hunt) unexplained(f *Finding) bool { return h.opts.Simulated && f.Cause == nil }

// nextExperiment returns a job of the search for the cause of a finding that is shrunk, or false if it has none now.
func (h *Hunt) nextExperiment(f *Finding) (campaign.Job, bool) {
	if !h.unexplained(f) || h.reductions[f] != nil {
		return campaign.Job{}, false
	}
	if h.explanations[f] == nil {
		s, err := f.scenario()
		if err != nil { // Open has reported that
			return campaign.Job{}, false
		}
		h.explanations[f] = explain.New(s, new(f.Symptom), h.opts.Code)
	}
	return h.explanations[f].Next()
}

// recordExperiment takes a run of that search.
func (h *Hunt) recordExperiment(f *Finding, result campaign.Result) (news []string) {
	search := h.explanations[f]
	search.Take(result)
	e := search.Result()
	if e == nil {
		return nil
	}
	h.forget(f)
	if e.Symptom != nil {
		was := *f
		f.adopt(*e.Symptom, e.Run)
		if !f.shownBy(&was.Symptom) {
			f.OtherSymptoms = append(f.OtherSymptoms, was.Symptom)
		}
		if f.Shrunk, f.Elusive = true, was.Elusive; e.Rate.Runs > 0 {
			f.Shown, f.Seeds, f.Elusive = e.Rate.Shown, e.Rate.Runs, false
		} else { // the scenario is the same
			f.Test, f.NoTest = was.Test, was.NoTest
		}
	}
	f.Cause, f.CauseKey = &e.Cause, e.Key
	news = []string{fmt.Sprintf("finding %d: %s", f.Number, inBrief(f.Cause))}
	return append(news, h.merge(f)...)
}

// forget ends all work on a finding.
func (h *Hunt) forget(f *Finding) {
	if search := h.explanations[f]; search != nil {
		search.Close()
	}
	delete(h.explanations, f)
	delete(h.reductions, f)
}

// inBrief returns the first claim about a cause, as a part of a sentence.
func inBrief(c *cause.Cause) string {
	if len(c.Claims) == 0 || c.Claims[0].Says == "" {
		return "nothing is known about its cause"
	}
	claim := c.Claims[0]
	text := strings.TrimSuffix(strings.ToLower(claim.Says[:1])+claim.Says[1:], ".")
	if evidence := claim.Evidence(); evidence != "" {
		text += " (" + evidence + ")"
	}
	return text
}

// sameCause reports whether experiments have found one cause for two findings. Different known bugs stay apart, whatever they share.
func (f *Finding) sameCause(other *Finding) bool {
	apart := f.Known != nil && other.Known != nil && f.Known.Bug != other.Known.Bug
	return f.CauseKey != "" && f.CauseKey == other.CauseKey && !apart
}

// shownBy reports whether a symptom is that of the finding, or that of one with the same cause.
func (f *Finding) shownBy(seen *symptom.Symptom) bool {
	return symptom.Same(&f.Symptom, seen) || slices.ContainsFunc(f.OtherSymptoms, func(s symptom.Symptom) bool { return symptom.Same(&s, seen) })
}
