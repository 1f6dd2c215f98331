package gate

import (
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/search/internal/lab"
	"github.com/whitewater-kv/whitewater/internal/search/internal/reduce"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Builds says which builds an outcome of an upgrade needs; "" = that isn't known.
type Builds string

// The values of Builds.
const (
	BothBuilds Builds = "both"
	OnlyChange Builds = "change"
)

// NeededBuilds tries a guilty change by itself, with restarts in place of the scenario's upgrades.
func (g *Gate) NeededBuilds(l *lab.Lab, b *Blame, s *scenarios.Scenario, shows Question, more func() bool) Builds {
	var absent int
	counting := func(r campaign.Result, side blame.Side) bisect.Outcome {
		outcome := shows(r, side)
		if outcome == bisect.Absent {
			absent++
		}
		return outcome
	}
	switch {
	case showsIn(l, reduce.OnOneBuild(g.fair(s)), counting, b.Reproduced(), more):
		return OnlyChange
	case b.Reproduced().ChanceOfMissing(absent) <= missedBelow:
		return BothBuilds
	}
	return ""
}
