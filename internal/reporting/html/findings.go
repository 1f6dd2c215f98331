package html

import (
	"io"
	"path/filepath"
	"strconv"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/reporting/cause"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
)

// Findings is what hunts have found, for their page.
type Findings struct {
	Findings []Finding
	Accepted []Accepted
	Hunts    []Hunt
}

// Finding is a bug across hunts.
type Finding struct {
	Title        string
	Status       string // "new", "still there", "not seen again", or "gone"
	Why          string // it has this status; "" = the status says it all
	Target       string // that showed it last
	First        string
	Takes        string // what it takes, in one line
	Consequences []string
	Known        *verdict.KnownBug
	Evidence     string // for Known

	Steps []story.Step // that led to it; nil = its run wasn't simulated, or is gone
	Cause *cause.Cause // nil = it hasn't been explained

	Shown, Runs       int // of the hunts that found it
	Ops               int // of its scenario
	Faults            []string
	Shrunk            bool
	SeedsShown, Seeds int // of its scenario's other seeds

	Scenario, GoTest, Report string // paths; "" = there is no such file
	Regression               string // what Scenario can confirm as a regression test; "" = it isn't one
	TestCommand              string // runs Scenario
	Command                  string // repeats the run of Report
	Issue                    string // a bug report in Markdown
}

// Accepted is a finding that its users know of. All its texts are theirs.
type Accepted struct {
	Title, Reason, Link string
	Target              string // that showed it last
	Shown, Runs         int
}

// Hunt is a row of the table of hunts.
type Hunt struct {
	Target                     string
	Began                      time.Time
	Seed                       uint64
	Tested                     time.Duration
	Runs, Situations, Findings int
	Verdict, Reason            string     // of its last call; "" = not known
	Notes                      [][]string // about its search, with a label and a sentence each
	Untested                   []string   // what its machine couldn't test, with the reasons
}

// findingsPage is the page as its template sees it.
type findingsPage struct {
	Rows     []findingRow
	Accepted []Accepted
	Hunts    []Hunt
	Last     Hunt   // the newest
	Counts   []fact // by status
	Tone     string
}

type findingRow struct {
	Finding
	Number       int
	Result       string // its sign and color
	Cause        *causeView
	ScenarioName string
}

// WriteFindings writes the page of findings that is kept in a folder: from there it leads to their files.
func WriteFindings(w io.Writer, all Findings, folder string) error {
	page := findingsPage{Accepted: all.Accepted, Hunts: all.Hunts, Tone: "good"}
	if n := len(all.Hunts); n > 0 {
		page.Last = all.Hunts[n-1]
	}
	if page.Last.Verdict != "" && page.Last.Verdict != "pass" { // it may have failed without a finding
		page.Tone = "open"
	}
	counts := map[string]int{}
	for i, f := range all.Findings {
		row := findingRow{Finding: f, Number: i + 1, Result: "fail", Cause: newCauseView(f.Cause), ScenarioName: filepath.Base(f.Scenario)}
		row.Scenario, row.GoTest, row.Report = address(folder, f.Scenario), address(folder, f.GoTest), address(folder, f.Report)
		switch {
		case f.Status == "gone":
			row.Result = "pass"
		case f.Status == "not seen again":
			row.Result = "unknown"
			if page.Tone == "good" {
				page.Tone = "open"
			}
		default:
			page.Tone = "bad"
		}
		counts[f.Status]++
		page.Rows = append(page.Rows, row)
	}
	for _, status := range []string{"new", "still there", "not seen again", "gone"} {
		page.Counts = append(page.Counts, fact{Key: status, Value: strconv.Itoa(counts[status])})
	}
	return write(w, "findings.gohtml", "", page, []byte("null"), "story.css")
}
