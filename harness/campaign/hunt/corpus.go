package hunt

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// corpus has a few runs that have passed, and that together have entered the server's rare functions: those that at most every second run
// enters. Each is a scenario file that names neither the store nor its build, and lists those functions by their names. So it stays useful
// when the code changes, and copying the files merges the corpora of two machines.
type corpus struct {
	dir   string // "" = nothing is saved
	runs  []*source
	saved map[string]bool // the names of the runs that are in the directory
	// entered says how many of the hunt's runs have entered each function of this build; nil = the server has no counters.
	entered map[string]int
	total   int // runs of the hunt
}

const (
	keptPrefix = "kept-" // begins the names of the files that hunts write and remove
	mostKept   = 40
)

// openCorpus reads the built-in seeds and runs, and the directory of the corpus.
func (h *Hunt) openCorpus() error {
	sp := h.space
	h.seeds, h.corpus = builtInSeeds(), corpus{dir: sp.Corpus, saved: map[string]bool{}}
	var own []*source
	var err error
	if !scenarios.IsTargetFile(sp.Base.Target.Name) {
		h.corpus.runs, err = readSources(builtIn, path.Join("corpus", sp.Base.Target.Name), "", sp.profile())
	}
	if sp.Corpus != "" && err == nil {
		own, err = readSources(os.DirFS(sp.Corpus), ".", sp.Corpus, sp.profile())
	}
	for _, s := range own {
		same := func(other *source) bool { return other.name == s.name }
		if s.reached == nil { // it replaces a built-in one with its name
			h.seeds, h.ownSeeds = append(slices.DeleteFunc(h.seeds, same), s), append(h.ownSeeds, s.name)
		} else {
			h.corpus.runs, h.corpus.saved[s.name] = append(slices.DeleteFunc(h.corpus.runs, same), s), true
		}
	}
	h.storms = slices.DeleteFunc(slices.Clone(h.seeds), func(s *source) bool { return !s.isStorm() })
	h.seeds = slices.DeleteFunc(h.seeds, (*source).isStorm)
	return err
}

// reaching returns the runs that have entered a rare function. If there are none, then most runs enter it, or none has so far.
func (c *corpus) reaching(function string) []*source {
	return slices.DeleteFunc(slices.Clone(c.runs), func(run *source) bool { _, has := slices.BinarySearch(run.reached, function); return !has })
}

// rare reports whether this build has a function, and at most every second run has entered it.
func (c *corpus) rare(function string) bool {
	runs, has := c.entered[function]
	return has && 2*runs <= c.total
}

// worth says how much a run promises to reach that the hunt has hardly reached yet.
func (c *corpus) worth(run *source) float64 {
	const ofFunction = .2
	worth := 1.0
	for _, function := range run.reached {
		if runs, has := c.entered[function]; has {
			worth += ofFunction / float64((1+runs)*(1+runs))
		}
	}
	return worth
}

// portable returns a draft without what belongs to one command: the store and its build, the user's flags, and the checks.
func (sp *Space) portable(s *draft) *draft {
	kept, t := *s, s.Target
	kept.Target = scenarios.Target{
		Name: scenarios.Default().Target.Name, Nodes: t.Nodes, Args: maps.Clone(t.Args), Variables: t.Variables, Heartbeat: t.Heartbeat, Election: t.Election,
		SnapshotCount: t.SnapshotCount, Vary: t.Vary, TLS: t.TLS, Assertions: t.Assertions, AuthToken: t.AuthToken, Front: t.Front, FileSystem: t.FileSystem,
	}
	maps.DeleteFunc(kept.Target.Args, func(name, _ string) bool { return sp.Base.Target.Args[name] != "" || sp.profile().Own.Args[name] != "" })
	kept.Checks, kept.Load.Level, kept.Timing = nil, "", scenarios.Timing{Disturbances: scenarios.Disturbances{Races: s.Timing.Races}}
	kept.Load.MaxRate, kept.Load.Adaptive = 0, false
	return &kept
}

// offer takes a run that has passed, if it is the first or by far the cheapest way to a rare function. It returns the run's name, or "".
func (c *corpus) offer(s *draft, reached []string) string {
	cheaper := func(run *source) bool { return draftOf(run.first).cost() < 1.5*s.cost() }
	needed := func(function string) bool {
		return c.rare(function) && !slices.ContainsFunc(c.reaching(function), cheaper)
	}
	if s.steps.Needs(nemesis.Releases, nemesis.Snapshots) || !slices.ContainsFunc(reached, needed) { // other programs depend on the release
		return ""
	}
	run := &source{name: fmt.Sprintf("%s%.6x", keptPrefix, sha256.Sum256(s.Brief())), first: &s.Scenario, reached: reached}
	if c.runs = append(c.runs, run); len(c.runs) > mostKept*3/2 {
		c.trim()
	}
	return run.name
}

// trim keeps the runs that add the most rare functions for their cost, one after the other.
func (c *corpus) trim() {
	left, covered := map[*source][]string{}, map[string]bool{}
	for _, run := range c.runs {
		left[run] = slices.DeleteFunc(slices.Clone(run.reached), func(function string) bool { return !c.rare(function) })
	}
	var kept []*source
	for len(kept) < mostKept {
		var best *source
		most := 0.0
		for _, run := range c.runs {
			adds := 0.0
			left[run] = slices.DeleteFunc(left[run], func(function string) bool { return covered[function] })
			for _, function := range left[run] {
				adds += 1 / float64(1+c.entered[function])
			}
			if adds /= draftOf(run.first).cost(); adds > most {
				best, most = run, adds
			}
		}
		if best == nil {
			break
		}
		kept = append(kept, best)
		for _, function := range left[best] {
			covered[function] = true
		}
	}
	c.runs = kept
}

// save writes the new runs into the directory, and removes those that are no longer needed.
func (c *corpus) save() (err error) {
	if c.dir == "" || c.entered == nil {
		return nil
	}
	if len(c.runs) > mostKept || slices.ContainsFunc(c.runs, func(run *source) bool { return run.file == nil && !c.saved[run.name] }) {
		c.trim()
	}
	stale := maps.Clone(c.saved)
	for _, run := range c.runs {
		if delete(stale, run.name); run.file == nil && !c.saved[run.name] {
			s := *run.first
			s.Hunt.Reached = linesOf(slices.DeleteFunc(slices.Clone(run.reached), func(function string) bool { return !c.rare(function) }))
			err, c.saved[run.name] = cmp.Or(err, campaign.Save(filepath.Join(c.dir, run.name+".yaml"), s.Brief())), true
		}
	}
	for name := range stale {
		delete(c.saved, name)
		if failed := os.Remove(filepath.Join(c.dir, name+".yaml")); !errors.Is(failed, os.ErrNotExist) {
			err = cmp.Or(err, failed)
		}
	}
	return err
}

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

// functionsIn is the inverse of linesOf. It never returns nil.
func functionsIn(lines []string) []string {
	functions := []string{}
	for _, line := range lines {
		pkg, names, _ := strings.Cut(line, " ")
		for name := range strings.FieldsSeq(names) {
			functions = append(functions, pkg+"."+name)
		}
	}
	slices.Sort(functions)
	return functions
}

// corpusNote says what is in the directory of the corpus, and which of the user's seeds haven't run; "" = there is nothing.
func (h *Hunt) corpusNote() string {
	var parts []string
	if n := len(h.corpus.saved); n > 0 {
		parts = append(parts, verdict.Count(n, "scenario")+" that reached rare code")
	}
	if n := len(h.ownSeeds); n > 0 {
		parts = append(parts, verdict.Count(n, "seed file")+" of yours")
	}
	if parts == nil {
		return ""
	}
	text := h.corpus.dir + " has " + strings.Join(parts, " and ")
	if unused := slices.DeleteFunc(slices.Clone(h.ownSeeds), func(name string) bool { return h.state.Repeats[seedFeature+name].Runs > 0 }); len(unused) > 0 {
		text += "; not tried: " + strings.Join(unused, ", ")
	}
	return text
}
