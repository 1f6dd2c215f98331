package html

import (
	"fmt"
	"html/template"
	"math"
	"path"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/plots"
	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// page is the report as the template sees it: text, ready to be shown.
type page struct {
	*summary.Summary
	Flames       []flame
	Tone         string // "good", "bad", "open": the verdict's colour
	TimelineData template.JS
	Cause        *causeView
	Next         *summary.Step
	Gaps         []history.Coverage // those beside the verdict; the coverage record has all of them
	Overview     overview
	Facts        []fact
	Full         result.Result // for the sections below the overview
	Checks       []checkRow
	Claims       []claimRow
	Findings     []finding
	MoreExamples int // that have folders alone
	Lanes        []lane
	Merged       bool // some lanes are
	TimeAxis     []tick
	SomeFaults   string // says that these aren't all
	Omission     string
	Outcomes     []outcomeRow
	Members      []memberRow
	UsageCharts  []usageChart
	Leaders      string
	Elections    []electionRow
	Doubt        string
	Untimed      bool // the history has no times
	Versions     []summary.Pair
	Aria         map[string]string
	Static       []template.HTML // charts for readers without scripts: throughput, latency
	Files        []fileRow
	Glossary     any
	Open         bool
	Marked       bool   // the charts have a line at the violation
	Clock        string // the word for the moment from which times count
}

type fact struct{ Key, Value string }

type checkRow struct {
	Name, Result, Why, Ops, Took string
	Details                      []string
}

type claimRow struct {
	Expr, Result, Value, Interval, N, Note, Where string
	Bar                                           *bar
}

// bar shows an interval against its limit, in hundredths of its width.
type bar struct {
	Lo, Width, Value, Limit float64
	Text                    string
}

type tick struct {
	At, Label string
	Anchor    string
}

func newPage(s *summary.Summary, folder string) *page {
	p := &page{Summary: s, Tone: Tone(s.Exit), Omission: s.Omission(), Doubt: s.Untrusted(), Untimed: s.Latency.Untimed, Glossary: glossary, Open: s.Latency.Paced().Open, Clock: clockWord(s)}
	p.Facts, p.Cause = facts(s), newCauseView(s.Cause)
	brief, full := result.BriefAndFull(s)
	p.Overview = newOverview(s, brief, folder)
	p.Full, p.Flames = full, workFlames(s)
	p.Gaps, p.Next = briefGaps(s), s.NextAfterReport()
	for _, r := range s.Checks {
		if r.Verdict == checker.Skipped {
			continue
		}
		row := checkRow{Name: r.Checker, Result: summary.VerdictWord(r.Verdict), Why: s.Found(r), Ops: count(r.Ops), Took: claims.ShowDuration(r.Took)}
		if r.PassedWithExcuse() {
			row.Result = "excused"
		}
		if row.Why != r.Why {
			row.Details = []string{r.Why}
		}
		row.Details = append(row.Details, r.Details...)
		for _, e := range r.Excused {
			row.Details = append(row.Details, fmt.Sprintf("excused as %s (%d): %s", e.Name, e.Findings, e.Reason))
		}
		p.Checks = append(p.Checks, row)
	}
	for _, c := range s.Claims {
		p.Claims = append(p.Claims, claim(c))
	}
	if p.Findings, p.MoreExamples = findings(s, folder); folder != "." {
		p.MoreExamples = 0
	}
	p.Lanes, p.TimeAxis = lanes(s), timeAxis(s)
	p.Merged = slices.ContainsFunc(s.Lanes, crowded)
	if len(s.Faults) > summary.FaultsShown {
		p.SomeFaults = fmt.Sprintf("The charts and the table show %d of %d faults: those that had no effect or took longest to recover from. faults.jsonl has all.",
			summary.FaultsShown, len(s.Faults))
	}
	p.Outcomes = outcomeRows(s)
	p.Members, p.UsageCharts = memberRows(s), usageCharts(s)
	p.Leaders, p.Elections = leaders(s), electionRows(s)
	p.Aria, p.Marked = aria(s), violationTime(s) != nil
	unrecorded := func(v summary.Pair) bool { return v.Value == "" }
	p.Versions = slices.DeleteFunc(slices.Clone(s.Reproduce.Versions), unrecorded)
	// The plots escape the recorded text in them.
	p.Static = []template.HTML{template.HTML(plots.Rate(s)), template.HTML(plots.Quantiles(s))}
	for _, f := range s.Files {
		row := fileRow{Path: f.Path, Size: claims.ShowBytes(float64(f.Bytes)), SHA256: f.SHA256}
		if linked(f.Path) {
			row.To = linkTo(folder, f.Path)
		}
		p.Files = append(p.Files, row)
	}
	return p
}

// clockWord is the key of the sentence that says from when times count.
func clockWord(s *summary.Summary) string {
	switch {
	case s.Latency.Untimed:
		return "no clock"
	case s.Latency.Start == 0:
		return "clock of the run"
	}
	return "clock"
}

// Tone is the color of the verdict with this exit code: "good", "bad", or "open".
func Tone(exit int) string {
	switch exit {
	case summary.ExitPass:
		return "good"
	case summary.ExitViolation, summary.ExitClaim, summary.ExitInternal:
		return "bad"
	}
	return "open"
}

// facts identify a run.
func facts(s *summary.Summary) []fact {
	all := []fact{{"seed", fmt.Sprint(s.Meta.Seed)}, {"exit code", fmt.Sprint(s.Exit)}}
	if started := summary.Started(s); !started.IsZero() {
		all = append(all, fact{"started", started.UTC().Format("2006-01-02 15:04:05 UTC")})
	}
	if s.Meta.KeyPrefix != "" {
		all = append(all, fact{"key prefix", s.Meta.KeyPrefix})
	}
	if s.Meta.KeyPrefix != "" || s.Meta.RevisionOffset != 0 {
		all = append(all, fact{"revision offset", fmt.Sprintf("+%d", s.Meta.RevisionOffset)})
	}
	return all
}

func count(n int) string { return claims.Thousands(int64(n)) }

func claim(c claims.Judged) claimRow {
	row := claimRow{Expr: c.Expr, Result: c.Verdict.String(), Value: c.ShowValue(), Interval: c.Interval(), N: claims.Thousands(c.N),
		Note: strings.Trim(c.Why+"; "+c.Advice(), "; "), Bar: claimBar(c)}
	if c.N == 0 {
		row.N = ""
	}
	if c.File != "" {
		row.Where = fmt.Sprintf("%s:%d", c.File, c.Line)
	}
	return row
}

func claimBar(c claims.Judged) *bar {
	if math.IsNaN(c.Value) || c.Sign == "" {
		return nil
	}
	lo, hi := c.Value, c.Value
	if !math.IsNaN(c.Lo) && !math.IsNaN(c.Hi) {
		lo, hi = c.Lo, c.Hi
	}
	if math.IsInf(hi, 1) { // as far as the bar goes
		hi = 1.5 * max(c.Value, c.Limit)
	}
	from, to := min(lo, c.Limit), max(hi, c.Limit)
	room := max((to-from)*.12, 1e-12)
	from, to = from-room, to+room
	at := func(v float64) float64 { return math.Round(1000*(v-from)/(to-from)) / 10 }
	return &bar{Lo: at(lo), Width: max(.8, at(hi)-at(lo)), Value: at(c.Value), Limit: at(c.Limit),
		Text: fmt.Sprintf("%s, limit %s", strings.TrimSpace(c.ShowValue()+" "+c.Interval()), c.Show(c.Limit))}
}

func aria(s *summary.Summary) map[string]string {
	all := s.Latency.Latency(latency.All, latency.All, latency.Due)
	return map[string]string{
		"rate": "Throughput: " + s.Story + ".",
		"latency": fmt.Sprintf("Latency from the planned start over the load: p50 %s, p99 %s, longest %s.", claims.ShowQuantile(all, .5),
			claims.ShowQuantile(all, .99), claims.ShowQuantile(all, 1)),
		"curve": fmt.Sprintf("Percentile curves; the 99.9th percentile of the load is %s.", claims.ShowQuantile(all, .999)),
	}
}

type electionRow struct {
	Term                      uint64
	Candidate, At, Votes, Won string
}

// electionsShown is the maximum number of elections in the table. A candidate that reaches no other member can begin hundreds.
const electionsShown = 100

func electionRows(s *summary.Summary) (rows []electionRow) {
	for _, e := range first(s.Elections, electionsShown) {
		row := electionRow{Term: e.Term, Candidate: string(e.Candidate), At: s.Moment(e.At)}
		var votes []string
		for _, v := range e.Votes {
			votes = append(votes, fmt.Sprintf("%s +%s", v.Voter, claims.ShowDuration(v.After)))
		}
		row.Votes = strings.Join(votes, ", ")
		if e.Leads != summary.Never {
			row.Won = "+" + claims.ShowDuration(e.Leads-e.At)
		}
		rows = append(rows, row)
	}
	return rows
}

func leaders(s *summary.Summary) string {
	var parts []string
	for _, l := range s.Leaders {
		since := claims.ShowDuration(max(0, s.Since(l.At)))
		if l.Term == 0 { // the store reports no terms
			parts = append(parts, fmt.Sprintf("%s (%s)", l.Node, since))
		} else {
			parts = append(parts, fmt.Sprintf("%s (term %d) from %s", l.Node, l.Term, since))
		}
	}
	return verdict.ClipLine(strings.Join(parts, ", "), 600)
}

// linked reports whether a file is worth a link: what a browser shows.
func linked(name string) bool {
	return slices.Contains([]string{".html", ".svg", ".json", ".md", ".txt", ".csv", ".xml", ".yaml", ".log", ".prom", ".hgrm", ".jsonl"}, path.Ext(name))
}

// briefGaps returns the entries of the coverage record that summary.BriefUntested lists.
func briefGaps(s *summary.Summary) []history.Coverage {
	brief := summary.BriefUntested(s)
	return slices.DeleteFunc(s.Coverage(), func(c history.Coverage) bool { return !slices.Contains(brief, c.Subject()+": "+c.Gap) })
}
