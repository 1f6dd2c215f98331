package specimens

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/internal/findings/known"
	"github.com/whitewater-kv/whitewater/internal/search/probe"
	"github.com/whitewater-kv/whitewater/reports"
)

// File has a line for every search for a specimen. It is in the store.
const File = "specimens.jsonl"

// simulatedFile has the searches in simulated time.
const simulatedFile = "specimens-simulated.jsonl"

// Search is the result of a search for a bug.
type Search struct {
	Bug          int       `json:"bug"` // issue number
	Advisory     string    `json:"advisory,omitempty"`
	Release      string    `json:"release"`
	FixedIn      string    `json:"fixed_in"`
	Scenario     string    `json:"scenario"`
	Seed         uint64    `json:"seed"` // of the first run
	Program      string    `json:"program"`
	Time         time.Time `json:"time"`
	Runs         int       `json:"runs"` // of the release with the bug
	Seconds      float64   `json:"seconds"`
	Operations   int       `json:"operations"`
	Finding      string    `json:"finding,omitempty"` // "" = not found
	Run          string    `json:"run,omitempty"`     // the run that shows it
	FixedRuns    int       `json:"fixed_runs"`
	FixedFound   int       `json:"fixed_found,omitempty"`   // runs of the fixed release that show the bug, too
	FixedFinding string    `json:"fixed_finding,omitempty"` // what they show
}

// id is that of the bug.
func (f *Search) id() string { return (&known.Bug{Issue: f.Bug, Advisory: f.Advisory}).ID() }

// add counts a run of the release with the bug, or of the fixed one.
func (f *Search) add(b *known.Bug, r campaign.Result, answer probe.Answer) {
	sum, finding := r.Summary, ""
	if answer.Sighting != nil {
		finding = answer.Sighting.Why
	}
	if r.Scenario.Target.Etcd == b.Specimen.Bad {
		f.Runs++
		f.Seconds += r.Took.Round(100 * time.Millisecond).Seconds()
		f.Operations += sum.Total
		f.Finding = finding
	} else {
		f.FixedRuns++
		if finding != "" {
			f.FixedFound++
		}
		f.FixedFinding = cmp.Or(f.FixedFinding, finding)
	}
	if finding != "" {
		f.Run = sum.Meta.Run
	}
}

func (f *Search) exit() int {
	switch {
	case f.FixedFinding != "":
		return reports.ExitViolation
	case f.Finding == "":
		return reports.ExitUnknown
	}
	return reports.ExitPass
}

// Read reads a file of searches.
func Read(path string) (all []Search, err error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	lines := bufio.NewScanner(bytes.NewReader(data))
	lines.Buffer(nil, 1<<20)
	for n := 1; lines.Scan(); n++ {
		if len(bytes.TrimSpace(lines.Bytes())) == 0 {
			continue
		}
		var f Search
		if err := json.Unmarshal(lines.Bytes(), &f); err != nil {
			return nil, fmt.Errorf("%s:%d: expected a line that `specimens run` wrote: %w", path, n, err)
		}
		all = append(all, f)
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return all, nil
}

// text is the result of a search.
func (f *Search) text() string {
	switch {
	case f.FixedFinding != "":
		return fmt.Sprintf("✗ etcd %s: the fixed release %s has it, too: %s\n  run %s\n", f.id(), f.FixedIn, f.FixedFinding, f.Run)
	case f.Finding == "":
		return fmt.Sprintf("? etcd %s: not found in %s in %s, %.0f s, and %d operations\n",
			f.id(), f.Release, verdict.Count(f.Runs, "run"), f.Seconds, f.Operations)
	case f.FixedIn == "":
		return fmt.Sprintf("✓ etcd %s: found in %s in run %d, after %.0f s and %d operations; no release has fixed it yet\n  %s\n  run %s\n",
			f.id(), f.Release, f.Runs, f.Seconds, f.Operations, f.Finding, f.Run)
	default:
		return fmt.Sprintf("✓ etcd %s: found in %s in run %d, after %.0f s and %d operations; not in %s of %s\n  %s\n  run %s\n",
			f.id(), f.Release, f.Runs, f.Seconds, f.Operations, verdict.Count(f.FixedRuns, "run"), f.FixedIn, f.Finding, f.Run)
	}
}
