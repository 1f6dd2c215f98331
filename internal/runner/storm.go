package runner

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// defaultStorm has the faults of the storm in a default run. Those of disks are left out, because the members would need Whitewater's own
// disks, which would change the figures of the whole run.
var defaultStorm = []string{"partition", "delay", "hold-connection", "reset", "pause", "kill"}

const (
	// stormyLength is the length of a default run with a storm, and shortestStormy is the least for which a storm is added.
	stormyLength, shortestStormy = 56 * time.Second, 20 * time.Second
	// The crash of all members and the storm begin after these shares of the load.
	crashShare, stormShare = .39, .46
	// stormRate is the rate of the load during the storm. With more, the members would mostly be busy catching up.
	stormRate = 30
)

// fitStorm gives the default run on a target file a crash of all members and a storm, and has any storm follow the store's elections.
func (r *Runner) fitStorm(req *Request, c *Checked, store *target.Store) {
	s := c.Scenario
	if store == nil {
		return
	}
	if req.Default && !req.choosesFaults() && len(s.Claims) == 0 && s.Load.Total == 0 && r.Generators <= 1 {
		c.addStorm(req, store)
	}
	if len(s.Faults.Storm.Of) > 0 && s.Target.Election == 0 {
		s.Faults.Storm.Pace = cmp.Or(s.Faults.Storm.Pace, store.Election)
	}
}

// choosesFaults reports whether a request changes which faults happen, or when.
func (req *Request) choosesFaults() bool {
	return slices.ContainsFunc(req.Changes, func(c Change) bool { return strings.HasPrefix(c.Path, "faults.") && c.Path != "faults.overtime" })
}

func (c *Checked) addStorm(req *Request, store *target.Store) {
	s := *c.Scenario
	isPossible := func(fault string) bool {
		f, _ := nemesis.Find(fault)
		subject := fit.OfFault(&f, s.Target.Net)
		subject.Demand = capability.Optional
		return len(fit.InStore(store, subject)) == 0
	}
	if !req.Has("load.duration") {
		s.Load.Duration = stormyLength
	}
	share := func(of float64) time.Duration { return time.Duration(of * float64(s.Load.Duration)).Round(time.Second) }
	s.Faults.Storm = scenarios.Storm{Of: slices.Clone(defaultStorm), T: share(stormShare), Pace: cmp.Or(s.Target.Election, store.Election)}
	if !slices.ContainsFunc(defaultStorm, isPossible) {
		return
	}
	if s.Load.Duration < shortestStormy || !s.StormFits() {
		c.note("a load of %s is too short for the storm and the crash of all members", units.FormatDuration(s.Load.Duration))
		return
	}
	if isPossible("kill") {
		s.Faults.At = []scenarios.Step{{T: share(crashShare), For: 500 * time.Millisecond, Do: "kill", Target: "all", Provoke: true}}
	}
	if !req.Has("load.rate") && len(s.Load.Stages) == 0 {
		s.Load.Stages = []scenarios.Stage{{For: s.Faults.Storm.T, Rate: s.Load.Rate}, {Rate: stormRate}}
	}
	*c.Scenario = s
}
