package serve

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/reporting/listing"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Run is a run in the list, for people and for programs.
type Run struct {
	Scenario   string    `json:"scenario"`
	ID         string    `json:"id"`
	Path       string    `json:"path"`
	URL        string    `json:"url"`
	Time       time.Time `json:"time"`
	State      string    `json:"state"`   // "running", "finished", "unfinished"
	Verdict    string    `json:"verdict"` // as in verdict.json; "" if it was not judged
	ExitCode   int       `json:"exit_code"`
	Title      string    `json:"title,omitempty"` // of the violation
	Reason     string    `json:"reason,omitempty"`
	Seed       uint64    `json:"seed,omitempty"`
	Target     string    `json:"target,omitempty"` // "etcd 3.7.3 × 5"
	Seconds    float64   `json:"seconds,omitempty"`
	Ops        int64     `json:"ops,omitempty"`
	Throughput float64   `json:"throughput,omitempty"`
	Faults     int       `json:"faults"`
	Bytes      int64     `json:"bytes"`
	// Settings are those in which the runs of its scenario differ, and PartOf leads to its finding or campaign. Live data has neither.
	Settings map[string]string `json:"settings,omitempty"`
	PartOf   []link            `json:"part_of,omitempty"`
}

// link leads to another page of the site.
type link struct {
	Text string `json:"title"`
	URL  string `json:"url"`
}

// What stands in the place of a verdict.
const (
	running    = "RUNNING"
	notChecked = "NOT CHECKED"
)

func newRun(stored listing.Run) Run {
	d := stored.Document()
	r := Run{
		Scenario: stored.Scenario, ID: stored.ID, Path: stored.Path, URL: address(stored.Scenario, stored.ID), Time: stored.Time, State: "finished",
		Verdict: stored.Verdict, ExitCode: stored.ExitCode, Title: d.Title, Reason: d.Reason, Seed: d.Seed, Seconds: d.Seconds, Faults: d.FaultCount(),
		Bytes: stored.Bytes(), Settings: stored.Settings,
	}
	if listing.FromOtherVersion(stored.Entry) {
		r.Verdict, r.ExitCode, r.Reason = "", 0, listing.VerdictOf(stored.Entry)
	}
	switch {
	case stored.Running:
		r.State = "running"
	case !stored.Finished:
		r.State = "unfinished"
	}
	if r.Target = d.Target.Name; d.Target.Nodes > 0 && r.Target != "" {
		version := strings.TrimPrefix(d.Target.Version+" ", d.Target.Name+" ") // some stores repeat their name there
		r.Target = fmt.Sprintf("%s %s× %d", d.Target.Name, version, d.Target.Nodes)
	}
	for _, op := range d.Ops {
		r.Ops += op.OK + op.Fail + op.Info
	}
	r.Throughput = d.Fidelity.Achieved // runs of earlier versions have it too
	return r
}

// wordsOf is Run.Words for a run whose details haven't been read.
func wordsOf(stored listing.Run) string {
	if listing.FromOtherVersion(stored.Entry) {
		return notChecked
	}
	return words(stored.Verdict, stored.Running)
}

// Words is the verdict as people read it, also where there is none.
func (r Run) Words() string { return words(r.Verdict, r.State == "running") }

func words(verdict string, isRunning bool) string {
	switch {
	case verdict != "":
		return verdict
	case isRunning:
		return running
	}
	return notChecked
}

// Tone is the color of the verdict: "good", "bad" or "open".
func (r Run) Tone() string {
	if r.Verdict == "" {
		return "open"
	}
	return html.Tone(r.ExitCode)
}

// settingsShown is how many settings a row has before the reader asks for the others.
const settingsShown = 6

// row is a run as the list shows it. The search goes through the same texts.
type row struct {
	Run
	Ref                                        string // SCENARIO/ID
	Began, SeedText, Load, Count, Rate, Struck string
	Size                                       string
	Brief, Others                              []string // its settings
	Base, New                                  bool     // it is marked for that side of a comparison
}

func newRow(stored listing.Run, origins map[string][]link) row {
	r := row{Run: newRun(stored), Ref: stored.Ref(), Began: localTime(stored.Time)}
	r.PartOf, r.Size = origins[r.Ref], bytesText(r.Bytes)
	r.Brief, r.Others = listing.Terms(r.Settings, settingsShown)
	if r.Seed != 0 {
		r.SeedText = strconv.FormatUint(r.Seed, 10)
	}
	if r.Seconds != 0 {
		r.Load = claims.ShowDuration(time.Duration(r.Seconds * float64(time.Second)).Round(time.Millisecond))
	}
	if r.Ops != 0 {
		r.Count = claims.Thousands(r.Ops)
	}
	if r.Throughput != 0 {
		r.Rate = summary.PerSecond(r.Throughput)
	}
	if r.Verdict != "" {
		r.Struck = strconv.Itoa(r.Faults)
	}
	return r
}

// text returns all that the row shows, in lower case. It includes what translate makes of the parts that have a Chinese version.
func (r row) text(translate func(string) string) string {
	sentences := []string{r.Words(), r.Title, r.Reason}
	for _, origin := range r.PartOf {
		sentences = append(sentences, origin.Text)
	}
	if r.SeedText != "" {
		sentences = append(sentences, "Seed")
	}
	all := slices.Concat(sentences, r.Brief, r.Others, []string{r.ID, r.Began, r.Scenario, r.Target, r.SeedText, r.Load, r.Count, r.Rate, r.Struck, r.Size})
	for _, sentence := range sentences {
		all = append(all, translate(sentence))
	}
	return strings.ToLower(strings.Join(all, "\n"))
}
