package listing

import (
	"html"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/search/hunt"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/glob"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/store"
)

// The kinds of campaigns.
const (
	Hunt       = "hunt"
	Matrix     = "matrix"
	Comparison = "comparison"
)

// ComparisonFile is the page that a comparison of two builds leaves in the folder of its last run.
const ComparisonFile = "comparison.html"

// Campaign is a stored command with one result for several runs.
type Campaign struct {
	Kind string
	// Name identifies it within its kind: the folder of a hunt, the page of a matrix without its extension, or the last run of a comparison.
	Name    string
	Title   string // "matrix nightly.yaml"
	Verdict string // "" = it has none yet
	Tone    string // the color of the verdict: "good", "bad", or "open"
	Time    time.Time
	Runs    []string // as SCENARIO/ID; some may have been removed

	// Only hunts have the rest.
	Running  bool
	Tried    int
	Findings []hunt.Listed
}

// Campaigns returns the hunts, matrices, and comparisons of the directory, the newest first. runs are the result of Runs. If the hunts
// can't be read, it returns the others with the error.
func (d *Directory) Campaigns(runs []Run) ([]Campaign, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	all, err := d.readHunts()
	pages := map[string]pageReading{}
	for _, file := range matrixPages(d.Root) {
		pages[file] = d.readPage(file, linkedRuns)
		e := pages[file].Campaign
		e.Kind, e.Name = Matrix, strings.TrimSuffix(filepath.Base(file), ".html")
		e.Time, _ = time.Parse("20060102T150405Z", e.Name[strings.LastIndex(e.Name, "-")+1:]) // a page that was renamed comes last
		all = append(all, e)
	}
	for _, r := range runs {
		if !r.read.hasComparison() {
			continue
		}
		file := filepath.Join(r.Path, ComparisonFile)
		pages[file] = d.readPage(file, func(page []byte) []string { return namedRuns(page, r.Scenario) })
		e := pages[file].Campaign
		e.Kind, e.Name, e.Title, e.Time = Comparison, r.Ref(), "comparison of "+r.Scenario, r.Time
		all = append(all, e)
	}
	d.pages = pages
	all = slices.DeleteFunc(all, func(e Campaign) bool { return e.Kind != Hunt && e.Verdict == "" }) // they aren't our pages
	slices.SortStableFunc(all, func(a, b Campaign) int { return b.Time.Compare(a.Time) })
	return all, err
}

// huntsReading is what was read of the hunts, and the state of their files then.
type huntsReading struct {
	stamps []Stamp
	all    []hunt.Overview
	err    error
}

func (d *Directory) readHunts() (all []Campaign, err error) {
	hunts := d.Hunts()
	stamps := []Stamp{StampOf(hunts.Page())} // a replay of a finding changes only that
	for _, file := range glob.In(hunts.Folder(), "*/"+store.HuntFile) {
		stamps = append(stamps, StampOf(file))
	}
	if !slices.Equal(stamps, d.hunts.stamps) {
		d.hunts.stamps = stamps
		d.hunts.all, d.hunts.err = hunts.Overviews()
	}
	for _, h := range d.hunts.all {
		all = append(all, Campaign{
			Kind: Hunt, Name: h.Name, Title: "hunt in " + h.Target, Verdict: h.Verdict, Tone: huntTone(h.Verdict), Time: h.Began, Runs: h.Runs,
			Running: h.Verdict == "" && hunts.Running(h.Name), Tried: h.Tried, Findings: h.Findings,
		})
	}
	return all, d.hunts.err
}

func huntTone(verdict string) string {
	switch verdict {
	case summary.Word(summary.ExitPass):
		return "good"
	case summary.Word(summary.ExitViolation), summary.Word(summary.ExitInternal):
		return "bad"
	}
	return "open"
}

func matrixPages(root string) []string { return glob.In(root, "matrix-*.html") }

// pageReading is what was read of the page of a matrix or a comparison, and its state then.
type pageReading struct {
	stamp Stamp
	Campaign
}

var pageHead = regexp.MustCompile(`<title>([A-Z ]+) · (.*)</title>(?s:.*?)<div class="verdict (good|bad|open)`)

// readPage reads the verdict, the title, and the runs of a page, because that is all that a matrix or a comparison stores of itself.
func (d *Directory) readPage(file string, runsIn func(page []byte) []string) pageReading {
	now := pageReading{stamp: StampOf(file)}
	if before, ok := d.pages[file]; ok && before.stamp == now.stamp {
		return before
	}
	page := readRegular(file)
	if head := pageHead.FindSubmatch(page); head != nil {
		now.Verdict, now.Title, now.Tone, now.Runs = string(head[1]), html.UnescapeString(string(head[2])), string(head[3]), runsIn(page)
	}
	return now
}

// readRegular returns nil if a file can't be read, or if it is a link, which may lead out of the directory.
func readRegular(file string) []byte {
	if info, err := os.Lstat(file); err != nil || !info.Mode().IsRegular() {
		return nil
	}
	data, _ := os.ReadFile(file)
	return data
}

var runCell = regexp.MustCompile(`>(\d{8}T\d{6}Z-[0-9a-f]{4})<`)

// namedRuns returns the runs in the tables of a comparison.
func namedRuns(page []byte, scenario string) (refs []string) {
	for _, cell := range runCell.FindAllSubmatch(page, -1) {
		refs = distinct.Append(refs, scenario+"/"+string(cell[1]))
	}
	return refs
}
