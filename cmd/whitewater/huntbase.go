package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/gate"
	"github.com/whitewater-kv/whitewater/internal/change"
	"github.com/whitewater-kv/whitewater/internal/coverage"
	"github.com/whitewater-kv/whitewater/internal/escape"
	"github.com/whitewater-kv/whitewater/internal/revision"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// gateBudget is the default budget of a hunt that judges a change.
const gateBudget = 10 * time.Minute

// gateFlags applies what --base means for the other flags of a hunt.
func (r *running) gateFlags(cmd *cobra.Command, budget *time.Duration, untilFail bool) error {
	if cmd.Flags().Changed(simulateFlag) && !r.sim.on {
		return usagef("--simulate=false can't be combined with --base: only a simulation shows which lines have run")
	}
	if untilFail {
		return usagef("--until-fail would have no effect: with --base, the search always ends when the change is to blame")
	}
	if !cmd.Flags().Changed("budget") {
		*budget = gateBudget
	}
	r.sim.on = true
	return nil
}

// proposal is a change that a hunt is to judge.
type proposal struct {
	gate.Gate
	old  *scenarios.Scenario // on the base
	copy *checkoutCopies     // nil = the new build is a release
}

// changeSince finds out how the build of a scenario differs from the one that --base names. It compiles nothing. The caller must close the result.
func (r *running) changeSince(ctx context.Context, s *scenarios.Scenario, name string) (*proposal, error) {
	base, err := baseOf(ctx, s, name)
	if err != nil {
		return nil, err
	}
	now, err := r.filesOf(ctx, s)
	if err != nil {
		return nil, err
	}
	before, err := r.filesOf(ctx, base.scenario)
	if err != nil {
		return nil, &ended{codeOf(err), fmt.Errorf("--base %s: %w", name, err)}
	}
	p := &proposal{old: base.scenario, Gate: gate.Gate{Change: change.Between(before, now), Title: base.title, OnBase: gate.BuildOf(base.scenario.Target)}}
	for _, h := range p.Hunks { // an upgraded library may have no counters otherwise
		if pkg := path.Dir(h.File); len(h.Runs) > 0 && !now.Files[h.File].Beside && !slices.Contains(r.sim.simulator.Covered, pkg) {
			r.sim.simulator.Covered = append(r.sim.simulator.Covered, pkg)
		}
	}
	if base.checkout == "" {
		return p, nil
	}
	p.copy = &checkoutCopies{ctx: ctx, change: p.Change, target: s.Target}
	if p.copy.Checkout, err = revision.Open(ctx, base.checkout, base.Base); err == nil {
		p.copy.runs, err = filepath.Abs(*r.root)
	}
	if err != nil {
		return nil, environment(err)
	}
	if n := p.copy.Ahead(ctx); n > 0 {
		r.note(fmt.Sprintf("%s has %s that the checkout lacks, so the change undoes those, too; merge or rebase first", name, verdict.Count(n, "commit")))
	}
	p.Checkout = p.copy
	return p, nil
}

// filesOf returns what decides how the store of a scenario behaves.
func (r *running) filesOf(ctx context.Context, s *scenarios.Scenario) (*change.Build, error) {
	described, err := storeOf(s)
	if err == nil {
		err = canSimulate(s)
	}
	if err != nil {
		return nil, err
	}
	b, err := r.sim.simulator.Files(ctx, r.calm(s, described))
	if err == nil && described != nil {
		file := change.File{Text: described.Source}
		file.Path, err = filepath.Abs(s.Target.Name)
		b.Files["the target file"] = file
	}
	return b, simulationError(ctx, err)
}

// prepare builds the base, once the new build has its code.
func (p *proposal) prepare(ctx context.Context, r *running, code *coverage.Code) (_ *gate.Gate, err error) {
	if p.BaseCode, err = r.codeOf(ctx, p.old); err != nil {
		return nil, &ended{codeOf(err), fmt.Errorf("--base %s: %w", p.Title, err)}
	}
	p.Code = code
	return &p.Gate, nil
}

// unchanged is the result of a change that can't affect the store.
func (p *proposal) unchanged() campaign.Outcome {
	text := fmt.Sprintf("the change from %s can't affect the store: its code and its dependencies are the same, apart from comments and layout", p.Title)
	return campaign.Outcome{
		Exit: reports.ExitPass, Text: "PASS  " + text + "\n", Markdown: "### ✓ " + escape.Markdown("T"+text[1:]) + "\n",
		Document: map[string]any{"schema": "whitewater/hunt/1", "verdict": "pass", "exit_code": 0, "findings": []any{}, "change": gate.Report{Base: p.Title, Sum: p.Sum(), Hunks: []gate.Tested{}}},
	}
}

// close removes the copies of the checkout.
func (p *proposal) close() {
	if p.copy != nil && p.copy.scratch != "" {
		_ = os.RemoveAll(p.copy.scratch) // it is in the directory for temporary files
	}
}

// checkoutCopies implements gate.Checkout.
type checkoutCopies struct {
	*revision.Checkout
	ctx     context.Context
	change  *change.Change
	target  scenarios.Target // of the new build
	runs    string           // the directory of all runs, which isn't copied
	scratch string           // has the copies; "" = there is none yet
	count   int
}

// Name implements gate.Checkout.
func (c *checkoutCopies) Name(file string) string {
	if f, has := c.change.New.Files[file]; has {
		return below(c.Root, f.Path)
	}
	for other, f := range c.change.New.Files { // it was removed from its package
		if path.Dir(other) == path.Dir(file) && below(c.Root, f.Path) != "" {
			return path.Join(path.Dir(below(c.Root, f.Path)), path.Base(file))
		}
	}
	return below(cmp.Or(c.Base.Root, c.Base.Path), c.change.Base.Files[file].Path)
}

// below returns the path of a file relative to a directory, or "" if it isn't in there.
func below(dir, file string) string {
	if dir == "" || file == "" {
		return ""
	}
	file, _ = filepath.Abs(file)          // without a working directory, it is in no other one
	dir, _ = filepath.EvalSymlinks(dir)   // Git does that to the root
	file, _ = filepath.EvalSymlinks(file) // and a missing file gives ""
	if name, err := filepath.Rel(dir, file); err == nil && filepath.IsLocal(name) {
		return filepath.ToSlash(name)
	}
	return ""
}

// With implements gate.Checkout.
func (c *checkoutCopies) With(texts map[string][]byte, baseDependencies bool) (_ func(*scenarios.Target), err error) {
	if c.scratch == "" {
		if c.scratch, err = os.MkdirTemp("", "whitewater-undone-"); err != nil {
			return nil, err
		}
	}
	c.count++
	root := filepath.Join(c.scratch, fmt.Sprint(c.count))
	if err = c.Copy(c.ctx, root, c.runs); err == nil && baseDependencies {
		err = c.copyDependencies(root)
	}
	for file, text := range texts {
		to := filepath.Join(root, c.Name(file))
		if err = errors.Join(err, os.RemoveAll(to), os.MkdirAll(filepath.Dir(to), 0o755)); err == nil && text != nil {
			err = os.WriteFile(to, text, 0o644)
		}
	}
	copied := c.target
	for _, name := range []*string{&copied.Name, &copied.Binary} {
		if inside := below(c.Root, *name); inside != "" && (name == &copied.Binary || scenarios.IsTargetFile(*name)) {
			*name = filepath.Join(root, inside)
		}
	}
	return gate.BuildOf(copied), err
}

// copyDependencies gives a copy the base's files that choose the versions of modules.
func (c *checkoutCopies) copyDependencies(root string) error {
	from := cmp.Or(c.Base.Root, c.Base.Path)
	if from == "" {
		return errors.New("the base has no go.mod of its own")
	}
	return fs.WalkDir(os.DirFS(root), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || !slices.Contains(strings.Fields("go.mod go.sum go.work go.work.sum"), entry.Name()) {
			return err
		}
		text, err := os.ReadFile(filepath.Join(from, name))
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return cmp.Or(err, os.Remove(filepath.Join(root, name)), os.WriteFile(filepath.Join(root, name), text, 0o644))
	})
}

// Commit implements gate.Checkout.
func (c *checkoutCopies) Commit(file string, wanted func([]byte) bool) string {
	return c.Checkout.Commit(c.ctx, c.Name(file), wanted)
}
