package hunt

import (
	"cmp"
	"regexp"
	"slices"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/gate"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Storms don't compete with other scenarios, because those are chosen for what is new in them, and mistakes in Raft need the same faults many
// times. They get a share of the search instead. It is counted in estimated costs, so that the choice doesn't depend on the machine.

// stormState is what the search keeps about its storms.
type stormState struct {
	Begun  int     `json:"begun"`
	Cost   float64 `json:"cost"`
	Others float64 `json:"other_cost"` // of all other scenarios and programs
}

const (
	// usualStormShare is the share of the search in a store whose Raft is well tested, and consensusStormShare is that in any other.
	usualStormShare, consensusStormShare = .1, .5
	// firstStorms is how many storms come before anything else if they have the larger share, in simulated time.
	firstStorms = 30
)

// anyStorm is the feature that all storms have.
var anyStorm = feature{name: "a storm"}

// isStorm reports whether a seed has a storm.
func (s *source) isStorm() bool { return len(s.first.Faults.Storm.Of) > 0 }

// nextStorm returns a storm if one is due, and the hunt can have one.
func (h *Hunt) nextStorm() (campaign.Job, bool) {
	state := &h.state.Storms
	if !h.stormIsDue() {
		return campaign.Job{}, false
	}
	d := dice{seed.Seed(h.state.Seed).Stream("storm", state.Begun)}
	const tries = 10 // the hunt may not allow the number of members that was drawn
	for range tries {
		s := h.space.grow(d, h.stormSeed(d))
		if s == nil || h.givenUp(s.Target.Nodes) {
			continue
		}
		if scenario := h.space.finish(s); valid(scenario) {
			state.Begun++
			state.Cost += h.costOf(scenario)
			h.pending[scenario] = []feature{anyStorm}
			h.state.count(h.pending[scenario], Repeats{Runs: 1})
			return campaign.Job{Scenario: scenario, Fleeting: true}, true
		}
	}
	return campaign.Job{}, false
}

func (h *Hunt) stormIsDue() bool {
	sp, state := h.space, &h.state.Storms
	paceUnknown := sp.Unknown && sp.givenElection() == 0 && sp.learned.Trials < trials
	capacityUnknown := sp.Unknown && sp.adaptsRate() && sp.learned.Trials == calmTrial
	mustWait := paceUnknown || capacityUnknown && h.opts.Runs == 0 // a hunt of a few runs has none to spare
	if len(h.storms) == 0 || sp.Programs == OnlyPrograms || mustWait {
		return false
	}
	// Storms that mostly end with a bug which the hunt already has leave their time to scenarios that can avoid it.
	weighted := state.Cost / max(leastFreshness, h.state.Repeats[anyStorm.name].freshness())
	if !h.aboutConsensus {
		return weighted+h.usualStormCost() <= usualStormShare*(weighted+state.Others)
	}
	first := h.opts.Simulated && state.Begun < firstStorms && state.Others == 0 && h.opts.Runs == 0
	return first || weighted <= consensusStormShare*(weighted+state.Others)
}

// usualStormCost returns the average cost of the storms so far, or a guess.
func (h *Hunt) usualStormCost() float64 {
	const guess = 5
	if state := &h.state.Storms; state.Begun > 0 {
		return state.Cost / float64(state.Begun)
	}
	return guess
}

// stormSeed draws one of the seeds with a storm whose needs the hunt meets, by their weights. One of the built-in ones has no needs.
func (h *Hunt) stormSeed(d dice) *source {
	var possible []*source
	var weights []float64
	for _, s := range h.storms {
		if slices.ContainsFunc(s.first.Hunt.Needs, func(need string) bool { return !h.space.offers(need) }) {
			continue
		}
		possible, weights = append(possible, s), append(weights, cmp.Or(s.first.Hunt.Weight, 1))
	}
	chosen := possible[program.Weighted(d.Rand, weights)]
	h.state.count([]feature{{name: seedFeature + chosen.name}}, Repeats{Runs: 1})
	return chosen
}

// costOf estimates what any run of the search costs. In real time, that is mostly waiting.
func (h *Hunt) costOf(s *scenarios.Scenario) float64 {
	const ofProgram, toStartAndEnd = 1, 5
	switch {
	case len(s.Load.Program) > 0 && h.opts.Simulated:
		return ofProgram
	case h.opts.Simulated:
		return (&draft{Scenario: *s}).cost()
	}
	return toStartAndEnd + s.Load.Duration.Seconds()
}

// fitStorm leaves out those faults of a draft's storm that the hunt doesn't have. It reports whether any is left that takes a leader away.
func (sp *Space) fitStorm(s *draft) bool {
	storm := &s.Faults.Storm
	if len(storm.Of) == 0 {
		return true
	}
	storm.Of = slices.DeleteFunc(slices.Clone(storm.Of), func(fault string) bool { return !sp.has(fault) })
	return inCommon(storm.Of, []string{"partition", "pause", "kill", "power-loss"}) > 0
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
