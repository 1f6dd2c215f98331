package runner

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/internal/runner/builds"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
	"github.com/whitewater-kv/whitewater/internal/stores/compose"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/internal/stores/traits"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// ShareBuild has the pinned name of a build stand for it in all scenarios, also in those that test a copy of the checkout without its history.
func (r *Runner) ShareBuild(b *builds.Build) { r.sharedBuilds.Store(b.Pinned, b) }

// findBuild returns the build that a name in target.upgrade-from or target.upgrades stands for. It only looks once for each target.
func (r *Runner) findBuild(own scenarios.Target, name string) (*builds.Build, error) {
	if shared, found := r.sharedBuilds.Load(name); found {
		return shared.(*builds.Build), nil
	}
	return readOnce(&r.otherBuilds, fmt.Sprintln(name, own.Name, own.Binary), func() (*builds.Build, error) {
		return r.searchBuild(context.Background(), own, name) // all runs share the result, so none of them may cancel it
	})
}

func (r *Runner) searchBuild(ctx context.Context, own scenarios.Target, name string) (*builds.Build, error) {
	isEtcd := traits.Of(own.Name).Has(traits.EtcdServer)
	switch {
	case isEtcd && name == cluster.BuiltIn:
		own.Binary, own.Etcd = "", ""
		return &builds.Build{Target: own, Pinned: name}, nil
	case isEtcd && scenarios.IsTargetFile(name):
		return nil, failure.Usagef("a target file can't be a build of %s; expected a release, a checkout, a binary, or %s", own.Name, cluster.BuiltIn)
	case revision.IsCopyOf(builds.DirectoryOf(own), name): // a gate has stored this run of its base
		return &builds.Build{Target: own, Pinned: name}, nil
	}
	inputs, err := builds.InputsOf(ctx, r, own)
	if err != nil {
		return nil, err
	}
	return builds.Find(ctx, own, inputs, name)
}

// otherBuildsOf returns those of target.upgrade-from and target.upgrades, in this order.
func (r *Runner) otherBuildsOf(t scenarios.Target) (all []*builds.Build, err error) {
	for i, name := range t.OtherBuilds() {
		b, err := r.findBuild(t, name)
		if err != nil {
			return nil, aboutBuild(t, i, err)
		}
		all = append(all, b)
	}
	return all, nil
}

// aboutBuild says which of a target's OtherBuilds an error is about.
func aboutBuild(t scenarios.Target, i int, err error) error {
	field := "target.upgrades"
	if i == 0 && t.UpgradeFrom != "" {
		field = "target.upgrade-from"
	}
	return fmt.Errorf("%s %s: %w", field, t.OtherBuilds()[i], err)
}

// buildAdvice says how to get a build that Whitewater can't compile.
const buildAdvice = "build it in a directory of its own, and name that directory"

// pinBuilds gives a scenario's other builds names that mean the same when the run is repeated. requested says that a flag has named them.
// Otherwise, one may be the target's own build, as for a regression test after its change was reverted.
func (r *Runner) pinBuilds(ctx context.Context, c *Checked, requested bool) error {
	t := &c.Scenario.Target
	if !t.HasOtherBuilds() || !traits.Of(t.Name).Has(traits.Processes) {
		return nil
	}
	t.Upgrades = slices.Clone(t.Upgrades)
	for i, name := range t.Upgrades { // as a base, a branch would stand for the commit at which the checkout has left it
		t.Upgrades[i] = cmp.Or(revision.Tip(ctx, name, builds.DirectoryOf(*t)), name)
	}
	all, err := r.otherBuildsOf(*t)
	if err != nil {
		return err
	}
	for i, b := range all {
		if requested && b.IsOwn(ctx, *t) {
			return aboutBuild(*t, i, failure.Usagef("that is the target's own build, so an upgrade would change nothing; name another one"))
		}
		store, _ := r.Store(b.Target.Name) // storeOf reports any error
		if lent := b.LentPrograms(store); len(lent) > 0 {
			return failure.Usagef("Git ignores %s, so the build %s would run the checkout's version; %s", lent[0], b.Title(), buildAdvice)
		}
		if r.namesSameFiles(ctx, *t, b.Target) {
			c.note("the programs and files that the target file names are the same in %s, so the upgrade only counts if they load other files; "+
				"if they are compiled, rebuild them", b.Title())
		}
		c.LeftOut = append(c.LeftOut, b.Warnings...)
		if ignored := b.Source.Ignored; len(ignored) > 0 {
			c.note("Git ignores %s, so %s has the checkout's version", strings.Join(spelling.FirstFew(ignored, 3, "and %d more"), ", "), b.Title())
		}
	}
	if t.UpgradeFrom != "" {
		t.UpgradeFrom, all = all[0].Pinned, all[1:]
	}
	for i, b := range all {
		t.Upgrades[i] = b.Pinned
	}
	return nil
}

// namesSameFiles reports whether two builds that Whitewater doesn't compile have the same target file, and the same program and files that it names.
func (r *Runner) namesSameFiles(ctx context.Context, own, other scenarios.Target) bool {
	store, _ := r.Store(own.Name) // storeOf reports any error
	if store == nil || store.Simulate.Server != "" || store.Compose != nil {
		return false
	}
	ours, err := builds.InputsOf(ctx, r, own)
	theirs, otherErr := builds.InputsOf(ctx, r, other)
	if err != nil || otherErr != nil || !ours.SameSetup(theirs) {
		return false
	}
	return r.sumOf(ProgramOf(ours.Store)) == r.sumOf(ProgramOf(theirs.Store))
}

// ownTitle is the name of the target's own build, unless the scenario chooses a version of it.
const ownTitle = "current"

// storeOf is Store for all builds of a target.
func (r *Runner) storeOf(t scenarios.Target) (*target.Store, error) {
	own, err := r.Store(t.Name)
	if err != nil || own == nil || !t.HasOtherBuilds() || r.Connects {
		return own, err
	}
	others, err := r.otherBuildsOf(t)
	if err != nil {
		return nil, err
	}
	var all []target.Build
	for i, b := range others {
		store, err := r.storeOfBuild(t, b)
		if err == nil {
			err = failure.Usage(own.CheckUpgrade(store))
		}
		if err != nil {
			return nil, aboutBuild(t, i, err)
		}
		all = append(all, target.Build{Name: b.Title(), Store: store, Binary: b.Target.Binary})
	}
	title, at := cmp.Or(t.Binary, own.Simulate.Version, ownTitle), len(all)-len(t.Upgrades)
	if builds.IsDirectory(t.Binary) {
		title = ownTitle
	}
	return target.Across(slices.Insert(all, at, target.Build{Name: path.Base(title), Store: own, Binary: t.Binary, Own: true})), nil
}

// storeOfBuild returns a new copy of another build's store. If the build is a Compose file, the rest is that of the scenario's target file.
func (r *Runner) storeOfBuild(own scenarios.Target, b *builds.Build) (*target.Store, error) {
	name := b.Target.Name
	if name == own.Name {
		return r.Store(name)
	}
	read, _ := r.ReadStore(own.Name) // storeOf has read it
	if read.Compose != nil {
		_, _ = readOnce(&r.stores, name, func() (*target.Store, error) { return r.withComposeFile(read, name) }) // ReadStore returns the result
	}
	store, err := r.unamended(name)
	if err == nil && r.AmendOthers != nil {
		r.AmendOthers(store)
	}
	return store, err
}

// composeServices matches the field that every Compose file has, and no target file.
var composeServices = regexp.MustCompile(`(?m)^services\s*:`)

// withComposeFile returns a store with another main Compose file, or that of a target file if the file is one.
func (r *Runner) withComposeFile(own *target.Store, file string) (*target.Store, error) {
	if text, err := os.ReadFile(file); err != nil || !composeServices.Match(text) {
		return scenarios.LoadTarget(file, r.vetting())
	}
	other, request := *own, own.Compose.Request
	request.Files = append([]string{file}, request.Files[1:]...)
	other.Compose = &compose.Project{Request: request}
	return &other, nil
}

// etcdBuilds returns the targets of a scenario's other builds of etcd, or nil if it tests another store.
func (r *Runner) etcdBuilds(t scenarios.Target) (all []scenarios.Target, err error) {
	if !traits.Of(t.Name).Has(traits.EtcdServer) {
		return nil, nil
	}
	others, err := r.otherBuildsOf(t)
	for _, b := range others {
		all = append(all, b.Target)
	}
	return all, err
}

// etcdServers returns a target whose builds are named as cluster.Spec wants them. It compiles those that are checkouts.
func (r *Runner) etcdServers(ctx context.Context, t scenarios.Target) (scenarios.Target, error) {
	others, err := r.etcdBuilds(t)
	if err != nil {
		return t, err
	}
	var names []string
	for _, other := range others {
		if other.Binary, err = r.EtcdBinary(ctx, other); err != nil {
			return t, err
		}
		names = append(names, cmp.Or(other.Etcd, other.Binary, cluster.BuiltIn))
	}
	if len(names) > 0 {
		t.RenameOtherBuilds(names)
	}
	t.Binary, err = r.EtcdBinary(ctx, t)
	return t, err
}

// EtcdBinary returns a target's binary. If that is a checkout of etcd, it is compiled once for all runs.
func (r *Runner) EtcdBinary(ctx context.Context, t scenarios.Target) (string, error) {
	return readOnce(&r.binaries, fmt.Sprintln(t.Name, t.Binary), func() (string, error) {
		err := builds.BuildCheckout(ctx, &t, r.Simulator.Building)
		return t.Binary, err
	})
}

// checkOtherBuilds refuses those of a target file's store that couldn't be started in the runner's kind of time. store may be nil.
func (r *Runner) checkOtherBuilds(store *target.Store) error {
	if store == nil {
		return nil
	}
	for _, b := range store.Builds {
		switch {
		case b.Own:
		case b.Binary != "" && !r.Simulated:
			return failure.Usagef("the build %s needs --simulate, because only a simulation builds another version of a module; "+
				"in real time, name a Git revision, or a directory with a target file", b.Name)
		case r.StartsTheSame(store.OwnBuild(), b.Store):
			return failure.Usagef("the build %s starts the same program as the target, %s; give each build its own, and name it with {here}",
				b.Name, b.Store.Command[0])
		case LacksItsProgram(b.Store):
			return failure.Usagef("the build %s has no %s, and only Go packages in simulate.server are compiled; %s", b.Name, b.Store.Command[0], buildAdvice)
		}
	}
	return nil
}

// LacksItsProgram reports whether a target file starts a program beside it that doesn't exist, and that Whitewater can't compile.
func LacksItsProgram(store *target.Store) bool {
	program := ProgramOf(store)
	isPrebuilt := store.Simulate.Server == "" && store.Built.Server == "" && strings.HasPrefix(store.Command[0], "{here}/")
	_, missing := os.Stat(program)
	return isPrebuilt && !strings.Contains(program, "{") && missing != nil
}

// StartsTheSame reports whether another build's target file is a copy of the target's, and its members use nothing from its directory.
func (r *Runner) StartsTheSame(own, other *target.Store) bool {
	isCompiled := r.Simulated && other.Simulate.Server != ""
	isCopy := other.Folder != own.Folder && len(own.Source) > 0 && bytes.Equal(other.Source, own.Source)
	usesOwnFiles := strings.Contains(fmt.Sprint(own.Command, own.FirstArgs, own.JoinArgs, own.RestartArgs, own.Env, own.Files), "{here}")
	return isCopy && !isCompiled && !usesOwnFiles && other.Compose == nil && own.Command[0] == other.Command[0]
}
