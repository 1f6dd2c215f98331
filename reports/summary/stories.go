package summary

import (
	"slices"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
)

// tell makes the stories of a run that was simulated or had a storm, and the timeline of the symptom that its report is about.
func (s *Summary) tell(h *history.History, opts Options) {
	if !h.Meta.Simulated && h.Storm() == nil || len(s.Symptoms) == 0 {
		return
	}
	var sources story.Sources
	if opts.Sources != nil {
		sources = opts.Sources()
	}
	run, main := story.NewRun(h, sources), s.cause()
	if opts.Cause != nil { // the experiments may be about a second symptom
		explained := slices.IndexFunc(s.Symptoms, func(y symptom.Symptom) bool { return y.Title == opts.Cause.Symptom })
		if explained >= 0 {
			main = &s.Symptoms[explained]
		}
	}
	for i := range s.Symptoms {
		found := &s.Symptoms[i]
		y := s.symptomOf(h, found, found == s.cause())
		if found == main {
			y.Cause = opts.Cause
		}
		told := run.Tell(y)
		s.Stories = append(s.Stories, told)
		if found == main {
			s.Steps, s.Timeline, s.Cause = told.Steps, run.Draw(y, told), opts.Cause
		}
	}
}

// symptomOf returns what a story needs of a symptom. The main one is told by the counterexample that the report shows first.
func (s *Summary) symptomOf(h *history.History, found *symptom.Symptom, main bool) story.Symptom {
	lead := found.Lead
	i := slices.IndexFunc(s.Counterexamples, func(c Counterexample) bool { return c.Check == lead.Check && c.Name == lead.Name })
	if main && s.lead() >= 0 {
		i = s.lead()
	}
	c := Counterexample{Anomaly: anomalyOf(lead.Check, lead.Kind)}
	if i >= 0 {
		c = s.Counterexamples[i]
	} else { // a check can fail without a counterexample
		c.Finding = lead.Finding
		for _, op := range h.Ops {
			if slices.Contains(lead.Ops, op.ID) {
				c.Ops = append(c.Ops, op)
			}
		}
	}
	y := story.Symptom{Name: found.First, Title: c.Title, Seen: c.Seen, Finding: c.Finding, OfData: found.OfData()}
	for _, op := range c.Ops {
		asked, told := c.Say(op)
		y.Ops = append(y.Ops, story.Op{Op: op, Asked: asked, Told: told})
	}
	if first := &found.Sightings[0]; first.At < c.Finding.At {
		y.Earlier, y.EarlierWhy = &first.Finding, first.Why
	}
	return y
}
