package generate

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// calibration gives the store of a target file three runs, one after the other. They add its election timeout, the lines of its log, and
// the names of its files to what its profile says.
type calibration struct {
	*Search
	sparseRuns int // that it has observed in this call
}

func newCalibration(s *Search) Generator { return &calibration{Search: s} }

func (g *calibration) Propose(rng Random) []Candidate {
	if !g.space.Unknown || g.calibrating != nil {
		return nil
	}
	s := g.space.calibrationScenario(rng)
	if s == nil {
		return nil
	}
	return []Candidate{{Scenario: s, Chosen: func() { g.calibrating = s }}}
}

// calibrated reports whether scenarios can rely on what the hunt knows about the store. If many run at once, they only wait for its timing.
func (s *Search) calibrated() bool {
	return !s.space.Unknown || s.space.learned.Trials >= calibrationRuns || s.opts.SideBySide && s.space.givenElection() > 0
}

// knowsPace reports whether the store's election timeout is known, and in real time, how many requests it can serve.
func (s *Search) knowsPace() bool {
	sp := s.space
	if !sp.Unknown {
		return true
	}
	electionUnknown := sp.givenElection() == 0 && sp.learned.Trials < calibrationRuns
	capacityUnknown := sp.adaptsRate() && sp.learned.Trials == calmRun
	return !electionUnknown && (!capacityUnknown || s.opts.FewRuns) // a hunt of a few runs has none to spare
}

func (g *calibration) Observe(r *Run) {
	l, calibrates := g.space.learned, r.Proposed == g.calibrating
	if l == nil || !calibrates && !r.sparse() {
		return
	}
	g.sparseRuns++
	var logs memberLogs
	if r.Summary != nil && !r.Violated() && (calibrates || g.sparseRuns <= learningRuns) { // others may be full of stacks
		logs = readLogs(r.file("nodes"))
	}
	if calibrates {
		l.calibrate(r, logs)
	}
	if calibrates && l.Trials == calibrationRuns {
		g.news = append(g.news, g.space.describe())
	}
	if r.Summary != nil {
		l.readLater(r.Summary.Faults, logs)
		l.follow(r)
		l.adjustCapacity(r.Scenario.Load.MaxRate, r.Summary.Throughput()/(1-r.Summary.Withheld), r.Summary.Meta.RateLowered)
	}
}

func (g *calibration) Notes() [][]string {
	if learned := g.space.describe(); learned != "" {
		return [][]string{{"learned", learned}}
	}
	return nil
}

// Learned is what a hunt's runs have shown about a store that Whitewater doesn't know. Scenarios state whatever they use of it.
type Learned struct {
	Trials int `json:"calibration_runs"` // that have ended
	// Failover is the longest time in these runs from the loss of a leader until a write succeeded, in seconds.
	Failover   float64 `json:"failover_seconds,omitempty"`
	Leaderless bool    `json:"leaderless,omitempty"` // the members don't say which one leads
	// Capacity is how many requests per second the store can serve; 0 = it kept up with the run without faults.
	Capacity float64 `json:"capacity,omitempty"`
	// Usual has the messages of a run without faults, and how often one member logged each at most.
	Usual     map[string]int `json:"usual_messages,omitempty"`
	Lines     []*Line        `json:"log_events,omitempty"`
	Files     []string       `json:"files,omitempty"`     // patterns for the names of the files that members write
	PowerCuts Tries          `json:"power_cuts,omitzero"` // checks of them that came to a verdict, or didn't
}

// Tries counts how often something has worked.
type Tries struct {
	Worked int `json:"worked,omitempty"`
	Failed int `json:"failed,omitempty"`
}

func (t *Tries) count(worked bool) {
	if worked {
		t.Worked++
	} else {
		t.Failed++
	}
}

// futile reports whether it has worked so rarely that scenarios shouldn't try it any more.
func (t *Tries) futile() bool { return t.Failed >= 2+4*t.Worked }

// The calibration runs.
const (
	calmRun   = iota // no fault
	crashRun         // the leader is killed
	outageRun        // the leader is away for long
	calibrationRuns
)

// minElectionTimeout keeps scenarios from having only tiny faults. A store may notice a crash at once, and still need a timeout in other cases.
const minElectionTimeout = 300 * time.Millisecond

// election returns the election timeout that was given or that was measured, or 0. An election takes one to two timeouts.
func (sp *Space) election() time.Duration {
	if given := sp.givenElection(); given > 0 || sp.learned == nil || sp.learned.Failover == 0 {
		return given
	}
	return max(minElectionTimeout, time.Duration(sp.learned.Failover*float64(time.Second)*2/3).Round(100*time.Millisecond))
}

func (sp *Space) givenElection() time.Duration {
	return cmp.Or(sp.Base.Target.Election, sp.Election, sp.profile().Election)
}

// minCapacity keeps one bad calibration run from starving all later runs. Each of them can still lower its own rate.
const minCapacity = 15

// adaptsRate reports whether the rate of the hunt's runs follows the store's capacity.
func (sp *Space) adaptsRate() bool {
	return sp.Base.Load.MaxRate == 0 && !sp.simulated && traits.Of(sp.Base.Target.Name).Has(traits.UnknownSpeed)
}

// limitRate holds a load to the user's rate limit, or else to the store's capacity. A run can't measure that during faults, so it starts
// from what the calibration has shown.
func (sp *Space) limitRate(l *scenarios.Load) {
	l.MaxRate, l.Adaptive = sp.Base.Load.MaxRate, sp.adaptsRate()
	if l.Adaptive && sp.learned != nil {
		l.MaxRate = units.Rate(sp.learned.Capacity)
	}
	slowElections := l.Adaptive && sp.election() > time.Second
	if l.MaxRate > 0 || slowElections { // a slow store would time out on most requests of an impatient client
		l.Timeout = max(l.Timeout, time.Second)
	}
}

// adjustCapacity corrects the estimate after a run that was held to it. The calibration is short, and may have met a cold or busy machine.
func (l *Learned) adjustCapacity(limit units.Rate, throughput float64, lowered bool) {
	const step, keptUp = 1.25, .8
	switch {
	case l.Capacity == 0 || float64(limit) != l.Capacity:
	case lowered:
		l.Capacity = max(minCapacity, math.Round(l.Capacity/step))
	case throughput >= keptUp*l.Capacity:
		l.Capacity = math.Round(l.Capacity * step)
	}
}

// calibrationScenario returns the scenario of the next calibration run, or nil if there is none left that the space allows.
func (sp *Space) calibrationScenario(rng Random) *scenarios.Scenario {
	l, s := sp.learned, sp.blank(rng)
	s.Target.Nodes = cmp.Or(sp.Nodes, 3)
	w := sp.Workloads[0]
	s.Load.Workloads, s.Load.Mix = []string{w.Name}, maps.Clone(w.Params.Mix)
	s.Load.OwnRates, s.Load.OwnClients = nil, nil
	maps.DeleteFunc(s.Load.Mix, func(_ string, weight int) bool { return weight == 0 })
	s.Load.Duration, s.Load.Rate, s.Load.Timeout = 3*time.Second, 50, 500*time.Millisecond
	for ; l.Trials < calibrationRuns; l.Trials++ {
		if l.Trials == calmRun {
			s.Load.Rate = 200  // so that the store may take a snapshot
			if !sp.simulated { // only responses show the capacity of a slow store
				s.Load.Timeout = 5 * time.Second
			}
			return sp.finish(s)
		}
		if step, ok := sp.calibrationFault(s.Target.Nodes); ok {
			s.steps, s.Load.Duration = nemesis.Schedule{step}, step.At+step.For+time.Second
			return sp.finish(s)
		}
	}
	return nil
}

// calibrationFault returns the fault of the next calibration run, if the space has it.
func (sp *Space) calibrationFault(nodes int) (nemesis.Step, bool) {
	l := sp.learned
	step := nemesis.Step{At: time.Second, For: 3 * time.Second, Fault: "kill", Target: "leader"}
	switch {
	case nodes < 3 || l.Leaderless: // only this is sure to cause an election that can be timed
		step.For, step.Target = 100*time.Millisecond, "all"
		return step, sp.has(step.Fault) && (nodes >= 3 || l.Trials == crashRun)
	case l.Trials == outageRun:
		faults := []string{"partition", "pause"}
		i := slices.IndexFunc(faults, sp.has)
		step.Fault, step.For = faults[max(i, 0)], max(step.For, 4*sp.election())
		return step, i >= 0
	}
	return step, sp.has(step.Fault)
}

// calibrate takes the result of a calibration run, and the members' logs.
func (l *Learned) calibrate(r *Run, logs memberLogs) {
	if l.Trials++; r.Summary == nil {
		return
	}
	if len(r.Scenario.Faults.At) == 0 {
		l.readCalm(logs)
		if r.Summary.Meta.RateLowered {
			l.Capacity = max(minCapacity, math.Round(r.Summary.Throughput()))
		}
	}
	for _, f := range r.Summary.Faults {
		if !f.TookEffect {
			continue
		}
		l.Leaderless = l.Leaderless || f.Target == "one" // the run has put that in place of "leader"
		l.Failover = max(l.Failover, f.FirstOK.Seconds())
		l.readAfter(&f.Fault, logs)
	}
}

// describe says in a sentence what scenarios assume about the store; "" = nothing yet.
func (sp *Space) describe() string {
	l := sp.learned
	if l == nil || l.Trials < calibrationRuns {
		return ""
	}
	text := "the election timeout isn't known, so scenarios assume 1s"
	if given := sp.givenElection(); given > 0 {
		text = fmt.Sprintf("the election timeout is given as %s", units.FormatDuration(given))
	} else if l.Failover > 0 {
		text = fmt.Sprintf("writes resumed up to %.1f s after a leader was lost, so scenarios assume an election timeout of %s",
			l.Failover, units.FormatDuration(sp.election()))
	}
	if l.Capacity > 0 {
		text += fmt.Sprintf("; the rate was lowered to %.0f/s, because the store did not keep up", l.Capacity)
	}
	if text += "; faults can be triggered by " + l.counts(); l.PowerCuts.futile() {
		text += "; power cuts are no longer checked, because that check was inconclusive"
	}
	return text
}
