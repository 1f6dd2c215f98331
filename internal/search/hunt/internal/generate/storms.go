package generate

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// storms draws from the seeds that have a storm, and from the storms in the corpus. It proposes one candidate, so that novelty has no
// choice: mistakes in Raft need the same faults many times.
type storms struct {
	stateless
	ofTrials bool // it draws those that consist of trials, instead of all others
}

func newStorms(s *Search) Generator { return storms{stateless: stateless{s}} }

func (g storms) Propose(rng Random) []Candidate {
	if !g.knowsPace() {
		return nil
	}
	const triesOfSeeds = 10 // the hunt may not allow the number of members that was drawn
	pool, weights := g.pool()
	for tries := 0; tries < triesOfSeeds && len(pool) > 0; {
		i := program.Weighted(rng.Rand, weights)
		if s := g.draw(rng, pool[i]); s != nil {
			return []Candidate{{Scenario: s, Features: []schedule.Feature{pool[i].feature()}}}
		}
		if pool[i].kept == nil {
			tries++
		} else { // it would be the same at each try
			pool, weights = slices.Delete(pool, i, i+1), slices.Delete(weights, i, i+1)
		}
	}
	return nil
}

// draw returns a valid scenario of a template, or nil.
func (g storms) draw(rng Random, t *template) *scenarios.Scenario {
	d := g.space.grow(rng, t)
	if d == nil || g.givenUp(d.Target.Nodes) {
		return nil
	}
	if t.kept != nil {
		d.Seed = rng.seed()
	}
	if s := g.space.finish(d); valid(s) {
		return s
	}
	return nil
}

// pool returns the seeds whose needs the hunt meets, and the storms of earlier hunts that this one hasn't run.
func (g storms) pool() (possible []*template, weights []float64) {
	for _, t := range slices.Concat(g.seeds, g.keptTemplates()) {
		unmet := slices.ContainsFunc(t.first.Hunt.Needs, func(need string) bool { return !g.space.offers(need) })
		if !t.isStorm() || t.first.Faults.Storm.Trials != g.ofTrials || unmet || t.kept != nil && g.state.Tried(t.name) {
			continue
		}
		possible, weights = append(possible, t), append(weights, cmp.Or(t.first.Hunt.Weight, 1))
	}
	return possible, weights
}

func (t *template) isStorm() bool { return t.first.Faults.HasStorm() }

func withoutStorms(all []*template) []*template {
	return slices.DeleteFunc(slices.Clone(all), (*template).isStorm)
}

// fitStorm leaves out those faults of a draft's storm that the hunt doesn't have. It reports whether any is left that takes a leader away.
func (sp *Space) fitStorm(s *draft) bool {
	storm := &s.Faults.Storm
	if len(storm.Of) == 0 {
		return true
	}
	storm.Of = slices.DeleteFunc(slices.Clone(storm.Of), func(fault string) bool {
		needsFile := nemesis.Schedule{{Fault: fault, Storm: true}}.NeedsProposer()
		return !sp.has(fault) || needsFile && !sp.offers(needsTargetFile)
	})
	return intersects(storm.Of, []string{"partition", "pause", "kill", "power-loss"})
}

// consensusWords match the names of files and functions that take part in Raft.
var consensusWords = regexp.MustCompile(`(?i)raft|consensus|(^|[^s])elect|campaign|vote|ballot|leader|follower|candidate|quorum|heartbeat|` +
	`replicat|append_?entries|read_?index|hard_?state|commit_?index|install_?snapshot|log_?unstable`)

// touchesConsensus reports whether any changed line is in such a file or function, or has such a word.
func touchesConsensus(sites []*gate.Site) bool {
	return slices.ContainsFunc(sites, func(s *gate.Site) bool {
		names, text := s.Names()
		return consensusWords.MatchString(names + " " + text)
	})
}
