package series

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/capability"
	"github.com/whitewater-kv/whitewater/internal/reporting/ci"
	"github.com/whitewater-kv/whitewater/internal/reporting/compare"
	"github.com/whitewater-kv/whitewater/internal/reporting/html"
	"github.com/whitewater-kv/whitewater/internal/reporting/metrics"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Export writes one file for the whole series, in a format of reports.Formats that can hold several runs. Links in it lead from
// the given folder to the runs.
func (s *Series) Export(w io.Writer, format, folder string) error {
	switch {
	case format == "junit":
		return ci.WriteJUnit(w, s.withMissing()...)
	case format == "metrics":
		return metrics.WriteSeries(w, s.withMissing()...)
	case format == "bench":
		return ci.WriteBench(w, s.withMissing()...)
	case format == "json":
		return layout.JSON(w, s.document())
	case format == "markdown":
		_, err := io.WriteString(w, s.markdown())
		return err
	case format == "html" && s.Page != nil:
		return html.WriteMatrix(w, s.Page.content(s), folder)
	}
	return ErrOneRunOnly
}

// ErrOneRunOnly is the error of a format that can't hold a series.
var ErrOneRunOnly = errors.New("not available for several runs; each run has its own report in its directory")

// withMissing returns the runs for reports that must not lose one: what was not carried out is there with the reason.
func (s *Series) withMissing() (all []*summary.Summary) {
	missing := func(name, environment string) *summary.Summary {
		scenario, variant := splitName(name)
		sum := reports.Summarise(&history.History{Meta: history.Meta{Scenario: scenario}}, nil, reports.Options{Environment: environment, Allow: s.Allow})
		sum.Variant = variant
		return sum
	}
	for _, r := range s.results {
		if r.Summary == nil {
			all = append(all, missing(r.Name, r.Reason()))
			continue
		}
		_, r.Summary.Variant = splitName(r.Name)
		all = append(all, r.Summary)
	}
	for _, name := range s.left() {
		sum := missing(name, "")
		sum.Reason = "not started: the budget ran out, or the command was interrupted"
		all = append(all, sum)
	}
	for _, name := range s.Impossible {
		sum := missing(name, "")
		sum.Reason = "not started: it isn't possible here"
		all = append(all, sum)
	}
	if len(all) == 0 {
		sum := missing(s.What, "")
		sum.Reason = "no run was executed"
		all = append(all, sum)
	}
	first := *all[0] // these formats only have runs, so one of them stands in for the cells that were left out
	first.Gaps = slices.Concat(first.Gaps, s.skippedWithoutRun())
	all[0] = &first
	return all
}

// untested returns, as text, all that the store or this machine doesn't allow.
func (s *Series) untested() []string { return capability.Lines(s.Gaps) }

// skippedWithoutRun returns the part of it that no run reports.
func (s *Series) skippedWithoutRun() []history.Coverage {
	return slices.DeleteFunc(slices.Clone(s.Gaps), func(gap history.Coverage) bool {
		return slices.ContainsFunc(s.Runs(), func(run *summary.Summary) bool { return slices.Contains(run.Coverage(), gap) })
	})
}

// Remarks returns a CI warning for what the cells that were left out would have tested.
func (s *Series) Remarks() (remarks []ci.Remark) {
	for _, gap := range capability.Lines(s.skippedWithoutRun()) {
		remarks = append(remarks, ci.UntestedRemark(gap))
	}
	return remarks
}

// splitName splits "calm target.nodes=3 seed=1" into the scenario and what is particular to the run.
func splitName(name string) (scenario, variant string) {
	scenario, variant, _ = strings.Cut(name, " ")
	return scenario, strings.ReplaceAll(variant, " ", ",")
}

// Runs returns the runs that were carried out.
func (s *Series) Runs() (all []*summary.Summary) {
	for _, r := range s.results {
		if r.Summary != nil {
			all = append(all, r.Summary)
		}
	}
	return all
}

// document is a series for programs.
type document struct {
	Schema   string              `json:"schema"`
	What     string              `json:"what"`
	Verdict  string              `json:"verdict"`
	ExitCode int                 `json:"exit_code"`
	Runs     []line              `json:"runs"`
	Figures  []groupLine         `json:"figures,omitempty"`
	Caveats  []string            `json:"caveats,omitempty"` // about the figures
	Work     map[string]workLine `json:"work,omitempty"`    // by the names of the metrics
	Left     []string            `json:"left,omitempty"`    // not begun
	Index    string              `json:"index,omitempty"`   // the page that shows all
	Warning  string              `json:"warning,omitempty"`
	Untested []string            `json:"untested,omitempty"`
	Next     *summary.Step       `json:"next,omitempty"`
}

type line struct {
	Name     string            `json:"name"`
	Verdict  string            `json:"verdict"`
	ExitCode int               `json:"exit_code"`
	Reason   string            `json:"reason"`
	Seconds  float64           `json:"seconds"`
	Report   string            `json:"report,omitempty"`
	Run      *summary.Document `json:"run,omitempty"`
}

func (s *Series) document() document {
	doc := document{
		Schema: "whitewater/series/1", What: s.What, Verdict: strings.ToLower(reports.Word(s.exit())), ExitCode: s.exit(),
		Work: s.workLines(), Left: s.left(), Runs: []line{}, Warning: s.warning(), Untested: s.untested(), Next: s.nextStep(),
		Figures: s.measure().lines(), Caveats: s.measure().caveats,
	}
	for _, r := range s.results {
		l := line{
			Name: r.Name, Verdict: strings.ToLower(reports.Word(r.Exit())), ExitCode: r.Exit(), Reason: r.Reason(), Seconds: r.Took.Seconds(),
		}
		if r.Summary != nil {
			d := r.Summary.Document()
			l.Run, l.Report = &d, r.Summary.Report
		}
		doc.Runs = append(doc.Runs, l)
	}
	if s.Page != nil {
		doc.Index = s.Page.Path
	}
	return doc
}

func (s *Series) table() (rows [][]string) {
	for _, r := range s.results {
		rows = append(rows, []string{campaign.Mark(r.Exit()), s.label(r.Name), reports.Word(r.Exit()), r.Took.Round(time.Second).String(), titled(r)})
	}
	for _, name := range s.left() {
		rows = append(rows, []string{"?", s.label(name), "NOT BEGUN", "", ""})
	}
	for _, name := range s.Impossible {
		rows = append(rows, []string{"?", s.label(name), "NOT POSSIBLE", "", ""})
	}
	return rows
}

// label is the name of a job without the settings that all cells share.
func (s *Series) label(name string) string {
	groups := s.measure().groups
	for _, axis := range groups.FixedAxes {
		setting := axis + "=" + groups.FixedValue(axis)
		name = strings.TrimSuffix(strings.Replace(name+" ", " "+setting+" ", " ", 1), " ")
	}
	return name
}

func (s *Series) text() string {
	var lines [][]string
	add := func(label string, texts ...string) {
		for _, text := range texts {
			if text != "" {
				lines = append(lines, []string{label, escape.Terminal(text)})
			}
		}
	}
	add("fixed", s.measure().groups.Fixed)
	add("warning", s.warning())
	add("untested", s.untested()...)
	if s.Page != nil && s.Page.Path != "" {
		add("index", s.Page.Path)
		if s.Page.Compare != "" && len(s.Runs()) == len(s.Jobs) { // otherwise, a side may have no runs
			add("compare", s.Page.Compare)
			add("", fmt.Sprintf("compares all stored runs with these settings; a verdict needs %d of each", compare.LeastRuns))
		}
	}
	if next := s.nextStep(); next != nil {
		add("next", next.Command)
		add("", next.Purpose)
	}
	verdict := fmt.Sprintf("\n%s  %s: %s\n", reports.Word(s.exit()), s.What, s.tally())
	return s.measure().text(cmp.Or(s.Width, table.LogWidth)) + s.workText() + verdict + layout.Fields(lines, "", s.Width, "index", "compare", "next")
}

// nextStep is that of the first run that ended as the series did; nil after a pass.
func (s *Series) nextStep() *summary.Step {
	exit := s.exit()
	for _, run := range s.Runs() {
		if run.Exit == exit {
			return run.Next()
		}
	}
	switch {
	case exit == reports.ExitPass || s.Again == "":
		return nil
	case exit == reports.ExitUnknown: // some runs were not begun
		return &summary.Step{Command: s.Again, Purpose: "executes all runs, without a budget"}
	}
	return &summary.Step{Command: s.Again, Purpose: "tries again, once the problem above is fixed"}
}

// titled is a result's reason, after the title of its violation if it has one.
func titled(r campaign.Result) string {
	if r.Summary != nil && r.Summary.Headline() != nil {
		return r.Summary.Title() + ": " + r.Reason()
	}
	return r.Reason()
}

func (s *Series) tally() string {
	return fmt.Sprintf("%d of %d passed, exit %d", s.passed(), len(s.results)+len(s.left())+len(s.Impossible), s.exit())
}

func (s *Series) warning() string { return notAgain(s.Replays, s.results...) }

// markdown returns the series as a table, cut where a step summary would end.
func (s *Series) markdown() string {
	var b strings.Builder
	fmt.Fprintf(&b, "### %s %s\n\n%s\n\n", campaign.Mark(s.exit()), s.What, s.tally())
	if fixed := s.measure().groups.Fixed; fixed != "" {
		fmt.Fprintf(&b, "Fixed: %s\n\n", escape.Markdown(fixed))
	}
	b.WriteString(s.measure().markdown())
	runs := table.Table{Columns: table.Words("", "run", "verdict", "reason")}
	for _, r := range s.results {
		runs.Add(campaign.Mark(r.Exit()), s.label(r.Name), reports.Word(r.Exit()), verdict.ClipLine(titled(r), 300))
	}
	b.WriteString(runs.Markdown(ci.MarkdownBytes / 2))
	if len(s.left()) > 0 {
		fmt.Fprintf(&b, "Not begun: %d\n\n", len(s.left()))
	}
	if s.warning() != "" {
		fmt.Fprintf(&b, "%s\n\n", escape.Markdown(s.warning()))
	}
	return b.String() + ci.Untested(s.untested()) + ci.WorkTable(s.counted()...) + ci.NextStep(s.nextStep())
}
