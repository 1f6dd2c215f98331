package hunt

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/harness/campaign/probe"
	"github.com/whitewater-kv/whitewater/internal/search/bisect"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// Retest is the strategy that finds out whether another build of the store still has a finding, and adds the answer to the finding's hunt.
type Retest struct {
	// Probe needs the finding's scenario, with the build to test.
	probe.Probe
	Trial Trial

	store    Store
	hunt     *State
	finding  *Finding
	unjudged string           // the first run that says nothing about the finding, and why
	violated *campaign.Result // the first with another violation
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
			p := probe.Probe{Bug: probe.Bug{Symptom: &f.Symptom, Checks: []string{f.Check}}, Elsewhere: probe.Rate{Shown: f.Shown, Runs: f.Seeds}}
			return &Retest{Probe: p, store: s, hunt: h, finding: f, Trial: Trial{Finding: f.Number, Chance: 1}}, nil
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
	original, missing := os.ReadFile(s.fileOf(f.Run, harness.ScenarioFile))
	return err == nil && missing == nil && bytes.Equal(seedLine.ReplaceAll(own, nil), seedLine.ReplaceAll(original, nil))
}

var seedLine = regexp.MustCompile(`(?m)^seed: \d+$`)

// Next implements campaign.Strategy.
func (t *Retest) Next() (campaign.Job, bool) {
	if t.Done() {
		return campaign.Job{}, false
	}
	return t.Probe.Next(), true
}

// Record implements campaign.Strategy.
func (t *Retest) Record(r campaign.Result) error {
	if r.Summary == nil && r.Interrupted {
		return nil
	}
	if r.Err != nil {
		return r.Err
	}
	sum, answer := r.Summary, t.Probe.Record(r)
	t.Trial.Version, t.Trial.Seeds = cmp.Or(t.Trial.Version, sum.Meta.Version), t.Runs
	shown, keep := answer.Outcome == bisect.Present, false
	if shown {
		t.Trial.Run = cmp.Or(t.Trial.Run, sum.Meta.Run)
	}
	if answer.Outcome == bisect.Unknown && t.unjudged == "" {
		t.unjudged, keep = sum.Meta.Run+": "+answer.Reason, true
	}
	if r.Violated() && !shown && t.violated == nil {
		t.violated, keep = &r, true
	}
	if keep {
		return nil
	}
	return t.store.removeRuns([]string{sum.Meta.Run}, []string{t.Trial.Run})
}

// Conclude implements campaign.Strategy.
func (t *Retest) Conclude(signal int) (campaign.Outcome, error) {
	f, trial := *t.finding, &t.Trial
	trial.Chance = t.Elsewhere.ChanceOfMissing(trial.Seeds)
	exit := map[string]int{statusThere: reports.ExitViolation, statusUnsure: reports.ExitUnknown}[trial.status()]
	text := fmt.Sprintf("%s: %s\n%s\n", strings.ToUpper(trial.status()), f.Title, trial)
	if trial.Run != "" {
		text += "run " + trial.Run + " shows it\n"
	} else {
		text += fmt.Sprintf("on %s, %d of %d other seeds showed it\n", t.hunt.tested(), f.Shown, f.Seeds)
	}
	if t.Unjudged > 0 {
		text += fmt.Sprintf("%s had no verdict on it, such as run %s\n", verdict.Count(t.Unjudged, "seed"), t.unjudged)
	}
	if r := t.violated; r != nil {
		exit, text = reports.ExitViolation, text+fmt.Sprintf("run %s has another violation: %s\n", r.Summary.Meta.Run, r.Reason())
	}
	trials, problem := t.save()
	if f.nameByReleases(t.hunt.Version, trialsOf(&f, trials)); f.Known != nil {
		text += "it is " + f.known() + "\n"
	}
	return campaign.Outcome{Exit: summary.Worst(exit, signal), Text: text, Document: trial, Problem: problem}, nil
}

// save adds the trial to those of the hunt, and returns all.
func (t *Retest) save() ([]Trial, error) {
	if t.Trial.Seeds == 0 {
		return nil, nil
	}
	err := campaign.Append(filepath.Join(t.store.folder(t.hunt), trialsFile), t.Trial)
	if err = errors.Join(err, t.store.Publish()); err != nil {
		return nil, err
	}
	return t.store.trials(t.hunt)
}

func (t Trial) status() string {
	switch {
	case t.Run != "":
		return statusThere
	case t.Chance <= goneBelow:
		return statusGone
	}
	return statusUnsure
}

// String says what the trial has shown.
func (t Trial) String() string {
	if t.Run != "" {
		return fmt.Sprintf("a replay on %s showed it within %s", t.Target, verdict.Count(t.Seeds, "seed"))
	}
	return fmt.Sprintf("a replay on %s didn't show it with %s; %s", t.Target, verdict.Count(t.Seeds, "seed"), doubt(t.Chance))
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
