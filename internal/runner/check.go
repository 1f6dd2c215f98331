package runner

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Request is a scenario with what its caller asks for. Its fields are applied in their order, except that a new store
// comes first: it replaces the settings of the old one.
type Request struct {
	Name     string // of a built-in scenario, or a file; "" = the default settings alone
	Default  bool   // the caller has named none, so the faults and workloads are those that suit the store
	NoClaims bool   // leave out the scenario's own claims
	Presets  []func(*scenarios.Scenario) error
	Changes  []Change
	Adapt    func(*scenarios.Scenario) // nil = not needed

	// Anywhere only asks whether the scenario can run at all: in real or in simulated time, and on a machine that has its data.
	Anywhere bool
	// Search says that the scenario is the base of a hunt, which resolves the faults and workloads of its whole space.
	Search bool

	chosenFaults []string // the random faults that Adapt has asked for
}

// Change gives a field the value that its flag would.
type Change struct {
	Path, Value string
	Origin      Origin
	Name        string // what the user wrote: "--ttl", "WHITEWATER_TTL", or "load.ttl"
}

// Origin is where a change comes from. One that has no effect is refused if it was asked of this very run. Otherwise it
// may be meant for other runs, and the result only has a note.
type Origin int

// The origins of changes.
const (
	FromCall     Origin = iota // a flag, or a field of a Go test's configuration
	FromVariable               // of the environment
	FromAxis                   // of a matrix; Request.Adapt sets its value, which may be any YAML
)

// Has reports whether a change sets the field with a path.
func (req *Request) Has(path string) bool { return req.last(path) != nil }

func (req *Request) last(path string) *Change {
	for _, c := range slices.Backward(req.Changes) {
		if c.Path == path {
			return &c
		}
	}
	return nil
}

// Checked is a scenario that can run, unless its client program lacks something.
type Checked struct {
	Scenario    *scenarios.Scenario
	LeftOut     []string // what didn't fit the store or the changes
	Ineffective []string // what has no effect
	// Untested and Unsupported are what is skipped: because of the machine, the place, or the kind of time, and because of the store or
	// the cluster.
	Untested, Unsupported capability.Gaps

	separated bool // target.net was turned on for a fault
}

// Omissions are the sentences that say before a run what it leaves out, apart from what is due to this machine.
func (c *Checked) Omissions() []string {
	return slices.Concat(fit.Omissions(c.Unsupported), fit.Omissions(c.Untested.From(capability.Time, capability.Place)), c.LeftOut)
}

// Notes are the sentences for the results of its runs.
func (c *Checked) Notes() []string { return slices.Concat(c.LeftOut, c.Ineffective) }

// Gaps returns what the store or this machine doesn't allow, for the coverage record of its runs.
func (c *Checked) Gaps() []history.Coverage {
	return slices.Concat(c.Unsupported, c.Untested).Entries()
}

func (c *Checked) note(format string, args ...any) {
	c.LeftOut = append(c.LeftOut, fmt.Sprintf(format, args...))
}

// Check returns the scenario that a request asks for, or why it can't run. To find out what a store provides, it may start a client
// program, or run a traced server briefly. With simulation.ErrImpossible or a refusal, it still returns the scenario.
func (r *Runner) Check(ctx context.Context, req Request) (*Checked, error) {
	s, err := scenarios.Default(), error(nil)
	if req.Name != "" {
		if s, err = r.Load(req.Name); err != nil {
			return nil, err
		}
	}
	c, written := &Checked{Scenario: s}, *s
	if err := r.change(&req, c); err != nil {
		return nil, err
	}
	if err := resolveAccepted(s); err != nil {
		return nil, failure.Usage(fmt.Errorf("accepted: %w", err))
	}
	if err := r.fit(ctx, &req, c, &written); err != nil {
		return nil, err
	}
	names := r.Names()
	names.Linked = nil // resolve decides about the faults that target.direct rules out
	store, err := r.admit(s, names)
	if err != nil {
		return nil, err
	}
	if err := c.findIneffective(&req, &written); err != nil {
		return nil, failure.Usage(err)
	}
	if !req.Anywhere {
		if err := cmp.Or(r.checkMode(s, store), r.checkClaimsApply(s)); err != nil {
			return c, err
		}
	}
	if req.Search && checkPlan(s) == nil { // otherwise, a gap may be the better reason
		return c, nil
	}
	if err := r.resolve(ctx, &req, c, store); err != nil {
		return c, err
	}
	return c, failure.Usage(checkPlan(s))
}

// change applies a request to its scenario.
func (r *Runner) change(req *Request, c *Checked) error {
	if name := req.last("target.name"); name != nil {
		store, err := r.Store(name.Value)
		if err != nil {
			return err
		}
		if store != nil {
			fit.ChangeStore(c.Scenario, name.Value, store)
		}
	}
	return r.Apply(req, c.Scenario)
}

// Apply sets the fields that a request asks for, and no others. That is all that the scenario of a stored run may get.
func (r *Runner) Apply(req *Request, s *scenarios.Scenario) error {
	if req.NoClaims {
		s.Claims = nil
	}
	if req.Has("target.etcd") || req.Has("target.binary") { // either takes the place of the scenario's server
		s.Target.Etcd, s.Target.Binary = "", ""
	}
	if req.Has("target.from") {
		s.Target.From = nil
	}
	var wrong error
	for _, preset := range req.Presets {
		wrong = cmp.Or(wrong, preset(s))
	}
	for _, random := range []bool{true, false} { // "--nemesis none" leaves out the file's faults, never those of --fault
		for _, c := range req.Changes {
			if c.Origin != FromAxis && (c.Path == "faults.random") == random {
				wrong = cmp.Or(wrong, FlagOf(c.Path).Apply(s, c.Value, r.Names()))
			}
		}
	}
	if req.Has("load.keys.live") && s.Load.Locks == 0 && keysAreLocks(s) {
		s.Load.Locks, s.Load.Keys.Live = s.Load.Keys.Live, 0
	}
	req.adapt(s)
	return failure.Usage(wrong)
}

// adapt calls Adapt. If that changes the load or the faults, it has chosen them, and so they no longer follow the store.
func (req *Request) adapt(s *scenarios.Scenario) {
	if req.Adapt == nil {
		return
	}
	var settings map[string]string
	if req.Default {
		settings = loadAndFaults(s)
	}
	random := slices.Clone(s.Faults.Random)
	req.Adapt(s)
	req.Default = req.Default && maps.Equal(settings, loadAndFaults(s))
	req.chosenFaults = slices.Clone(s.Faults.Random)
	if !slices.ContainsFunc(random, func(fault string) bool { return !slices.Contains(s.Faults.Random, fault) }) { // it has at most added some
		req.chosenFaults = slices.DeleteFunc(req.chosenFaults, func(fault string) bool { return slices.Contains(random, fault) })
	}
}

// loadAndFaults returns the settings of those, apart from the overtime.
func loadAndFaults(s *scenarios.Scenario) map[string]string {
	settings := s.Settings()
	maps.DeleteFunc(settings, func(path, _ string) bool {
		section, _, _ := strings.Cut(path, ".")
		return section != "load" && section != "faults" || path == "faults.overtime"
	})
	return settings
}

// keysAreLocks reports whether a scenario's locks are the only keys whose number --live-keys could mean.
func keysAreLocks(s *scenarios.Scenario) bool {
	return workloadSetting(s, "load.locks") == "" && workloadSetting(s, "load.keys.live") != ""
}

// findIneffective looks for changes that have no effect, and for such fields in the scenario as it was written. A file
// isn't refused for those, because flags may need its fields, and stored runs have all of them.
func (c *Checked) findIneffective(req *Request, written *scenarios.Scenario) error {
	s := c.Scenario
	reasons, values, usual := Ineffective(s), s.Settings(), scenarios.Default().Settings()
	if req.Search && traits.Of(s.Target.Name).Has(traits.Processes) { // a hunt draws its own upgrades
		delete(reasons, "target.upgrade-from")
	}
	ownFile := req.ownFile() && withoutWorkloads(&s.Load) == "" && !s.IsFinding() // a hunt has drawn the fields of a finding
	for _, f := range Flags {
		switch why, change := reasons[f.Path], req.last(f.Path); {
		case why == "":
		case change != nil && change.Origin == FromCall:
			return fmt.Errorf("%s would have no effect: %s", change.Name, why)
		case change != nil:
			c.Ineffective = append(c.Ineffective, fmt.Sprintf("%s had no effect: %s", change.Name, why))
		case ownFile && values[f.Path] != usual[f.Path] && Ineffective(written)[f.Path] != "":
			c.Ineffective = append(c.Ineffective, fmt.Sprintf("%s had no effect: %s", f.Path, why))
		}
	}
	return nil
}

func (req *Request) ownFile() bool { return req.Name != "" && !BuiltIn(req.Name) }
