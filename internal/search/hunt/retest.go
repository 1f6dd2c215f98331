package hunt

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/search/regression"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// Retest is the strategy that runs the regression test of a finding on another build of the store, and adds the answer to the finding's hunt.
type Retest struct {
	regression.Suite
	Trial Trial

	store   Store
	hunt    *State
	finding *Finding
}

// Trial is the result of a retest. The caller sets Target and At.
type Trial struct {
	Finding int       `json:"finding"`
	Target  string    `json:"target"`
	Version string    `json:"version"`
	At      time.Time `json:"at"`
	Seeds   int       `json:"seeds"`         // that were tried and judged
	Run     string    `json:"run,omitempty"` // that showed the finding; "" = none did
	Chance  float64   `json:"chance"`        // that so many seeds miss the finding if it is still there
	// Status also says whether another bug has shown; "" = an earlier release has made the trial.
	Status regression.Status `json:"status,omitempty"`
}

// trialDocument is a retest's result for programs.
type trialDocument struct {
	Schema string `json:"schema"`
	*Trial
}

const trialsFile = "replays.jsonl"

// Retest returns a retest of the finding that a run shows, or nil if the run is neither that of a finding nor a replay of it.
func (s Store) Retest(run *store.Run) (*Retest, error) {
	if filepath.Base(filepath.Dir(run.Path())) != scenarioName {
		return nil, nil
	}
	hunts, err := s.hunts()
	for _, h := range hunts {
		if i := slices.IndexFunc(h.Findings, func(f *Finding) bool { return s.repeats(run, f) }); i >= 0 {
			f := h.Findings[i]
			scenario, err := f.RegressionTest(h.Simulated)
			if err != nil {
				return nil, fmt.Errorf("the scenario of finding %d in %s: %w", f.Number, s.folder(h), err)
			}
			suite := regression.Suite{Tests: []*regression.Test{{Name: s.path(h, f, ".yaml"), Scenario: scenario}}}
			return &Retest{Suite: suite, store: s, hunt: h, finding: f, Trial: Trial{Finding: f.Number, Chance: 1}}, nil
		}
	}
	return nil, err
}

// repeats reports whether a run is that of a finding, or has its scenario with any seed. A replay becomes the latest run, and without this,
// `replay latest` would judge a fix by a single seed.
func (s Store) repeats(run *store.Run, f *Finding) bool {
	if f.Run == run.ID() {
		return true
	}
	own, err := run.Read(harness.ScenarioFile)
	if err == nil && f.isTestedBy(own) {
		return true
	}
	original, missing := os.ReadFile(s.fileOf(f.Run, harness.ScenarioFile))
	return err == nil && missing == nil && bytes.Equal(seedLine.ReplaceAll(own, nil), seedLine.ReplaceAll(original, nil))
}

// isTestedBy reports whether a scenario is the finding's regression test, with any seed and any build.
func (f *Finding) isTestedBy(text []byte) bool {
	ran, err := scenarios.Parse(harness.ScenarioFile, text, scenarios.Names{})
	if err != nil || ran.Finding.Title != f.Title {
		return false
	}
	test, err := f.RegressionTest(ran.Finding.Simulated)
	return err == nil && reflect.DeepEqual([]any{ran.Finding, ran.Faults, ran.Load}, []any{test.Finding, test.Faults, test.Load})
}

var seedLine = regexp.MustCompile(`(?m)^seed: \d+$`)

// Conclude implements campaign.Strategy.
func (t *Retest) Conclude(signal int) (campaign.Outcome, error) {
	o, err := t.Suite.Conclude(signal)
	f, test, trial := *t.finding, t.Tests[0], &t.Trial
	trial.Version, trial.Seeds, trial.Chance, trial.Status = test.Version, test.Rate.Runs, test.Chance(), test.Status()
	if failure := test.Failure(); failure != nil {
		trial.Run = failure.Meta.Run
	}
	trials, problem := t.save()
	f.nameByReleases(t.hunt.Version, trialsOf(&f, trials))
	if f.Known != nil {
		o.Text += "  known   " + f.known() + "\n"
	}
	o.Document, o.Problem = trialDocument{"whitewater/retest/1", trial}, errors.Join(o.Problem, problem)
	return o, err
}

// Export writes the concluded retest as "junit", "json", or "markdown".
func (t *Retest) Export(w io.Writer, format, folder string) error {
	if format == "json" {
		return layout.JSON(w, t.Trial)
	}
	return t.Suite.Export(w, format, folder)
}

// save adds the trial to those of the hunt, and returns all.
func (t *Retest) save() ([]Trial, error) {
	if t.Trial.Seeds == 0 {
		return nil, nil
	}
	err := campaign.Append(filepath.Join(t.store.folder(t.hunt), trialsFile), t.Trial)
	if err = errors.Join(err, t.store.publish()); err != nil {
		return nil, err
	}
	return t.store.trials(t.hunt)
}

func (t Trial) status() string {
	switch {
	case t.Run != "":
		return statusThere
	case t.Chance <= regression.FixedBelow:
		return statusGone
	}
	return statusUnsure
}

// String says what the trial has shown.
func (t Trial) String() string {
	if t.Run != "" {
		return fmt.Sprintf("a replay on %s reproduced it within %s", t.Target, verdict.Count(t.Seeds, "seed"))
	}
	return fmt.Sprintf("a replay on %s didn't reproduce it with %s; %s", t.Target, verdict.Count(t.Seeds, "seed"), doubt(t.Chance))
}

// trials returns those of a hunt's findings.
func (s Store) trials(h *State) (all []Trial, err error) {
	path := filepath.Join(s.folder(h), trialsFile)
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for lines := json.NewDecoder(bytes.NewReader(data)); err == nil && lines.More(); {
		var t Trial
		err = lines.Decode(&t)
		all = append(all, t)
	}
	if err != nil {
		return nil, &campaign.Error{Exit: reports.ExitEnvironment, Err: fmt.Errorf("read %s: %w", path, err)}
	}
	return all, nil
}

func trialsOf(f *Finding, all []Trial) []Trial {
	return slices.DeleteFunc(slices.Clone(all), func(t Trial) bool { return t.Finding != f.Number })
}
