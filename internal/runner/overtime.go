package runner

import (
	"time"

	"github.com/whitewater-kv/whitewater/scenarios"
)

// DefaultOvertime is the most by which the load of a built-in scenario is extended for late faults.
const DefaultOvertime = 5 * time.Minute

// allowOvertime lets a built-in scenario with random faults run longer until they have all taken effect, so that its verdict doesn't
// depend on the machine's speed. written is the scenario before the request's changes.
func (r *Runner) allowOvertime(req *Request, s, written *scenarios.Scenario) {
	builtInFaults := BuiltIn(req.Name) && len(written.Faults.Random) > 0 && len(s.Faults.Random) > 0
	chosen := req.Has("faults.overtime") || s.Faults.Overtime > 0
	if builtInFaults && CanExtend(s, r.Generators) && !chosen && !r.Simulated {
		s.Faults.Overtime = DefaultOvertime
	}
}

// CanExtend reports whether overtime is possible for a scenario's load.
func CanExtend(s *scenarios.Scenario, generators int) bool {
	return generators <= 1 && s.Load.Total == 0 && withoutWorkloads(&s.Load) == ""
}
