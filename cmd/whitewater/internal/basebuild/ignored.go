package basebuild

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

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
	if p.base.Commit == "" || old == nil || old.Simulate.Server != "" || !strings.HasPrefix(old.Command[0], "{here}") {
		return nil
	}
	if _, err := os.Stat(runner.ProgramOf(old)); err == nil {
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
	if p.now.Store == nil || p.now.Store.Simulate.Server != "" || len(p.base.Ignored) == 0 {
		return nil
	}
	compared := map[string]bool{revision.Below(p.checkout.Root, p.New.Target.Name): true}
	var programs []string
	for _, file := range p.now.Named {
		name := revision.Below(p.checkout.Root, file)
		compared[name] = true
		if slices.Contains(p.base.Ignored, name) && builds.IsProgram(p.checkout.Root, name) {
			programs = append(programs, name)
		}
	}
	sources := slices.DeleteFunc(slices.Clone(p.changed), func(name string) bool { return compared[name] || forReaders(name) })
	if len(programs) == 0 || len(sources) == 0 {
		return nil
	}
	return failure.Usagef("--base %s: Git ignores %s, so both sides would run the checkout's version, and the change to %s wouldn't be compared; %s",
		p.Title, some(programs), some(sources), p.buildAdvice())
}
