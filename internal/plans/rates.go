package plans

import (
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// VerdictRate is enough operations per second for faults to show their effects, and so few that a long overtime costs little.
const VerdictRate = 50

// chooseRates sets the limits on the rate of a scenario's requests.
func (c *Choices) chooseRates(s *scenarios.Scenario) {
	c.MaxRate, c.Adaptive = float64(s.Load.MaxRate), s.Load.Adaptive && len(s.Claims) == 0
	c.KeepsRate, c.UnknownSpeed = keepsRate(s), traits.Of(s.Target.Name).Has(traits.UnknownSpeed)
	if drawnByHunt(s) { // its rate was drawn at random, and says nothing about the store
		return
	}
	last := s.Load
	for _, stage := range s.Load.Stages {
		if stage.Rate > 0 {
			last.Rate = stage.Rate
		}
	}
	c.OvertimeRate = min(float64(last.TotalRate()), VerdictRate)
}

// keepsRate reports whether a scenario's load continues unchanged in overtime. Hunts and storms only need a verdict, for which a low
// rate is enough, and a load that ends with a pause has no rate to continue at.
func keepsRate(s *scenarios.Scenario) bool {
	stages := s.Load.Stages
	endsWithPause := len(stages) > 0 && stages[len(stages)-1].Rate == 0
	return !drawnByHunt(s) && !s.Faults.HasStorm() && !endsWithPause
}

// drawnByHunt reports whether a hunt has made a scenario. Stored scenarios only say so by their name, and must replay as they first ran.
func drawnByHunt(s *scenarios.Scenario) bool { return s.Name == history.HuntScenario }

// PeakRate returns the highest rate of some open loops together.
func PeakRate(loads []Load) (total float64) {
	for _, load := range loads {
		peak := load.Rate
		for _, stage := range load.Stages {
			peak = max(peak, stage.Rate)
		}
		total += peak
	}
	return total
}
