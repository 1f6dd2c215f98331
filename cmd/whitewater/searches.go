package main

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/whitewater-kv/whitewater/checker/known"
	"github.com/whitewater-kv/whitewater/internal/escape"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// searchesFile has a line for every search for a specimen. It is in the store.
const searchesFile = "specimens.jsonl"

// searched is the result of a search for a bug.
type searched struct {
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
func (f *searched) id() string { return (&known.Bug{Issue: f.Bug, Advisory: f.Advisory}).ID() }

// add counts a run of the release with the bug, or of the fixed one.
func (f *searched) add(b *known.Bug, bad bool, sum *reports.Summary, took time.Duration) {
	finding := ""
	for i := range sum.Checks {
		if text, ok := b.Shown(&sum.Checks[i]); ok && finding == "" {
			finding = cmp.Or(text, sum.Checks[i].Checker)
		}
	}
	if bad {
		f.Runs++
		f.Seconds += took.Round(100 * time.Millisecond).Seconds()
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

func (f *searched) code() int {
	switch {
	case f.FixedFinding != "":
		return reports.ExitViolation
	case f.Finding == "":
		return reports.ExitUnknown
	}
	return reports.ExitPass
}

// store adds the search to a file.
func (f *searched) store(path string) error {
	line, err := json.Marshal(f)
	if err != nil {
		return err
	}
	if err := makeFolder(filepath.Dir(path)); err != nil {
		return err
	}
	return appendTo(path, func(file *os.File) error {
		_, err := file.Write(append(line, '\n'))
		return err
	})
}

// readSearches reads a file of searches.
func readSearches(path string) (all []searched, err error) {
	data, err := os.ReadFile(path)
	if err != nil {
		return nil, usage(err)
	}
	lines := bufio.NewScanner(bytes.NewReader(data))
	lines.Buffer(nil, 1<<20)
	for n := 1; lines.Scan(); n++ {
		if len(bytes.TrimSpace(lines.Bytes())) == 0 {
			continue
		}
		var f searched
		if err := json.Unmarshal(lines.Bytes(), &f); err != nil {
			return nil, usagef("%s:%d: expected a line that `specimens run` wrote: %v", path, n, err)
		}
		all = append(all, f)
	}
	if err := lines.Err(); err != nil {
		return nil, usagef("%s: %v", path, err)
	}
	return all, nil
}

func specimensTable(a *app) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "table [FILE]",
		Short: "Summarize recorded searches in a Markdown table",
		Args:  cobra.MaximumNArgs(1),
	}
	root := storeFlag(cmd)
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		path := filepath.Join(*root, searchesFile)
		if len(args) > 0 {
			path = args[0]
		}
		all, err := readSearches(path)
		if err != nil {
			return err
		}
		return writeSearches(a.out, all)
	}
	return cmd
}

// writeSearches writes a row for each specimen that was searched for. Searches without success count as longer than all others.
func writeSearches(w io.Writer, all []searched) error {
	out := bufio.NewWriter(w)
	fmt.Fprintln(out, "| etcd | fixed in | bug | scenario | found | median time | example of a finding | fixed release |")
	fmt.Fprintln(out, "|---|---|---|---|---|---|---|---|")
	for i := range known.All {
		b := &known.All[i]
		var times []float64
		successes, clean, fixed, example := 0, 0, 0, ""
		for _, f := range all {
			if f.id() != b.ID() {
				continue
			}
			seconds := f.Seconds
			if f.Finding == "" {
				seconds = -1
			} else {
				successes++
				example = f.Finding // of the newest search
			}
			times = append(times, seconds)
			fixed += f.FixedRuns
			clean += f.FixedRuns - f.FixedFound
		}
		if len(times) == 0 {
			continue
		}
		fixedIn, without := b.Specimen.Good, fmt.Sprintf("%d of %d runs without it", clean, fixed)
		if b.Open() {
			fixedIn, without = "open", "–"
		}
		fmt.Fprintf(out, "| %s | %s | [%s](%s): %s | `%s` | %d of %d | %s | %s | %s |\n", b.Specimen.Bad, fixedIn, b.ID(), b.URL(),
			b.Title, b.Specimen.Scenario, successes, len(times), medianTime(times), escape.Markdown(summary.Clip(example, 160)), without)
	}
	return out.Flush()
}

// medianTime is the median of times in seconds, of which negative ones stand for searches without success.
func medianTime(times []float64) string {
	slices.SortFunc(times, func(a, b float64) int {
		if (a < 0) != (b < 0) {
			return cmp.Compare(b, a)
		}
		return cmp.Compare(a, b)
	})
	if median := times[len(times)/2]; median >= 0 {
		return fmt.Sprintf("%.0f s", median)
	}
	return "not found"
}
