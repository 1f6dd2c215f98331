package basebuild

import (
	"context"
	"debug/buildinfo"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/builds"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Build builds both sides for a benchmark.
func (p *Pair) Build(ctx context.Context) error {
	if err := p.checkDifferent(ctx); err != nil {
		return err
	}
	return p.buildBoth(ctx)
}

func (p *Pair) buildBoth(ctx context.Context) error {
	if err := p.build(ctx, p.New, p.now.Store); err != nil {
		return err
	}
	return p.InBase(p.build(ctx, p.Base, p.old.Store))
}

func (p *Pair) build(ctx context.Context, s *scenarios.Scenario, store *target.Store) (err error) {
	if p.runner.Simulated {
		return p.runner.Build(ctx, s)
	}
	if s.Target.Binary, err = p.runner.EtcdBinary(ctx, s.Target); err != nil {
		return err
	}
	if err := p.rebuild(ctx, s, store); err != nil {
		return err
	}
	return p.runner.Build(ctx, s)
}

// rebuild has a side's runs use a new build of its server, if a Go binary of it already exists. That one may lack the change.
func (p *Pair) rebuild(ctx context.Context, s *scenarios.Scenario, store *target.Store) error {
	if store == nil || store.Simulate.Server == "" || store.Simulate.Version != "" || !strings.HasPrefix(store.Command[0], "{here}/") {
		return nil
	}
	if _, err := buildinfo.ReadFile(runner.ProgramOf(store)); err != nil { // it is a script, or Build makes it
		return nil
	}
	shared, err := p.runner.ReadStore(s.Target.Name)
	if err == nil {
		err = fit.BuildServer(ctx, shared)
	}
	return runner.WithCode(ctx, err)
}

// checkDifferent refuses two sides that can't differ because they start one program, and warns of two that happen to be
// the same build.
func (p *Pair) checkDifferent(ctx context.Context) error {
	if err := p.CheckBuildOutput(); err != nil {
		return err
	}
	old, now := p.old.Store, p.now.Store
	sameSetup := p.now.SameSetup(p.old)
	if now != nil && !p.runner.Simulated && old.Command[0] == now.Command[0] && !strings.Contains(now.Command[0], "{here}") {
		if sameSetup && !strings.Contains(fmt.Sprint(now.Command, now.Env), "{here}") { // an interpreter would get its script there
			return failure.Usagef("--base %s: both sides would start the same program, %s; build each side in its own directory, start the command field with "+
				"{here}/, and give the base's directory to --base", p.Title, now.Command[0])
		}
		p.warn("both sides start the same program, %s, so only the target file and the files below {here} are compared", now.Command[0])
	}
	a, b := p.Base.Target, p.New.Target
	sameCode := len(p.now.Code) > 0 && maps.Equal(p.old.Code, p.now.Code) && p.base.Release == "" &&
		!slices.ContainsFunc(p.changed, func(name string) bool { return !forReaders(name) && path.Ext(name) != ".go" })
	sameBinary := now == nil && (a.Etcd != "" && a.Etcd == b.Etcd || builds.SumOf(a.Binary) != "" && builds.SumOf(a.Binary) == builds.SumOf(b.Binary))
	switch {
	case p.sameCommit(ctx):
		p.warn("both sides are the same commit")
	case sameSetup && sameCode, sameBinary:
		p.warn("both sides are the same build, so any difference is noise")
	}
	return nil
}
