package explain

import (
	"github.com/whitewater-kv/whitewater/internal/search/internal/experiment"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Provoke raises the failure rate of a violation without shrinking it, which would need a high rate in the first place. It returns nil if
// no timing reproduces the violation repeatedly.
//
// The result keeps its seed, and so its requests and faults. It branches at its very start, and the caller varies the seed of that branch. A
// later branch would fail more often, but wouldn't be fair to another build, whose run may have taken another course by then.
func Provoke(in *lab.Lab, q Question) *scenarios.Scenario {
	if len(q.Scenario.Timing.Holds) > 0 { // they end at a branch
		return nil
	}
	l := newInquiry(in, q)
	usual := q.Scenario.Timing.Disturbances
	l.allow(.25)
	best := l.fill(l.retimed(usual), fewSeeds)
	if !best.reliable() {
		best = l.likeliestTiming(best)
	}
	if best.Shown < 2 || !best.shown.exact { // one failure among many arms is luck
		return nil
	}
	return &best.shown.scenario
}

// likeliestTiming tries the disturbances near the point of no return, and returns the arm that fails most often.
func (l *inquiry) likeliestTiming(best *arm) *arm {
	origin := l.reproduce(l.Scenario)
	if origin == nil {
		return best
	}
	l.allow(.55)
	curve := l.when(origin, best.Rate)
	l.allow(.7)
	suspects := l.screen(origin, suspectsOf(origin, curve))
	l.allow(1)
	for _, s := range suspects {
		for _, d := range []scenarios.Disturbances{only(s), adding(l.Scenario.Timing.Disturbances, s.lengthened())} {
			a := l.fill(l.retimed(d), fewSeeds/2)
			if a.Shown > 0 {
				l.fill(a, fewSeeds)
			}
			if experiment.Share(a.Rate) > experiment.Share(best.Rate) {
				best = a
			}
			if best.reliable() {
				return best
			}
		}
	}
	return best
}

// retimed returns an arm whose runs have the requests and faults of the question's seed, but another timing.
func (l *inquiry) retimed(d scenarios.Disturbances) *arm {
	s := l.Scenario
	s.Timing.Branch = scenarios.Branch{At: experiment.EarliestBranch, Disturbances: d}
	return l.armOf(s)
}

// reliable reports whether a first look at an arm has shown the violation in at least half of its runs.
func (a *arm) reliable() bool { return a.Shown >= fewSeeds/2 }
