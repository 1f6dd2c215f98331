package generate

import (
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
)

// retries aims at the table of sessions of a store that promises to apply each write once. Its seeds, in the directory retries, keep writes
// that have taken effect unanswered across a snapshot or a failover. Other scenarios only retry a write until the next member responds.
type retries struct {
	stateless
	templates []*template
}

func newRetries(s *Search) Generator { return retries{stateless{s}, builtInTemplates("retries")} }

func (g retries) Propose(rng Random) (all []Candidate) {
	if !g.space.offers(history.ExactlyOnce) || !g.knowsPace() {
		return nil
	}
	for _, t := range g.templates {
		if d := g.space.grow(rng, t); d != nil && !g.givenUp(d.Target.Nodes) {
			all = append(all, Candidate{Scenario: g.space.finish(d), Features: []schedule.Feature{t.feature()}})
		}
	}
	return all
}
