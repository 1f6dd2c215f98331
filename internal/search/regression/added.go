package regression

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/internal/search/blame"
	"github.com/whitewater-kv/whitewater/internal/seed"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// A test whose failure rate is poorly known measures more seeds when it meets a build that has the bug.
//
// Only a failure proves that a build has the bug. But the seeds up to that failure can't count: calls without any failure would be missing
// from the sum, and the first seed was even chosen because it fails. So a test only counts the seeds that it starts after its first failure,
// and it counts all of those. When it stops doesn't matter, because ChanceOfMissing is a posterior probability.

const (
	// A rate is known well enough if it has settledFailures, or if it confirms a fix within settledSeeds.
	settledFailures, settledSeeds = 5, 30
	// maxAddedSeeds is how many seeds one call measures, unless the user has set the number of seeds.
	maxAddedSeeds = 20
	// ratesFolder is the subdirectory of Suite.Root with a file of added seeds for each test.
	ratesFolder = "rates"
)

// addedSeeds are the seeds that were measured after a finding's file was written.
type addedSeeds struct {
	path        string      // of their file; "" = the test has none
	before, now blame.Count // of earlier calls, and of this one
	drawn       map[uint64]bool
}

// addedSeed is a line of that file.
type addedSeed struct {
	Seed   uint64 `json:"seed"`
	Failed bool   `json:"failed"`
}

// openAdded reads the seeds of earlier calls. They only apply in the mode in which the finding was recorded.
func (t *Test) openAdded(root string) error {
	if t.FallbackMode != "" || t.Scenario.Finding.Simulated != t.Simulated {
		return nil
	}
	path := filepath.Join(root, ratesFolder, identify(t.Scenario)+".jsonl")
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	var before blame.Count
	counted := map[uint64]bool{} // calls that run at the same time draw the same seeds
	for lines := json.NewDecoder(bytes.NewReader(data)); err == nil && lines.More(); {
		var line addedSeed
		err = lines.Decode(&line)
		if !counted[line.Seed] {
			before.Add(line.Failed)
		}
		counted[line.Seed] = true
	}
	if err != nil {
		return &campaign.Error{Exit: reports.ExitEnvironment, Err: fmt.Errorf("read %s: %w; remove it to continue without its seeds", path, err)}
	}
	t.added = addedSeeds{path: path, before: before, drawn: map[uint64]bool{}}
	return nil
}

// identify names a test by the conditions of its failure rate, so a copy of its file has the same name. The recorded rate is part of the
// name: once the user has written the sum into the file, the added seeds no longer apply.
func identify(s *scenarios.Scenario) string {
	parts := conditionsOf(s)
	parts.Finding = s.Finding
	parts.Finding.Build = ""
	return fmt.Sprintf("%.12x", sha256.Sum256(parts.Brief()))
}

// wantsMeasuring reports whether the test's next seed should add to its failure rate.
func (t *Test) wantsMeasuring() bool {
	if t.added.path == "" || t.Rate.Shown == 0 || t.UntilFail || t.OtherSettings {
		return false
	}
	rate := plus(t.recorded(), t.added.now)
	settled := rate.Shown >= settledFailures || SeedsNeeded(rate) <= settledSeeds
	if t.Seeds > 0 {
		return !settled && t.begun < t.Seeds
	}
	return !settled && len(t.added.drawn) < maxAddedSeeds
}

// draw returns a seed that isn't in a rate yet. Other measurements use seeds near the scenario's own, and these are spread far beyond them.
// The rate grows with each call, so the next call draws other seeds.
func (a *addedSeeds) draw(own uint64, rate blame.Count) uint64 {
	const first, count = 1 << 32, 1 << 48
	drawn := first + seed.Seed(own).Stream("added seeds", rate.Runs, len(a.drawn)).Uint64N(count)
	a.drawn[drawn] = true
	return drawn
}

// addSeed counts and saves a run if its seed was drawn for the rate. One without a verdict counts as a pass, which can only understate the rate.
// So does one that only fails another check than the finding's, because that may be a second, more frequent bug.
func (t *Test) addSeed(r campaign.Result) error {
	if !t.added.drawn[r.Scenario.Seed] || r.Interrupted || r.Summary == nil {
		return nil
	}
	checks := t.Scenario.Finding.Checks
	ofOtherCheck := func(s symptom.Symptom) bool { return len(checks) > 0 && !slices.Contains(checks, s.Check) }
	failed := t.hasSymptom(slices.DeleteFunc(slices.Clone(r.Summary.Symptoms), ofOtherCheck))
	t.added.now.Add(failed)
	return campaign.Append(t.added.path, addedSeed{r.Scenario.Seed, failed})
}

// addedRows says what added seeds have made of the failure rate, and how to keep that.
func (t *Test) addedRows() [][]string {
	added := plus(t.added.before, t.added.now)
	if added.Runs == 0 {
		return nil
	}
	rate := plus(rateOf(t.Scenario.Finding), added)
	worth := "that is still too rare to confirm a fix"
	if Decidable(rate) {
		worth = "a fix is confirmed after " + verdict.Count(SeedsNeeded(rate), "seed")
	}
	return [][]string{
		{"rate", fmt.Sprintf("%v seeds fail, counting the %d in %s; %s", rate, added.Runs, t.added.path, worth)},
		{"", fmt.Sprintf("to use this rate elsewhere, set `failures: %d` and `runs: %d` in the test", rate.Shown, rate.Runs)},
	}
}

func plus(a, b blame.Count) blame.Count {
	return blame.Count{Shown: a.Shown + b.Shown, Runs: a.Runs + b.Runs}
}
