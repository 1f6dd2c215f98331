package runner

import (
	"time"

	"github.com/whitewater-kv/whitewater/scenarios"
)

// DefaultOvertime is the most by which the load of a built-in scenario is extended for late faults.
const DefaultOvertime = 5 * time.Minute

// findingOvertime is enough for the smallest load to reach a verdict. A store that fails its requests uses all of it with every seed.
const findingOvertime = 15 * time.Second

// allowOvertime lets a built-in scenario with random faults run longer until they have all taken effect, so that its verdict doesn't
// depend on the machine's speed. It does the same for a small finding. written is the scenario before the request's changes.
func (r *Runner) allowOvertime(req *Request, s, written *scenarios.Scenario) {
	builtInFaults := BuiltIn(req.Name) && len(written.Faults.Random) > 0 && len(s.Faults.Random) > 0
	chosen := req.Has("faults.overtime") || s.Faults.Overtime > 0
	switch {
	case chosen || !CanExtend(s, r.Generators):
	case builtInFaults && !r.Simulated:
		s.Faults.Overtime = DefaultOvertime
	case isSmallFinding(s):
		s.Faults.Overtime = findingOvertime
	}
}

// isSmallFinding reports whether a regression test was shrunk so far that too few operations may succeed for a PASS, even after the fix.
func isSmallFinding(s *scenarios.Scenario) bool {
	const fewOperations = 200
	return s.IsFinding() && s.Load.Rate > 0 && float64(s.Load.Rate)*s.Load.Duration.Seconds() < fewOperations
}

// CanExtend reports whether overtime is possible for a scenario's load.
func CanExtend(s *scenarios.Scenario, generators int) bool {
	return generators <= 1 && s.Load.Total == 0 && withoutWorkloads(&s.Load) == ""
}
