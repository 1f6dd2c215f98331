package generate

import (
	"cmp"
	"maps"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// Upgrades counts the runs that began on another build.
type Upgrades struct {
	Runs int `json:"runs"`
	// Meetings counts those of them that passed, by how their builds met.
	Meetings map[summary.Meeting]int `json:"meetings,omitempty"`
}

// upgrades starts the members on an older build, and brings them to the one under test. Its seed files are in the directory upgrades. It
// tries each once, in the order of their names, and then draws from them.
type upgrades struct {
	stateless
	templates []*template
}

func newUpgrades(s *Search) Generator { return upgrades{stateless{s}, upgradeTemplates(s.space.Nodes)} }

// upgradeTemplates returns the seed files. Those that work with any number of members get the given one; 0 = it is drawn.
func upgradeTemplates(nodes int) (all []*template) {
	for _, shared := range builtInTemplates("upgrades") {
		t := *shared
		t.fitSize(nodes)
		all = append(all, &t)
	}
	return all
}

func (g upgrades) Propose(rng Random) []Candidate {
	if g.space.UpgradeFrom == "" || !g.knowsPace() {
		return nil
	}
	const draws = 10 // the hunt may lack what a file needs
	order := slices.DeleteFunc(slices.Clone(g.templates), func(t *template) bool { return g.state.Tried(t.feature().Name) })
	var weights []float64
	for _, t := range g.templates {
		weights = append(weights, cmp.Or(t.first.Hunt.Weight, 1))
	}
	for range draws {
		order = append(order, g.templates[program.Weighted(rng.Rand, weights)])
	}
	sp := g.space.withUpgrades()
	for _, t := range order {
		if s := sp.drawUpgrade(rng, t); s != nil && !g.givenUp(s.Target.Nodes) {
			if gate := g.opts.Gate; gate != nil && gate.Fit != nil { // the base's client sends the load
				gate.Fit(s)
			}
			return []Candidate{{Scenario: s, Features: []schedule.Feature{t.feature()}}}
		}
	}
	return nil
}

// withUpgrades returns a copy of the space that has the faults which change builds, as far as the store allows them.
func (sp *Space) withUpgrades() *Space {
	with := *sp
	with.Faults = slices.DeleteFunc(slices.Clone(sp.Faults), func(f nemesis.Fault) bool { return f.Needs(nemesis.Releases) })
	for _, f := range nemesis.All {
		if f.Needs(nemesis.Releases) && (sp.Rollbacks || !f.GoesBack()) {
			with.Faults = append(with.Faults, f)
		}
	}
	return &with
}

// drawUpgrade returns a valid scenario of a template, or nil.
func (sp *Space) drawUpgrade(rng Random, t *template) *scenarios.Scenario {
	d := sp.grow(rng, t)
	if d == nil || !d.steps.Needs(nemesis.Releases) {
		return nil
	}
	sp.sendAllKinds(rng, d)
	d.Timing.Races = false // a data race needs no second build
	s := sp.finish(d)
	s.Target.UpgradeFrom, s.Target.Upgrades = sp.UpgradeFrom, nil
	if s.Checker.Leaks = false; !valid(s) { // builds may differ in what they keep
		return nil
	}
	return s
}

// sendAllKinds adds every kind of request of a few workloads to the load of a seed file, because each kind may have a format of its own in
// logs, snapshots, and messages. Writes stay the most common ones, so that members which are away fall behind.
func (sp *Space) sendAllKinds(rng Random, d *draft) {
	given := d.Load
	isGiven := func(w workloads.Workload) bool { return slices.Contains(given.Workloads, w.Name) }
	chosen := slices.DeleteFunc(slices.Clone(sp.Workloads), func(w workloads.Workload) bool { return !isGiven(w) })
	others := slices.DeleteFunc(slices.Clone(sp.Workloads), func(w workloads.Workload) bool { return isGiven(w) || isClosed(w) })
	d.sendEverything(rng, append(chosen, some(rng, others, oneOf(rng, 0, 1, 1))...)...)
	l := &d.Load
	maps.Copy(l.Mix, given.Mix)
	l.Clients.N, l.Keys.ValSize = max(l.Clients.N, given.Clients.N), given.Keys.ValSize
}

func (g upgrades) Observe(r *Run) {
	if !r.isUpgrade() {
		return
	}
	counts := cmp.Or(g.state.Upgrades, &Upgrades{})
	g.state.Upgrades = counts
	if counts.Runs++; r.Exit() != reports.ExitPass {
		return
	}
	if counts.Meetings == nil {
		counts.Meetings = map[summary.Meeting]int{}
	}
	for _, meeting := range r.Summary.Meetings {
		counts.Meetings[meeting]++
	}
}
