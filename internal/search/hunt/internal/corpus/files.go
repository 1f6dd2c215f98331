package corpus

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// Open reads one part of the corpus in a directory, which need not exist; "" = there is none. builtIn has further entries, and may be nil.
// cost estimates what a run of a scenario costs.
func Open(layout Layout, dir string, builtIn fs.FS, covered *Coverage, cost func(*scenarios.Scenario) float64) (*Corpus, error) {
	c := &Corpus{layout: layout, coverage: covered, cost: cost, stored: map[string]bool{}}
	if builtIn != nil {
		if err := c.load(builtIn); err != nil {
			return nil, err
		}
		clear(c.stored)
	}
	if dir == "" {
		return c, nil
	}
	c.dir = filepath.Join(dir, layout.Dir)
	return c, c.load(os.DirFS(c.dir))
}

func (c *Corpus) load(dir fs.FS) error {
	files, err := fs.ReadDir(dir, ".")
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("read the corpus in %s: %w", c.dir, err)
	}
	for _, file := range files {
		name, isYAML := strings.CutSuffix(file.Name(), ".yaml")
		kept := strings.HasPrefix(name, KeptPrefix)
		if !isYAML || !kept && !c.layout.Exclusive {
			continue
		}
		s, err := c.read(dir, file.Name())
		if err != nil && kept { // another hunt has just removed it, or a newer release has written it
			continue
		}
		if err != nil {
			return err
		}
		e := &Entry{Name: name, Scenario: s, Functions: functionsIn(s.Hunt.Reached), cost: c.cost(s)}
		s.Hunt.Reached = nil
		if !kept {
			e.Name = c.nameOf(s)
		}
		c.Entries = append(slices.DeleteFunc(c.Entries, func(other *Entry) bool { return other.Name == e.Name }), e)
		c.stored[e.Name] = true
	}
	return nil
}

func (c *Corpus) read(dir fs.FS, name string) (*scenarios.Scenario, error) {
	text, err := fs.ReadFile(dir, name)
	if err != nil {
		return nil, err
	}
	return scenarios.Parse(filepath.Join(c.dir, name), text, harness.Names())
}

// Stored returns the number of entries that are in the directory.
func (c *Corpus) Stored() int { return len(c.stored) }

// Save writes the new entries into the directory, and removes those that are no longer needed.
func (c *Corpus) Save() error {
	if c.dir == "" || c.coverage.Tally == nil {
		return nil
	}
	unsaved := func(e *Entry) bool { return e.isNew && !c.stored[e.Name] }
	if len(c.Entries) > c.layout.Capacity || slices.ContainsFunc(c.Entries, unsaved) {
		c.evict()
	}
	var errs []error
	stale := maps.Clone(c.stored)
	for _, e := range c.Entries {
		delete(stale, e.Name)
		if unsaved(e) {
			s := *e.Scenario
			s.Hunt.Reached = linesOf(slices.DeleteFunc(slices.Clone(e.Functions), func(function string) bool { return !c.coverage.rare(function) }))
			errs, c.stored[e.Name] = append(errs, campaign.Save(c.path(e.Name), s.Brief())), true
		}
	}
	for name := range stale {
		delete(c.stored, name)
		if err := os.Remove(c.path(name)); !errors.Is(err, os.ErrNotExist) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

func (c *Corpus) path(name string) string { return filepath.Join(c.dir, name+".yaml") }

// linesOf writes functions with a line for each package: "example.com/kv (*store).put open".
func linesOf(functions []string) (lines []string) {
	byPackage := map[string]string{}
	for _, function := range functions {
		slash := strings.LastIndexByte(function, '/') + 1
		dot := slash + strings.IndexByte(function[slash:], '.')
		byPackage[function[:dot]] += " " + function[dot+1:]
	}
	for _, pkg := range slices.Sorted(maps.Keys(byPackage)) {
		lines = append(lines, pkg+byPackage[pkg])
	}
	return lines
}

// functionsIn is the inverse of linesOf.
func functionsIn(lines []string) (functions []string) {
	for _, line := range lines {
		pkg, names, _ := strings.Cut(line, " ")
		for name := range strings.FieldsSeq(names) {
			functions = append(functions, pkg+"."+name)
		}
	}
	slices.Sort(functions)
	return functions
}
