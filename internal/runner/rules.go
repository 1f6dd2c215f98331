package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/simulation"
	"github.com/whitewater-kv/whitewater/internal/stores/releases"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/faultnames"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Admit returns an error unless a scenario is valid, and its settings suit its store. It returns that store if a target file
// describes it.
func (r *Runner) Admit(s *scenarios.Scenario) (*target.Store, error) { return r.admit(s, r.Names()) }

func (r *Runner) admit(s *scenarios.Scenario, names scenarios.Names) (*target.Store, error) {
	if err := errors.Join(s.Validate(names), checkNames(s), checkClaims(s), checkServerFlags(&s.Target)); err != nil {
		return nil, failure.Usage(err)
	}
	store, err := r.storeOf(s.Target)
	if err != nil {
		return nil, err
	}
	if store != nil {
		return store, failure.Usage(r.checkStore(s, store))
	}
	if _, err := r.etcdBuilds(s.Target); err != nil {
		return nil, err
	}
	return nil, failure.Usage(r.checkBuiltIn(s))
}

// checkNames asks the nemesis whether it knows the faults at fixed times, with their targets and shapes, and checks the releases.
func checkNames(s *scenarios.Scenario) (wrong error) {
	complain := func(path string, err error) {
		if err != nil {
			wrong = errors.Join(wrong, fmt.Errorf("scenario %s: %s: %w", s.Name, path, err))
		}
	}
	for _, step := range s.Faults.At {
		if faultnames.IsProbe(step.Do) { // a flag can't make it a storm step, and the plan checks it
			continue
		}
		_, err := nemesis.ParseFaultFlag(step.String())
		complain("faults.at", err)
	}
	if s.Target.Etcd != "" {
		complain("target.etcd", checkRelease(s.Target.Etcd))
	}
	return wrong
}

func checkRelease(text string) error {
	_, err := releases.Parse(text)
	return err
}

// checkClaims says of each wrong claim where it is.
func checkClaims(s *scenarios.Scenario) (wrong error) {
	for _, c := range s.Claims {
		_, err := claims.Parse(c.Expr)
		if bad, ok := errors.AsType[*claims.Error](err); ok && c.File != "" {
			err = fmt.Errorf("scenario %s:%d: claim\n%s", c.File, c.Line, bad.Block())
		}
		wrong = errors.Join(wrong, err)
	}
	return wrong
}

func (r *Runner) checkBuiltIn(s *scenarios.Scenario) error {
	_, err := r.Driver(s, nil)
	switch t := &s.Target; {
	case err != nil:
		return err
	case s.Load.Level != "":
		return fmt.Errorf("load.level: %s has no levels: only target files define them", t.Name)
	case r.Etcd == nil: // only the driver of a Go test knows which clients can reach it
	case HasClientProgram(s) && !traits.Of(t.Name).Has(traits.EtcdServer):
		return fmt.Errorf("client %s: store %s can only be reached by Whitewater's own client; other clients need target etcd",
			t.Client, t.Name)
	}
	return nil
}

func (r *Runner) checkStore(s *scenarios.Scenario, store *target.Store) error {
	if err := r.checkStoreClient(s.Target.Client); err != nil {
		return fmt.Errorf("target.client: %w", err)
	}
	if err := r.checkCompose(s, store); err != nil {
		return err
	}
	switch level, err := store.Level(s.Load.Level); {
	case err != nil:
		return fmt.Errorf("load.level: %w", err)
	case store.API != "" && r.Etcd == nil:
		return errors.New("a target file with api: etcd isn't possible in a Go test, only with `whitewater run --target`")
	case store.Described != nil && s.Target.Client != "" && !store.Described.Replaceable():
		return fmt.Errorf("target.client: %s needs the built-in client for api: %s", store.Name, store.Described.Protocol)
	case store.API != "" && s.Target.Client != "":
		return fmt.Errorf("target.client: %s has api: %s, so the built-in client sends the operations", store.Name, store.API)
	case s.Load.Consistency == "s" && level.Reads == target.Linearizable && store.API == "":
		return noStaleReads(store, level)
	case store.Nodes > 0 && store.Nodes != s.Target.Nodes:
		return fmt.Errorf("target.nodes: %s needs %d, got %d", store.Name, store.Nodes, s.Target.Nodes)
	}
	return fit.FollowLevel(new(*s), store)
}

// checkStoreClient returns an error if the client of a target file's store is the name of a built-in one, and not a command.
func (r *Runner) checkStoreClient(command string) error {
	words := strings.Fields(command)
	if len(words) == 0 || r.Etcd == nil {
		return nil
	}
	_, builtIn := r.Etcd.FindClient(command)
	_, err := exec.LookPath(words[0])
	if builtIn && (err != nil || words[0] == "etcdctl") || len(words) == 1 && words[0] == OwnClient {
		return fmt.Errorf("%s is a built-in client, which only works with target etcd: "+
			"a target file needs a command that follows docs/CLIENTS.md, such as python3 {here}/client.py", words[0])
	}
	return nil
}

// checkPlan asks the catalogs what only they know: the operations of a mix, the shapes of a fault, and whether there is room
// for the faults that are to be drawn. A run that breaks nothing must not pass for one that held.
func checkPlan(s *scenarios.Scenario) error {
	plan, err := harness.Resolve(s, "")
	isFault := func(step nemesis.Step) bool { return !step.Beside && !step.Storm }
	canBeDrawn := func(name string) bool {
		f, err := nemesis.Find(name)
		return err == nil && f.Least <= s.Target.Nodes
	}
	draws := slices.ContainsFunc(s.Faults.Random, canBeDrawn) || len(s.Faults.Script) > 0
	if err == nil && draws && !slices.ContainsFunc(plan.Schedule, isFault) {
		err = fmt.Errorf("faults.random: a load of %s is too short for a fault; use a longer duration, or an interval shorter than %s",
			units.FormatDuration(s.Load.Duration), units.FormatDuration(s.Faults.Interval))
	}
	if err != nil {
		return fmt.Errorf("scenario %s: %w", s.Name, err)
	}
	if harness.Unrecordable(s, plan.Schedule) {
		return harness.ErrOtherFiles
	}
	return nil
}

// checkMode returns why a scenario can't run in the runner's kind of time, or with its load generators.
func (r *Runner) checkMode(s *scenarios.Scenario, store *target.Store) error {
	if err := r.checkOtherBuilds(store); err != nil {
		return err
	}
	switch {
	case r.Simulated:
		return WithCode(context.Background(), cmp.Or(simulation.CheckBuiltIn(s), checkSimulation(s, store)))
	case store != nil && s.Target.Binary != "":
		return failure.Usagef("target.binary: with a target file, it chooses the version that --simulate builds; "+
			"in real time, %s says how members are started", s.Target.Name)
	case r.Generators == 1:
		return nil
	case !traits.Of(s.Target.Name).Has(traits.FullClient):
		return failure.Usagef("--generators is only possible with etcd, not with %s", s.Target.Name)
	case HasClientProgram(s):
		return failure.Usagef("--generators is only possible with Whitewater's own client, not with --client %s", s.Target.Client)
	}
	if err := harness.Divisible(s, r.Generators); err != nil {
		return failure.Usagef("--generators: %w", err)
	}
	return nil
}

// checkSimulation returns why a scenario can't be simulated, whatever its faults are.
func checkSimulation(s *scenarios.Scenario, store *target.Store) error {
	calm := *s
	calm.Faults = scenarios.Faults{}
	return simulation.Check(&calm, store)
}

func (r *Runner) checkClaimsApply(s *scenarios.Scenario) error {
	all, _ := harness.ParseClaims(s.Claims) // they are valid
	if i := slices.IndexFunc(all, func(c claims.Claim) bool { return c.Metric.Counted }); i >= 0 && !r.Simulated {
		return failure.Usagef("the claim %q needs --simulate, because only simulations count work", all[i].Expr)
	}
	for _, c := range all {
		if s.Load.GiveUp > 0 && (c.Metric.Name == "error_rate" || c.Metric.Name == "availability") {
			return failure.Usagef("the claim %q would count the requests that load.give-up cancels; set that to 0, or use fail_rate", c.Expr)
		}
	}
	if err := checkClaimedWorkloads(s); err != nil {
		return err
	}
	if !r.knowsMembers(s) {
		return nil
	}
	return CheckClaimedMembers(s, s.Target.Nodes)
}
