package generate

import (
	"cmp"
	"embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/whitewater-kv/whitewater/cluster/profile"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/corpus"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/schedule"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/internal/text/yamlfile"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/scenarios"
)

//go:embed seeds textbook retries upgrades corpus
var builtIn embed.FS

// BuiltInCorpus has the entries that come with Whitewater, in a directory corpus/NAME for each store. Tests replace it, so that renewing
// those entries doesn't change what they draw.
var BuiltInCorpus fs.FS = builtIn

// seedScenarios draws from seed files, which are for the parts of a cluster's life that random scenarios are too short or too even for. The
// built-in ones are in the directory seeds, and each says why it is there. A hunt draws what a seed leaves out, and stretches its times at
// random without changing their order.
type seedScenarios struct{ stateless }

func newSeedScenarios(s *Search) Generator { return seedScenarios{stateless{s}} }

func (g seedScenarios) Propose(rng Random) (all []Candidate) {
	for _, t := range withoutStorms(g.seeds) {
		if d := g.space.grow(rng, t); d != nil {
			all = append(all, g.candidate(d, t.feature()))
		}
	}
	return all
}

// template is a seed file, or an entry of the corpus.
type template struct {
	name string
	file *scenarios.Seed // nil = it is an entry
	kept *corpus.Entry   // nil = it is a seed file
	// first is the file with the first of each choice. If it has a seed, it is the record of a run, and leaves nothing to be drawn.
	first *scenarios.Scenario
	// nodes is the number of members if the file names none; 0 = it is drawn.
	nodes int
}

// seedFeaturePrefix begins the name of a seed's feature.
const seedFeaturePrefix = "the seed "

func (t *template) feature() schedule.Feature {
	const usualWorth = 16
	if t.kept != nil {
		return schedule.Feature{Name: t.name, Worth: 1, Runs: 1}
	}
	return schedule.Feature{Name: seedFeaturePrefix + t.name, Worth: usualWorth * cmp.Or(t.first.Hunt.Weight, 1), Runs: 1}
}

// loadSeeds reads the built-in seeds, and those of the user, which replace built-in ones with their names.
func (s *Search) loadSeeds() error {
	s.seeds = builtInTemplates("seeds")
	if s.space.Corpus == "" {
		return nil
	}
	own, err := readSeeds(os.DirFS(s.space.Corpus), ".", s.space.Corpus, s.space.profile())
	for _, t := range own {
		t.fitSize(s.space.Nodes)
		s.seeds = append(slices.DeleteFunc(s.seeds, func(other *template) bool { return other.name == t.name }), t)
		s.ownSeeds = append(s.ownSeeds, t)
	}
	return err
}

// fitSize gives a seed file the hunt's number of members, unless it has its own, or the hunt draws that number.
func (t *template) fitSize(nodes int) {
	if t.nodes = nodes; nodes > 0 {
		t.first = scenarios.Default()
		t.first.Target.Nodes = nodes
		t.file.Draw(t.first, func(int) int { return 0 })
	}
}

// SkippedSeeds returns a sentence for each of the user's seed files that hasn't run as it is written.
func (s *Search) SkippedSeeds() (sentences []string) {
	for _, t := range s.ownSeeds {
		hasOtherLoad := t.first.Seed != 0 && !s.space.canSend(t.first.Load)
		switch {
		case !s.state.Tried(t.feature().Name):
			sentences = append(sentences, fmt.Sprintf("the seed file %s never ran: %s", t.name, s.space.whyUntried(t.first)))
		case hasOtherLoad:
			sentences = append(sentences, fmt.Sprintf("the seed file %s ran with another load: the hunt lacks one of its workloads or operations", t.name))
		}
	}
	return sentences
}

// whyUntried says why a hunt hasn't run a seed file.
func (sp *Space) whyUntried(seed *scenarios.Scenario) string {
	unmet := slices.DeleteFunc(slices.Clone(seed.Hunt.Needs), sp.offers)
	faults := slices.Concat(seed.Faults.Random, seed.Faults.Storm.Of)
	for _, step := range seed.Faults.At {
		faults = union(faults, []string{step.Do})
	}
	isOffered := func(fault string) bool { return sp.has(fault) || fault == scenarios.AnyFault && len(sp.Faults) > 0 }
	switch {
	case len(unmet) > 0:
		return "it needs " + strings.Join(unmet, ", ")
	case sp.isTooSmallFor(seed.Target.Nodes):
		return fmt.Sprintf("it has %d members, and the hunt's clusters have %d", seed.Target.Nodes, sp.Nodes)
	case len(faults) > 0 && !slices.ContainsFunc(faults, isOffered):
		return "the hunt has none of its faults: " + strings.Join(faults, ", ")
	}
	return "the hunt ended before it was drawn; raise --budget, --runs, or its hunt.weight"
}

// parsedTemplates has the built-in templates by their directories, once a hunt has needed them.
var parsedTemplates = struct {
	sync.Mutex
	byDir map[string][]*template
}{byDir: map[string][]*template{}}

// builtInTemplates returns those of a directory. All hunts of this process share them, so the caller may only change the slice.
func builtInTemplates(dir string) []*template {
	parsedTemplates.Lock()
	defer parsedTemplates.Unlock()
	if parsedTemplates.byDir[dir] == nil {
		all, err := readSeeds(builtIn, dir, "", &profile.Profile{})
		if err != nil {
			panic("hunt: a built-in seed is invalid: " + err.Error())
		}
		parsedTemplates.byDir[dir] = all
	}
	return slices.Clone(parsedTemplates.byDir[dir])
}

// readSeeds reads the seed files of a directory, which need not exist. Errors name them as if they were below shown.
func readSeeds(files fs.FS, dir, shown string, store *profile.Profile) (all []*template, err error) {
	entries, err := fs.ReadDir(files, dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("read the corpus in %s: %w", shown, err)
	}
	check := func(s *scenarios.Scenario) map[string]error { return checkSeed(s, store) }
	for _, entry := range entries {
		name := entry.Name()
		if !yamlfile.HasExtension(name) || strings.HasPrefix(name, ".") || strings.HasPrefix(name, corpus.KeptPrefix) {
			continue
		}
		data, err := fs.ReadFile(files, filepath.ToSlash(filepath.Join(dir, name)))
		if err != nil {
			return nil, err
		}
		file, err := scenarios.ParseSeed(filepath.Join(shown, name), data, harness.Names(), check)
		if err != nil {
			return nil, err
		}
		t := &template{name: file.Name, file: file, first: scenarios.Default()}
		file.Draw(t.first, func(int) int { return 0 })
		all = append(all, t)
	}
	return all, nil
}

// What a seed may need, apart from faults and presets.
const needsSimulation, needsPowerCuts, needsEdges, needsDisks, needsTargetFile = "simulation", "power-cuts", "edges", "disks", "target-file"

// checkSeed returns what is wrong with a seed, by the paths of its fields.
func checkSeed(s *scenarios.Scenario, store *profile.Profile) map[string]error {
	wrong, presets := map[string]error{}, slices.Clone(profile.Usual)
	for _, preset := range store.Presets {
		presets = union(presets, []string{preset.Name})
	}
	among := func(path string, names, allowed []string) {
		if i := slices.IndexFunc(names, func(name string) bool { return !slices.Contains(allowed, name) }); i >= 0 {
			wrong[path] = fmt.Errorf("unknown name %q%s; allowed: %s", names[i], spelling.Meant(names[i], allowed), strings.Join(allowed, ", "))
		}
	}
	among("hunt.presets", s.Hunt.Presets, presets)
	features := []string{needsSimulation, needsPowerCuts, needsEdges, needsDisks, needsTargetFile, history.SurvivesPOSIX, history.ExactlyOnce}
	among("hunt.needs", s.Hunt.Needs, slices.Concat(features, nemesis.Names(), presets))
	for path, n := range map[string]int{"sites": len(s.Sites), "faults.script": len(s.Faults.Script), "faults.beside": len(s.Faults.Beside), "load.total": s.Load.Total} {
		if n > 0 {
			wrong[path] = errors.New("a hunt can't use this field")
		}
	}
	if n := s.Hunt.Repeat; n > 100 {
		wrong["hunt.repeat"] = fmt.Errorf("expected at most 100 rounds, got %d", n)
	}
	if n := s.Target.Nodes; n < 1 || n > 9 {
		wrong["target.nodes"] = fmt.Errorf("expected 1 to 9 members, got %d", n)
	}
	for _, step := range harness.ExactSchedule(s) {
		if slices.Contains(profile.Occasions, step.On) {
			step.On = ""
		}
		if step.Fault == scenarios.AnyFault {
			step.Fault = "pause" // it stands in for a fault without shapes
		}
		if err := (nemesis.Schedule{step}).Check(); err != nil {
			wrong["faults.at"] = err
		}
	}
	return wrong
}

var seedSyntax = regexp.MustCompile(`(?m)^hunt:|^[^#"'\n]*\b(do: any\b|(do|nodes|on|shape|target): [\w-]+ \| )`)

// IsSeed reports whether the text of a scenario has something that only seed files have.
func IsSeed(text []byte) bool { return seedSyntax.Match(text) }

// CheckSeed returns what is wrong with the text of a seed file, for a store that only has the usual presets.
func CheckSeed(file string, text []byte) error {
	check := func(s *scenarios.Scenario) map[string]error { return checkSeed(s, &profile.Profile{}) }
	_, err := scenarios.ParseSeed(file, text, harness.Names(), check)
	return err
}
