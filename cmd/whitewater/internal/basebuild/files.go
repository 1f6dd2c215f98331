package basebuild

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/runner/builds"
	"github.com/whitewater-kv/whitewater/internal/runner/failure"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// This file compares two builds that run as they are, traced or in real time. A target file only names the programs that it starts, and
// those may load any other file. So the builds only count as identical if no such file can differ.

// FromFiles provides two builds that run without coverage counters, and finds out how their files differ. The caller must close the result.
func (p *Pair) FromFiles(ctx context.Context) (*Proposal, error) {
	if err := p.CheckBuildOutput(); err != nil {
		return nil, err
	}
	binary, baseBinary := p.New.Target.Binary, p.Base.Target.Binary
	if err := p.buildBoth(ctx); err != nil {
		return nil, err
	}
	starts, err := p.startedBy(ctx, p.New)
	if err != nil {
		return nil, err
	}
	baseStarts, err := p.startedBy(ctx, p.Base)
	if err != nil {
		return nil, p.InBase(err)
	}
	p.New.Target.Binary, p.Base.Target.Binary = binary, baseBinary // regression tests must name a checkout of etcd, and not its binary
	old, now := &change.Build{Files: map[string]change.File{}}, &change.Build{Files: map[string]change.File{}}
	complete := true
	if p.base.Commit != "" {
		err = p.addChanged(old, now)
	} else if p.mayLoadFiles() {
		complete = p.addDirectories(old, now)
	}
	if err != nil {
		return nil, err
	}
	differing, noPlace := differingFiles(old, now), p.whyNoPlace(old, now)
	if noPlace != "" { // otherwise, the changed files say it all, and each hunk must be one of theirs
		const name = "what the target file starts"
		old.Files[name], now.Files[name] = change.File{Text: baseStarts}, change.File{Text: starts}
	}
	c := p.proposal(old, now)
	c.NotAimed, c.NoPlace = p.whyNotAimed(), noPlace
	c.Unbuilt = slices.DeleteFunc(slices.Clone(p.changed), func(name string) bool { return !p.readByBoth(name) })
	startsSame := bytes.Equal(starts, baseStarts)
	c.Identical = p.sameCommit(ctx) || startsSame && (!p.mayLoadFiles() || complete && len(differing) == len(c.Unbuilt))
	if startsSame {
		c.Warnings = []string{"the programs and files that the target file names are the same on both sides, " +
			"so the change only counts if they load " + cmp.Or(some(differing), "other files") + "; if they are compiled, rebuild them"}
	}
	if noPlace == "" {
		err = c.allowUndoing(ctx)
	}
	return c, err
}

// startedBy describes the command, the programs, the files, and the images that a side is known to use, wherever they are.
func (p *Pair) startedBy(ctx context.Context, s *scenarios.Scenario) ([]byte, error) {
	store, err := p.runner.Store(s.Target.Name)
	if err == nil && store != nil {
		err = failure.Environment(fit.Provide(ctx, store))
	}
	if err != nil {
		return nil, err
	}
	parts, files, err := p.runner.Inputs(s, store)
	for _, file := range files {
		parts = append(parts, builds.SumOf(file))
	}
	return fmt.Appendf(nil, "%q %q", s.Target.Etcd, parts), failure.Environment(err)
}

// mayLoadFiles reports whether the programs of a side may find other files of that side. A container only has its image and its mounts.
func (p *Pair) mayLoadFiles() bool {
	store := p.now.Store
	return store != nil && store.Compose == nil && len(store.Named()) > 0
}

// addChanged adds the files that differ from a revision.
func (p *Pair) addChanged(old, now *change.Build) (err error) {
	for _, name := range p.changed {
		if !forReaders(name) && !strings.Contains(name, pythonCache+"/") {
			err = errors.Join(err, addFile(now, name, filepath.Join(p.checkout.Root, name)), addFile(old, name, filepath.Join(p.base.Root, name)))
		}
		if builds.IsDirectory(filepath.Join(p.checkout.Root, name)) { // a submodule
			now.Files[name] = change.File{Text: []byte("another commit")}
		}
	}
	return err
}

// pythonCache is the directory that Python writes beside the modules that a run imports.
const pythonCache = "__pycache__"

// onlyForReaders reports whether the change from a revision only consists of documents and tests.
func (p *Pair) onlyForReaders() bool {
	return len(p.changed) > 0 && !slices.ContainsFunc(p.changed, func(name string) bool { return !forReaders(name) })
}

// addDirectories adds the sums of all files of both sides. It returns whether those are all that their programs are likely to load.
func (p *Pair) addDirectories(old, now *change.Build) (complete bool) {
	root, baseRoot := p.now.Store.Folder, p.old.Store.Folder
	if inside := revision.Below(p.checkout.Root, root); inside != "" { // the target file may be in a subdirectory of both checkouts
		if above, alike := strings.CutSuffix(baseRoot, string(filepath.Separator)+filepath.FromSlash(inside)); alike {
			root, baseRoot = p.checkout.Root, above
		}
	}
	err := errors.Join(addSums(now, root, baseRoot, p.runner.Root), addSums(old, baseRoot, root, p.runner.Root))
	if err != nil {
		clear(old.Files)
		clear(now.Files)
	}
	return err == nil && !slices.ContainsFunc(p.now.Store.Named(), func(path string) bool { return revision.Below(root, path) == "" })
}

// These limit how much of a directory is read.
const mostFiles, mostBytes = 20_000, 1 << 30

// addSums adds those of the files below a root, apart from some directories.
func addSums(b *change.Build, root string, except ...string) error {
	var size int64
	return fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || name == "." {
			return err
		}
		file := filepath.Join(root, name)
		excepted := entry.IsDir() && slices.ContainsFunc(except, func(dir string) bool { return revision.Below(dir, file) == "." })
		if excepted || entry.IsDir() && (entry.Name() == ".git" || entry.Name() == pythonCache) {
			return fs.SkipDir
		}
		info, err := os.Stat(file)
		if err != nil || entry.IsDir() || entry.Name() == ".git" { // the first is a broken link, and the last marks a worktree
			return nil
		}
		if size += info.Size(); size > mostBytes || len(b.Files) >= mostFiles {
			return errors.New("the directory is too large to compare")
		}
		b.Files[name] = change.File{Text: []byte(builds.SumOf(file))}
		if info.IsDir() { // a link, which may lead to other files on each side
			linked, _ := filepath.EvalSymlinks(file) // Stat has just followed it
			b.Files[name] = change.File{Text: []byte(cmp.Or(revision.Below(root, linked), linked))}
		}
		return nil
	})
}

func differingFiles(old, now *change.Build) []string {
	names := slices.AppendSeq(slices.Collect(maps.Keys(old.Files)), maps.Keys(now.Files))
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool {
		before, had := old.Files[name]
		after, has := now.Files[name]
		return had == has && bytes.Equal(before.Text, after.Text)
	})
}

func (p *Pair) whyNotAimed() string {
	if baseHasSource, hasSource := p.HaveSource(); baseHasSource && hasSource {
		return "it ran in real time"
	}
	return "that needs a Go server's source"
}

// whyNoPlace says why hunks can't be undone; "" = they can. That takes a store which runs straight from the files that Git has: undoing a
// hunk of a compiled program has no effect, so any of them would seem to be the cause.
func (p *Pair) whyNoPlace(old, now *change.Build) string {
	if store := p.now.Store; store == nil || store.Compose != nil || store.Simulate.Server != "" {
		return "this hunt can't rebuild the server with hunks reverted"
	}
	if p.base.Commit == "" {
		return "hunks can only be reverted if the base is a Git revision, and the server needs no build"
	}
	for _, name := range differingFiles(old, now) {
		for _, b := range []*change.Build{old, now} {
			if file, has := b.Files[name]; has && (file.Path == "" || bytes.IndexByte(file.Text, 0) >= 0) {
				return "hunks can't be reverted in " + name
			}
		}
	}
	return ""
}
