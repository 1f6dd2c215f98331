package basebuild

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/source/change"
	"github.com/whitewater-kv/whitewater/internal/source/revision"
	"github.com/whitewater-kv/whitewater/internal/text/outline"
	"github.com/whitewater-kv/whitewater/reports"
)

// Proposal is a change that a hunt is to judge.
type Proposal struct {
	gate.Gate
	Pair *Pair
	// Identical says that runs can't tell the two builds apart, so that a hunt would be in vain.
	Identical bool
	Warnings  []string

	copies *checkoutCopies // nil = no hunk can be undone
}

// HaveSource reports for each side whether a simulation would build its server from Go source.
func (p *Pair) HaveSource() (base, now bool) {
	return !p.runner.Traced(p.Base).Server, !p.runner.Traced(p.New).Server
}

// FromSource finds out how the simulations of two builds with Go source differ. It compiles nothing. The caller must close the result.
func (p *Pair) FromSource(ctx context.Context) (*Proposal, error) {
	now, err := buildOf(ctx, p.runner, p.New)
	if err != nil {
		return nil, err
	}
	old, err := buildOf(ctx, p.runner, p.Base)
	if err != nil {
		return nil, p.InBase(err)
	}
	if err := p.addIncluded(old, now); err != nil {
		return nil, err
	}
	c := p.proposal(old, now)
	p.runner.Simulator.Covered = c.packages()
	c.Unbuilt, c.Identical = p.unbuilt(c.Change), len(c.Hunks) == 0
	if p.checkout != nil {
		err = c.allowUndoing(ctx)
	}
	return c, err
}

func (p *Pair) proposal(old, now *change.Build) *Proposal {
	return &Proposal{Pair: p, Gate: gate.Gate{Change: change.Between(old, now), Title: p.Title, OnBase: gate.BuildOf(p.Base.Target)}}
}

// allowUndoing lets the gate copy the checkout, and undo hunks there.
func (c *Proposal) allowUndoing(ctx context.Context) (err error) {
	p := c.Pair
	c.copies = &checkoutCopies{Checkout: p.checkout, ctx: ctx, change: c.Change, target: p.New.Target, needs: p.now.Needs()}
	c.Checkout = c.copies
	c.copies.runs, err = filepath.Abs(p.runner.Root)
	return err
}

// addIncluded adds the changed files below {here} to both builds, if the server gets any file there. That may include others.
func (p *Pair) addIncluded(old, now *change.Build) (err error) {
	if len(p.now.Named) == 0 {
		return nil
	}
	for _, name := range p.changed {
		here := cmp.Or(
			revision.Below(p.now.Store.Folder, filepath.Join(p.checkout.Root, name)),
			revision.Below(p.old.Store.Folder, filepath.Join(p.base.Root, name)),
		)
		counted := slices.Contains([]string{".go", ".mod", ".sum", ".work"}, path.Ext(name)) || here == filepath.Base(p.New.Target.Name)
		if here != "" && !counted && !forReaders(name) {
			err = errors.Join(err,
				addRead(now, p.now.Store, filepath.Join(p.now.Store.Folder, here)),
				addRead(old, p.old.Store, filepath.Join(p.old.Store.Folder, here)))
		}
	}
	return err
}

// forReaders reports whether a file is a document or a test.
func forReaders(name string) bool {
	return strings.EqualFold(path.Ext(name), ".md") || strings.HasSuffix(name, "_test.go")
}

// unbuilt names what has changed and may affect the store, although the two simulations don't differ in it.
func (p *Pair) unbuilt(c *change.Change) (names []string) {
	simulated := map[string]bool{}
	for _, b := range []*change.Build{c.Base, c.New} {
		for name, file := range b.Files {
			simulated[name], simulated[path.Dir(name)], simulated[file.Path] = true, true, true
		}
	}
	for _, code := range []map[string]string{p.now.Code, p.old.Code} {
		for name := range code { // such as a file that needs cgo, or a module that only that file imports
			if p.base.Release == "" && p.checkout != nil && p.now.Code[name] != p.old.Code[name] && !simulated[name] {
				names = append(names, name)
			}
		}
	}
	for _, name := range p.changed {
		file := filepath.Join(p.checkout.Root, name)
		mayGenerate := len(p.base.Ignored) > 0 && !forReaders(name) && !simulated[file] && !simulated[filepath.Join(p.base.Root, name)]
		if p.readByBoth(name) || mayGenerate {
			names = append(names, name)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(names)))
}

// readByBoth reports whether the base's target file has the absolute path of a file in the checkout.
func (p *Pair) readByBoth(name string) bool {
	return p.old.Store != nil && bytes.Contains(p.old.Store.Source, []byte(filepath.Join(p.checkout.Root, name)))
}

// packages returns those of the server with changed statements. An upgraded library only gets counters if it is named.
func (c *Proposal) packages() (all []string) {
	for _, h := range c.Hunks {
		if pkg := path.Dir(h.File); len(h.Runs) > 0 && !c.New.Files[h.File].Beside && !slices.Contains(all, pkg) {
			all = append(all, pkg)
		}
	}
	return all
}

// Same returns the result of a change whose builds are identical. It only passes if nothing else can affect the store either.
func (c *Proposal) Same(ctx context.Context, allowUnknown bool, width int) campaign.Outcome {
	p, exit := c.Pair, reports.ExitUnknown
	var text string
	var advice [][]string
	switch {
	case p.sameCommit(ctx):
		text = fmt.Sprintf("the checkout and %s are the same commit, so there is no change to test", c.Title)
	case c.NotAimed != "" && p.onlyForReaders():
		exit = reports.ExitPass
		text = fmt.Sprintf("the change from %s can't affect the store: it only touches documents or Go tests", c.Title)
	case c.NotAimed != "":
		text = fmt.Sprintf("the change from %s wasn't tested: both sides are the same build, with the same programs and files", c.Title)
		advice = [][]string{{"to test it", "build each side in its own directory, and have the target file name its programs with {here}"}}
	case len(c.Unbuilt) > 0:
		text = fmt.Sprintf("the change from %s wasn't tested: both sides are the same build in a simulation, which doesn't depend on %s",
			c.Title, some(c.Unbuilt))
	default:
		exit = reports.ExitPass
		text = fmt.Sprintf("the change from %s can't affect the store: both sides are the same build, apart from comments and layout", c.Title)
	}
	if exit != reports.ExitPass && allowUnknown {
		exit, text = reports.ExitPass, text+"; this passes only because of --allow"
	}
	word := reports.Word(exit)
	result := outline.Outline{{Label: word, Title: text, Rows: advice}}
	return campaign.Outcome{
		Exit: exit, Text: result.Text(width), Markdown: result.Markdown(campaign.Mark(exit)),
		Document: map[string]any{
			"schema": "whitewater/hunt/1", "verdict": strings.ToLower(word), "exit_code": exit, "reason": text, "findings": []any{},
			"change": gate.Report{Base: c.Title, Sum: c.Sum(), Unbuilt: c.Unbuilt, NotAimed: c.NotAimed, Hunks: []gate.Tested{}},
		},
	}
}

func (p *Pair) sameCommit(ctx context.Context) bool {
	return p.checkout != nil && len(p.changed) == 0 && p.checkout.AtBase(ctx)
}

// Close removes the copies of the checkout. c may be nil.
func (c *Proposal) Close() {
	if c != nil && c.copies != nil && c.copies.scratch != "" {
		_ = os.RemoveAll(c.copies.scratch) // it is in the directory for temporary files
	}
}
