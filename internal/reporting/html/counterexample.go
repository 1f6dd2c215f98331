package html

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"html"
	"html/template"
	"math"
	"net/url"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/html/chinese"
	"github.com/whitewater-kv/whitewater/internal/reporting/plots"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// counterexamplesShown bounds those on the page, and drawingBytes a picture in it; each has its folder.
const (
	counterexamplesShown = 8
	drawingBytes         = 32 << 10
)

// finding is a violation with the counterexamples that the page has room for.
type finding struct {
	checker.Anomaly
	Checks string
	First  counterexample
	Others []counterexample
}

// findings returns the violations of a run, and how many counterexamples have only their folders.
func findings(s *summary.Summary, folder string) (all []finding, leftOut int) {
	foremost := s.Foremost(counterexamplesShown)
	for i, v := range s.Violations() {
		leftOut += len(v.Examples)
		if i >= counterexamplesShown {
			continue
		}
		f := finding{Anomaly: v.Anomaly, Checks: strings.Join(v.Checks, ", "), First: newCounterexample(s, v.Examples[0], folder)}
		for _, c := range v.Examples[1:] {
			if slices.ContainsFunc(foremost, func(shown summary.Counterexample) bool { return shown.Folder == c.Folder }) {
				f.Others = append(f.Others, newCounterexample(s, c, folder))
			}
		}
		leftOut -= 1 + len(f.Others)
		all = append(all, f)
	}
	return all, leftOut
}

type counterexample struct {
	Rule                     string
	Name, Why, Check, Folder string
	Of, Kept                 int
	Ops                      []exampleOp
	Ticks                    []tick
	Tables                   []checker.Table
	Notes, Context           []string
	Links                    []link
	Drawing                  []template.URL // a picture that the checker drew, in English and in Chinese; nil = none
}

type exampleOp struct {
	ID                               int
	Client                           history.Process
	When, Node, Asked, Told, Outcome string
	Revision                         int64   // 0 = not known
	From, Width                      float64 // hundredths of the window
	Accused                          bool    // the counterexample's sentence is about it
}

// link is a file of the run's folder.
type link struct{ Name, To string }

// fileTitles say what the files of a counterexample are.
var fileTitles = map[string]string{
	verdict.PorcupinePage: "Porcupine's visualization of this violation", "explain.md": "Explanation (Markdown)",
	"ops.jsonl": "Operations (JSON Lines)", "timeline.svg": "Timeline (SVG)", "cycle.svg": "Dependency cycle (SVG)",
}

// linkTo returns the address of a run's file for a page that sees the run's folder there, or "" if there is no folder.
func linkTo(folder, name string) string {
	if folder == "" {
		return ""
	}
	return (&url.URL{Path: path.Join(filepath.ToSlash(folder), name)}).String()
}

func newCounterexample(s *summary.Summary, c summary.Counterexample, folder string) counterexample {
	out := counterexample{Rule: c.Rule, Name: c.Name, Why: c.Why, Check: c.Check, Folder: c.Folder, Of: c.Of, Kept: len(c.Ops), Tables: filled(c.Tables), Notes: c.Notes, Context: slices.Concat(c.Context, c.Facts)}
	files := []string{"explain.md"}
	if len(c.Ops) > 0 {
		files = append(files, "ops.jsonl", "timeline.svg")
	}
	for name, data := range c.Files {
		files = append(files, path.Base(name))
		if path.Ext(name) == ".svg" && len(data) <= drawingBytes {
			out.Drawing = []template.URL{image(data), image(drawnText.ReplaceAllFunc(data, translateDrawn))}
		}
	}
	slices.Sort(files)
	if at := slices.Index(files, verdict.PorcupinePage); at > 0 { // readers look for it first
		files = slices.Insert(slices.Delete(files, at, at+1), 0, verdict.PorcupinePage)
	}
	for _, name := range files {
		if folder != "" { // without a folder there are no such files
			out.Links = append(out.Links, link{cmp.Or(fileTitles[name], name), linkTo(folder, c.Folder+"/"+name)})
		}
	}
	from, to := plots.Window(c.Ops)
	share := func(at time.Duration) float64 { return math.Round(1000*float64(at-from)/float64(max(1, to-from))) / 10 }
	for _, op := range c.Ops {
		asked, told := c.Say(op)
		row := exampleOp{
			ID:     op.ID,
			When:   s.Span(op.Call, op.Return),
			Client: op.Process, Node: string(op.Answerer()), Asked: asked, Told: told, Outcome: summary.OutcomeWord(op.Result.Outcome),
			Accused: c.Accused(op), From: share(op.Call), Width: max(.6, share(op.Return)-share(op.Call)),
			Revision: op.Result.Header.Revision,
		}
		out.Ops = append(out.Ops, row)
	}
	for i, anchor := range []string{"start", "middle", "end"} {
		if len(c.Ops) == 0 || s.Latency.Untimed {
			break
		}
		at := from + time.Duration(i)*(to-from)/2
		out.Ticks = append(out.Ticks, tick{fmt.Sprintf("%d%%", 50*i), s.When(at), anchor})
	}
	return out
}

// image is a picture for an img element, in which it can't run anything.
func image(svg []byte) template.URL {
	return template.URL("data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString(svg))
}

// drawnText is a text in a picture, up to the end of its element.
var drawnText = regexp.MustCompile(`>[^<>]+</text>`)

func translateDrawn(element []byte) []byte {
	text := strings.TrimSuffix(string(element[1:]), "</text>")
	translated, ok := chinese.Translate(html.UnescapeString(text))
	if !ok {
		return element
	}
	return []byte(">" + html.EscapeString(translated) + "</text>")
}

// filled leaves out the columns of tables that nothing fills.
func filled(tables []checker.Table) (out []checker.Table) {
	for _, t := range tables {
		keep := checker.Table{Title: t.Title, Rows: make([]checker.Row, len(t.Rows))}
		for i := range t.Rows {
			keep.Rows[i].Bad = t.Rows[i].Bad
		}
		for column, name := range t.Columns {
			if !slices.ContainsFunc(t.Rows, func(row checker.Row) bool { return cellOf(row, column) != "" }) {
				continue
			}
			keep.Columns = append(keep.Columns, name)
			for i := range t.Rows {
				keep.Rows[i].Cells = append(keep.Rows[i].Cells, cellOf(t.Rows[i], column))
			}
		}
		out = append(out, keep)
	}
	return out
}

func cellOf(row checker.Row, column int) string {
	if column < len(row.Cells) {
		return row.Cells[column]
	}
	return ""
}
