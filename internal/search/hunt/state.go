package hunt

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/search/gate"
	"github.com/whitewater-kv/whitewater/internal/search/hunt/internal/generate"
	"github.com/whitewater-kv/whitewater/internal/search/study"
	"github.com/whitewater-kv/whitewater/internal/text/jsonfile"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Store is the folder of all runs. Each hunt has a folder in its folder "hunts", and writes nowhere else but to the page of findings. So
// hunts can go on at the same time, and those of other machines can be copied in.
type Store struct {
	Root string
	// Program is how the user calls Whitewater, and Option the flag that leads to Root, with a space before it. Commands are made of them.
	Program, Option string
}

const (
	schema      = "whitewater/hunt/1"
	huntsFolder = store.HuntsFolder
	stateFile   = store.HuntFile
	pageFile    = "findings.html"
)

// State is all that a hunt knows. It is saved after every run. Times are in seconds.
type State struct {
	Schema      string    `json:"schema"`
	Target      string    `json:"target"`
	Store       string    `json:"store"`           // as runs name it: "etcd"
	Version     string    `json:"version"`         // as its members report it
	Etcd        string    `json:"etcd,omitempty"`  // see history.Meta.Etcd
	Space       string    `json:"space"`           // what its scenarios are drawn from
	Setup       string    `json:"setup,omitempty"` // see setupOf; "" = the hunt is older than this field
	Build       string    `json:"build,omitempty"` // see Options.Build; "" = not known, or not the same in all calls
	Seed        uint64    `json:"seed"`
	Simulated   bool      `json:"simulated"`
	Began       time.Time `json:"began"`
	Interrupted bool      `json:"interrupted"`
	Untested    []string  `json:"untested,omitempty"` // Space.Gaps, as text

	Runs      int     `json:"runs"`              // scenarios that came to an end
	Passed    int     `json:"passed"`            // of those
	Leaders   int     `json:"leaders,omitempty"` // that those runs saw
	Tested    float64 `json:"tested_seconds"`
	Processor float64 `json:"processor_seconds"`
	Searching float64 `json:"searching_seconds"`
	Shrinking float64 `json:"shrinking_seconds"`
	OnKnown   float64 `json:"known_bugs_seconds,omitempty"` // the part of Shrinking that went to known bugs, and to findings of earlier hunts

	Findings    []*Finding           `json:"findings"`
	Numbered    int                  `json:"numbered"`                  // findings, with those that turned out to be others
	Undecided   map[string]Undecided `json:"undecided"`                 // by reason
	Floods      map[string]Flood     `json:"repeated_errors,omitempty"` // by message
	Excused     []verdict.Excused    `json:"excused,omitempty"`
	Goals       []verdict.Goal       `json:"goals,omitempty"`           // among the server's own assertions
	WithFault   counts               `json:"runs_with_fault,omitempty"` // by the name of the fault
	ByGenerator counts               `json:"runs_by_generator,omitempty"`
	WithTrouble counts               `json:"runs_with_trouble,omitempty"` // by the title of a gate.Trouble
	Overruns    []overrun            `json:"overruns,omitempty"`          // in the order in which they are repeated
	// RunCoverage counts the runs that needed each kind of evidence, and those that got it.
	RunCoverage []history.Coverage `json:"run_coverage,omitempty"`
	// Coverage is the coverage record of the hunt, as of its last conclusion.
	Coverage []history.Coverage `json:"coverage,omitempty"`
	generate.State
	Programs programState `json:"programs,omitzero"`
	Storms   stormCounts  `json:"storms,omitzero"`

	// Troubles are the other bad outcomes of a hunt that judges a change. Those that keep it from passing become findings.
	Troubles []*Finding `json:"troubles,omitempty"`
	// Verdict and Reason are those of the last call, once it has concluded.
	Verdict string `json:"verdict,omitempty"`
	Reason  string `json:"reason,omitempty"`
	// Notes describe the search and all that its result only counts, with a label and a sentence each.
	Notes  [][]string   `json:"notes,omitempty"`
	Change *gate.Report `json:"change,omitempty"` // nil = the hunt doesn't judge one

	name   string // of its folder
	stored bool   // it was read from there
}

// counts says how often each name has come up. The zero value is ready.
type counts map[string]int

func (c *counts) add(names ...string) {
	if *c == nil {
		*c = counts{}
	}
	for _, name := range names {
		(*c)[name]++
	}
}

// kept returns the runs that matter.
func (s *State) kept() (runs []string) {
	for _, f := range s.Findings {
		runs = append(runs, f.Run)
	}
	for _, a := range s.Programs.Changed {
		runs = append(runs, a.Run)
	}
	for _, u := range s.Undecided {
		runs = append(runs, u.Run)
	}
	for _, f := range s.Floods {
		runs = append(runs, f.Run)
	}
	return runs
}

// choose returns the hunt that a call means.
func (s Store) choose(opts Options) (*State, error) {
	all, err := s.hunts()
	if err != nil {
		return nil, err
	}
	all = slices.DeleteFunc(all, func(h *State) bool {
		otherSetup := h.Setup != "" && h.Setup != setupOf(opts)
		return otherSetup || h.Target != opts.Target || h.Space != opts.Space.Name() || h.Simulated != opts.Simulated || !h.judges(opts.Gate)
	})
	if h := continuedBy(all, opts.Seed); h != nil {
		return h, nil
	}
	seeded := scenarios.Scenario{Seed: opts.Seed}
	harness.DrawSeed(&seeded)
	h := &State{
		Schema: schema, Target: opts.Target, Space: opts.Space.Name(), Seed: seeded.Seed, Simulated: opts.Simulated, Began: opts.Now.UTC(),
		Setup: setupOf(opts), Build: opts.Build, Findings: []*Finding{}, Undecided: map[string]Undecided{},
	}
	h.name = fmt.Sprint(h.Began.Format("20060102T150405Z"), "-", h.Seed)
	return h, nil
}

// setupOf describes the flags that the user has given the members, and the build that they are upgraded from. A hunt's findings and runs
// say nothing about another setup, so that can't continue it.
func setupOf(opts Options) string {
	return fmt.Sprint(opts.Space.Base.Target.Args, opts.Space.UpgradeFrom)
}

// continuedBy returns the hunt that a call with a seed continues, or nil. Without a seed, that is the last one if it was interrupted.
func continuedBy(all []*State, seed uint64) *State {
	for i, h := range all {
		if h.Seed == seed || seed == 0 && i == len(all)-1 && h.Interrupted {
			return h
		}
	}
	return nil
}

// ContinuesInRealTime reports whether a call for a target and a seed may refer to a stored real-time hunt. The call's space isn't known
// yet, because it depends on the answer.
func (s Store) ContinuesInRealTime(target string, seed uint64) bool {
	all, _ := s.hunts() // Open reports the error
	bySpace := map[string][]*State{}
	for _, h := range all {
		if h.Target == target && !h.Simulated {
			bySpace[h.Space] = append(bySpace[h.Space], h)
		}
	}
	for _, hunts := range bySpace {
		if continuedBy(hunts, seed) != nil {
			return true
		}
	}
	return false
}

// judges reports whether the hunt is about a certain change, or about none if that is nil.
func (s *State) judges(g *gate.Gate) bool {
	if s.Change == nil || g == nil {
		return s.Change == nil && g == nil
	}
	if s.Change.NotAimed != g.NotAimed || g.NotAimed != "" && s.Change.Base != g.Title { // the sums of such builds may not tell two bases apart
		return false
	}
	return s.Change.Sum == g.Sum() && (s.Change.BaseBuild == "" || s.Change.BaseBuild == g.Base.Sum())
}

// HasHunts reports whether the store has a hunt that can be read.
func (s Store) HasHunts() bool {
	all, _ := s.hunts() // Open reports the error
	return len(all) > 0
}

// hunts returns the stored hunts, the oldest first.
func (s Store) hunts() (all []*State, err error) {
	folders, err := os.ReadDir(filepath.Join(s.Root, huntsFolder))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, &campaign.Error{Exit: reports.ExitEnvironment, Err: fmt.Errorf("list the hunts: %w", err)}
	}
	for _, folder := range folders {
		h := &State{name: folder.Name(), stored: true, Undecided: map[string]Undecided{}}
		path := filepath.Join(s.folder(h), stateFile)
		err := jsonfile.Read(path, h)
		if !folder.IsDir() || errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err == nil && (h.Schema != schema || h.Undecided == nil || slices.Contains(h.outcomes(), nil) || h.Broken() || slices.Contains(h.Programs.Changed, nil)) {
			err = fmt.Errorf("expected a hunt in the format %s", schema)
		}
		if err == nil {
			err = h.checkScenarios()
		}
		if err != nil {
			return nil, &campaign.Error{Exit: reports.ExitEnvironment, Err: fmt.Errorf("read %s: %w; remove its directory to continue without it", path, err)}
		}
		for _, f := range h.Findings {
			f.Upgrade()
		}
		all = append(all, h)
	}
	slices.SortStableFunc(all, func(a, b *State) int { return cmp.Or(a.Began.Compare(b.Began), strings.Compare(a.name, b.name)) })
	return all, nil
}

// checkScenarios returns an error if a scenario that a continued hunt would run is damaged. Later code can therefore rely on them.
func (s *State) checkScenarios() error {
	var texts []string
	for _, o := range s.Overruns {
		texts = append(texts, o.Scenario)
	}
	for _, f := range s.outcomes() {
		if f.Provoked != "" {
			texts = append(texts, f.Provoked)
		}
	}
	for _, text := range texts {
		if _, err := parseStored(text); err != nil {
			return err
		}
	}
	return nil
}

func parseStored(scenario string) (*scenarios.Scenario, error) {
	return (&study.Case{Scenario: scenario}).Parse()
}

func (s Store) folder(h *State) string { return filepath.Join(s.Root, huntsFolder, h.name) }

// fileOf returns the path of a file of a run.
func (s Store) fileOf(run, name string) string { return filepath.Join(s.Root, scenarioName, run, name) }

// provokedExtension is that of the file with Finding.Provoked.
const provokedExtension = ".compared.yaml"

// path is that of a finding's scenario (".yaml") or text (".md").
func (s Store) path(h *State, f *Finding, extension string) string {
	return filepath.Join(s.folder(h), f.file()+extension)
}

// save writes a hunt's state, and the scenarios of its findings.
func (s Store) save(h *State) error {
	errs := []error{jsonfile.Write(campaign.Save, filepath.Join(s.folder(h), stateFile), h)}
	for _, a := range h.Programs.Changed {
		errs = append(errs, campaign.Save(s.changedPath(h, a), []byte(a.Scenario)))
	}
	if len(h.Findings)+len(h.Programs.Changed) > 0 {
		errs = append(errs, campaign.Save(s.acceptPath(h), []byte(h.proposals())))
	}
	for _, f := range h.Findings {
		errs = append(errs, campaign.Save(s.path(h, f, ".yaml"), f.fileText(h.Simulated)))
		if f.Provoked != "" {
			errs = append(errs, campaign.Save(s.path(h, f, provokedExtension), []byte(f.Provoked)))
		}
		if f.Test != "" {
			errs = append(errs, campaign.Save(s.path(h, f, testExtension), []byte(f.Test)))
		}
	}
	return errors.Join(errs...)
}

// removeFiles removes those of a finding that has turned out to be another one, or has got another name.
func (s Store) removeFiles(h *State, f *Finding) {
	for _, extension := range []string{".yaml", ".md", testExtension, provokedExtension} {
		_ = os.Remove(s.path(h, f, extension)) // it may not have been written yet
	}
}

// removeRuns removes runs of hunts, except some.
func (s Store) removeRuns(ids, except []string) error {
	for _, id := range ids {
		if id == "" || slices.Contains(except, id) {
			continue
		}
		if err := store.Remove(filepath.Join(s.Root, scenarioName, filepath.Base(id))); err != nil {
			return &campaign.Error{Exit: reports.ExitEnvironment, Err: err}
		}
	}
	return nil
}

// tested names the hunt's store for a reader. Target has the path of a target file, which says little: "raft (whitewater/target.yaml)".
func (s *State) tested() string {
	if !scenarios.IsTargetFile(s.Target) || s.Store == "" || s.Store == s.Target || s.Store+filepath.Ext(s.Target) == filepath.Base(s.Target) {
		return s.Target
	}
	return s.Store + " (" + s.Target + ")"
}
