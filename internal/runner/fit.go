package runner

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/fit/storeclient"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/stores/described"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/workloads"
)

// fit adapts the rest of a scenario to what a request has changed. written is the scenario before that.
func (r *Runner) fit(ctx context.Context, req *Request, c *Checked, written *scenarios.Scenario) error {
	s := c.Scenario
	hasNewBuilds := !slices.Equal(written.Target.OtherBuilds(), s.Target.OtherBuilds())
	if !req.Anywhere {
		if err := r.pinBuilds(ctx, c, hasNewBuilds); err != nil {
			return err
		}
	}
	store, err := r.storeOf(s.Target)
	if err != nil {
		return err
	}
	if err := c.applyConfigFile(req); err != nil {
		return failure.Usage(err)
	}
	if err := c.fitWorkloads(req, &written.Load); err != nil {
		return err
	}
	chooseLevel(req, &s.Load, store)
	if err := checkLinearizable(req, &s.Load, store); err != nil {
		return failure.Usage(err)
	}
	if err := checkCommands(s, store); err != nil {
		return err
	}
	c.noteSecrets(store)
	c.noteLiterals(store)
	c.noteConns(req, store)
	c.LeftOut = append(c.LeftOut, written.Remarks...)
	if !req.Has("target.tls") {
		r.Secure(s)
	}
	r.separate(req, c, store)
	r.fitStorm(req, c, store)
	r.allowOvertime(req, s, written)
	r.adaptRate(req, s, written)
	timed := req.Has("load.duration") || HasFaults(s) || len(s.Load.Stages) > 0 || r.Simulated
	if req.Has("load.total") && s.Load.Total > 0 && !timed {
		s.Load.Duration = 0
	}
	c.dropLate(written.Faults.At)
	if !slices.Equal(written.Load.Workloads, s.Load.Workloads) {
		if notes := dropForeignMixes(&s.Load, req.Has); req.ownFile() {
			c.LeftOut = append(c.LeftOut, notes...)
		}
	}
	if req.Anywhere {
		return nil
	}
	if store != nil && BuiltIn(req.Name) && !req.Has("load.mix") && maps.Equal(written.Load.Mix, s.Load.Mix) {
		r.fitMix(ctx, c, store)
	}
	r.addLists(ctx, req, c, store)
	pinned := s.Target.OtherBuilds()
	if err := r.followData(req, c, written.Target); err != nil {
		return err
	}
	if hasNewBuilds || !slices.Equal(pinned, s.Target.OtherBuilds()) {
		left := s.FitUpgrades()
		if len(left) > 0 && !HasFaults(s) {
			return failure.Usagef("none of the scenario's faults is possible: %s has no release to switch to", s.Target.Name)
		}
		c.noteSteps("there is no release to switch to", left)
	}
	if lacksUpgrade(s) && !req.Search {
		s.AddUpgrades(!req.Has("load.duration"))
	}
	return nil
}

// lacksUpgrade reports whether a scenario names other builds without a fault that uses them, and can get one. A finding and a program stay
// as they are, and rounds would repeat the step.
func lacksUpgrade(s *scenarios.Scenario) bool {
	isFixed := s.IsFinding() || len(s.Load.Program) > 0 || s.Faults.Repeat.Times > 1
	return s.Target.HasOtherBuilds() && traits.Of(s.Target.Name).Has(traits.Processes) && !usesLever(s, nemesis.Releases) && !isFixed
}

// noteConns says so if the user wants clients to share connections, and the protocol doesn't allow that. store may be nil.
func (c *Checked) noteConns(req *Request, store *target.Store) {
	s := c.Scenario
	if store == nil || store.Described == nil || store.Described.Is(described.GRPC) || s.Target.Client != "" {
		return
	}
	chosen := req.Has("load.conns") || req.ownFile()
	if chosen && s.Load.Conns > 0 && s.Load.Conns < s.Load.TotalClients(s.Target.Nodes) {
		c.note("load.conns doesn't limit the connections: with api: %s, each open request needs one; limit them with --clients", store.Described.Protocol)
	}
}

// dropLate leaves out those of some planned faults that no longer fit into a shortened load, if any fault is left.
func (c *Checked) dropLate(planned []scenarios.Step) {
	s := c.Scenario
	var kept, late []scenarios.Step
	for _, step := range s.Faults.At {
		if step.T+step.For > s.Load.Duration && slices.Contains(planned, step) {
			late = append(late, step)
		} else {
			kept = append(kept, step)
		}
	}
	if len(kept) > 0 {
		s.Faults.At = kept
		c.noteSteps("the load ends after "+units.FormatDuration(s.Load.Duration), late)
	}
}

func (c *Checked) noteSteps(reason string, left []scenarios.Step) {
	var steps []string
	for _, step := range left {
		steps = append(steps, step.String())
	}
	if len(steps) > 0 {
		c.note("skipped, because %s: %s", reason, strings.Join(steps, ", "))
	}
}

// Shorten cuts the load to a length, or as close to that as still leaves room for a fault and for its stages.
func (c *Checked) Shorten(length time.Duration) {
	for ; length < c.Scenario.Load.Duration; length += time.Second {
		shorter := *c
		shorter.Scenario = new(*c.Scenario)
		shorter.Scenario.Load.Duration = length
		shorter.dropLate(c.Scenario.Faults.At)
		if shorter.Scenario.Validate(scenarios.Names{}) == nil && checkPlan(shorter.Scenario) == nil {
			*c = shorter
		}
	}
}

// dropForeignMixes leaves out the mixes of a load whose workloads were replaced, if the new ones lack some of their operations, and returns
// a note for each. A mix that was asked for together with the workloads stays, and is refused later.
func dropForeignMixes(l *scenarios.Load, asked func(path string) bool) (notes []string) {
	foreign := func(mix map[string]int) bool {
		for operation := range mix {
			if !slices.ContainsFunc(workloads.All, func(w workloads.Workload) bool {
				_, has := w.Params.Mix[operation]
				return has && slices.Contains(l.Workloads, w.Name)
			}) {
				return true
			}
		}
		return false
	}
	note := func(path string) {
		notes = append(notes, fmt.Sprintf("%s was skipped, because it doesn't fit the workloads (%s)", path, strings.Join(l.Workloads, ", ")))
	}
	if !asked("load.mix") && foreign(l.Mix) {
		l.Mix = nil
		note("load.mix")
	}
	if !asked("load.mixes") && slices.ContainsFunc(l.Mixes, func(c scenarios.MixChange) bool { return foreign(c.Mix) }) {
		l.Mixes = nil
		note("load.mixes")
	}
	return notes
}

// fitMix leaves the operations that a client program needn't have out of a built-in scenario's mix, as the harness does with
// that of a workload.
func (r *Runner) fitMix(ctx context.Context, c *Checked, store *target.Store) {
	s := c.Scenario
	if len(s.Load.Mix) == 0 || store.API != "" || storeclient.Greet(ctx, s, store, r.Simulated) != nil {
		return // Prepare says why the program doesn't start
	}
	if mix, left := fit.Mix(&s.Load, store.Supports); mix != nil {
		s.Load.Mix = mix
		c.Unsupported = append(c.Unsupported, fit.LeftOut(left, store.Described != nil && s.Target.Client == "")...)
	}
}

// followData adapts a scenario to the data that it starts from: its number of members, and its releases.
func (r *Runner) followData(req *Request, c *Checked, written scenarios.Target) error {
	t := &c.Scenario.Target
	if len(t.From) == 0 || !traits.Of(t.Name).Has(traits.EtcdServer) || r.Etcd == nil {
		return nil
	}
	upgrades := len(t.Upgrades) > 0 && t.Etcd != ""
	folders, version, err := r.Etcd.Examine(t.From, upgrades)
	for i := 0; i < len(t.From) && err == nil; i++ {
		t.From[i], err = filepath.Abs(t.From[i]) // so that the stored scenario works anywhere
	}
	if folders > 0 && t.Nodes == written.Nodes {
		t.Nodes = folders
	}
	if err != nil || !upgrades {
		return failure.Environment(err)
	}
	if req.Has("target.from") && folders > 0 && t.SnapshotCount == written.SnapshotCount && t.SnapshotCount > 0 {
		t.SnapshotCount = 0
		c.note("ignored, because an early snapshot can hide what makes your upgrade fail: target.snapshot-count")
	}
	readsData := func(release string) bool { return scenarios.Minor(release) >= scenarios.Minor(version) }
	if i := slices.IndexFunc(t.Upgrades, readsData); i >= 0 && t.Etcd == written.Etcd && !readsData(t.Etcd) {
		t.Etcd = t.Upgrades[i]
		c.note("the data is from etcd %s, so members start with %s; --etcd chooses the release that you run", version, t.Etcd)
	}
	t.Upgrades = slices.DeleteFunc(slices.Clone(t.Upgrades), func(release string) bool { return !newer(release, t.Etcd) })
	if len(t.Upgrades) == 0 {
		return failure.Usagef("scenario %s has no release after %s to upgrade to; name one with --upgrades", c.Scenario.Name, t.Etcd)
	}
	return nil
}

// newer reports whether a release is newer than another. One that is invalid counts as newer, so that its error is reported later.
func newer(release, than string) bool {
	a, errA := releases.Parse(release)
	b, errB := releases.Parse(than)
	return errA != nil || errB != nil || releases.Compare(a, b) > 0
}
