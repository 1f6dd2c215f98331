package basebuild

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/whitewater-kv/whitewater/internal/runner"
	"github.com/whitewater-kv/whitewater/internal/runner/builds"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
)

// CheckBuildOutput refuses a revision of a store that needs a build which Whitewater can't do.
func (p *Pair) CheckBuildOutput() error {
	return cmp.Or(p.checkIgnoredBuild(), p.checkMissingProgram())
}

// checkMissingProgram refuses a revision whose target file starts a program that only the checkout has.
func (p *Pair) checkMissingProgram() error {
	old := p.old.Store
	if p.base.Commit == "" || old == nil || !runner.LacksItsProgram(old) {
		return nil
	}
	return failure.Usagef("--base %s: Git doesn't have %s, and Whitewater can only build Go packages; %s", p.Title, old.Command[0], p.buildAdvice())
}

// buildAdvice says how to get a base that has been built.
func (p *Pair) buildAdvice() string {
	advice := "build the base in its own directory, and give that directory to --base"
	if p.base.Commit != "" {
		advice += fmt.Sprintf("\n   to get its files: git worktree add --detach ../base %.10s", p.base.Commit)
	}
	return advice
}

// checkIgnoredBuild refuses a base that would run the checkout's build output. The base gets the files that Git ignores from the checkout,
// which is right for certificates and dependencies, but not for a program that may have been built from the changed files.
func (p *Pair) checkIgnoredBuild() error {
	programs := (&builds.Build{Source: p.base, Checkout: p.checkout}).LentPrograms(p.now.Store)
	if len(programs) == 0 {
		return nil
	}
	compared := map[string]bool{revision.Below(p.checkout.Root, p.New.Target.Name): true}
	for _, file := range p.now.Named {
		compared[revision.Below(p.checkout.Root, file)] = true
	}
	sources := slices.DeleteFunc(slices.Clone(p.changed), func(name string) bool { return compared[name] || forReaders(name) })
	if len(sources) == 0 {
		return nil
	}
	return failure.Usagef("--base %s: Git ignores %s, so both sides would run the checkout's version, and the change to %s wouldn't be compared; %s",
		p.Title, some(programs), some(sources), p.buildAdvice())
}
