package terminal

import (
	"fmt"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// What the terminal shows of a counterexample, at most; the report shows all.
const (
	counterexampleOps    = 20
	counterexampleNotes  = 5
	counterexampleTables = 3
)

// counterexample shows the first violation.
func (b *block) counterexample() {
	findings := b.s.Violations()
	if len(findings) == 0 {
		return
	}
	b.line("")
	c := findings[0].Examples[0]
	if b.s.Headline() == nil { // it was expected
		b.line("  %s: %s", b.style.paint(c.Title, bold), c.Seen)
	}
	b.operations(c)
	for _, t := range c.Tables[:min(len(c.Tables), counterexampleTables)] {
		b.table(t)
	}
	b.line("  %s", b.style.paint(strings.ToLower(b.s.Clock()[:1])+b.s.Clock()[1:], dim))
	b.line("")
	b.rows("why", c.Rule)
	b.rows("note", c.Notes[:min(len(c.Notes), counterexampleNotes)]...)
	b.rows("cluster", c.Context...)
	b.rows("observed", c.Facts...)
	if len(findings[0].Checks) > 1 {
		b.rows("found by", strings.Join(findings[0].Checks, ", "))
	}
	more := -1
	for _, f := range findings {
		more += len(f.Examples)
	}
	if more > 0 {
		b.row("also", "%s %s", result.Plural(more, "more counterexample"), b.elsewhere())
	}
	b.line("")
}

// rows writes recorded sentences below each other, with a label at the first.
func (b *block) rows(label string, texts ...string) {
	for _, text := range texts {
		b.row(label, "%s", verdict.ClipLine(text, 300))
		label = ""
	}
}

// operations shows those of a counterexample, and marks the one that it is about.
func (b *block) operations(c summary.Counterexample) {
	ops := c.Shown(counterexampleOps)
	rows := make([][6]string, 0, len(ops))
	var wide [6]int
	for _, op := range ops {
		asked, told := c.Say(op)
		row := [6]string{
			fmt.Sprintf("op %d", op.ID), b.s.Span(op.Call, op.Return),
			fmt.Sprintf("client %d", op.Process), escape.Terminal(asked), escape.Terminal(told), escape.Terminal(place(op)),
		}
		for i := range row {
			wide[i] = max(wide[i], layout.Width(row[i]))
		}
		rows = append(rows, row)
	}
	wide[3], wide[4] = b.room(wide)
	narrow := b.style.Width > 0 && wide[0]+wide[1]+wide[2]+wide[3]+wide[4]+wide[5]+between > b.style.Width
	for i, row := range rows {
		mark := " "
		if c.Accused(ops[i]) {
			mark = b.mark(checker.Fail)
		}
		if narrow { // two lines for each
			b.line("  %s  %s → %s %s", pad(row[0], wide[0]), verdict.ClipLine(row[3], widest), verdict.ClipLine(row[4], widest), mark)
			b.line("  %s  %s", pad("", wide[0]), b.style.paint(strings.TrimSpace(row[1]+"  "+row[2]+"  "+row[5]), dim))
			continue
		}
		b.line("  %s  %s  %s  %s  → %s %s  %s", pad(row[0], wide[0]), pad(row[1], wide[1]), pad(row[2], wide[2]),
			summary.Cell(row[3], wide[3]), summary.Cell(row[4], wide[4]), mark, b.style.paint(row[5], dim))
	}
	if more := len(c.Ops) - len(rows); more > 0 {
		b.line("  … and %d more %s", more, b.elsewhere())
	}
}

// elsewhere is where everything is that has no room here: a history without a run's folder has a report only if asked.
func (b *block) elsewhere() string {
	if b.s.Report == "" {
		return "(--html FILE writes a report with all of them)"
	}
	return "in the report"
}

// table shows evidence that is no operation, and marks the rows that the sentence is about.
func (b *block) table(t checker.Table) {
	const indent = 4
	b.line("  %s", b.style.paint(escape.Terminal(t.Title)+":", dim))
	width := b.style.Width
	if width > 0 {
		width = max(40, width-indent)
	}
	for i, line := range summary.AlignTable(t, width) {
		mark, text := " ", escape.Terminal(line.Text)
		switch {
		case i == 0:
			text = b.style.paint(text, dim)
		case line.Bad:
			mark = b.mark(checker.Fail)
		}
		b.text.WriteString(strings.TrimRight("  "+mark+" "+text, " ") + "\n")
	}
}

// Columns in the row of an operation.
const (
	widest  = 60 // for a request or an answer
	least   = 24 // to which they are cut, before the row is split
	between = 17 // for spaces, the arrow, and the mark
)

// room is how wide a counterexample's questions and answers may be, so that a row fits: what was asked comes first.
func (b *block) room(wide [6]int) (asked, told int) {
	asked, told = min(widest, wide[3]), min(widest, wide[4])
	if free := b.style.Width - between - wide[0] - wide[1] - wide[2] - wide[5]; b.style.Width > 0 && asked+told > free {
		asked = max(least, min(asked, free-min(told, least)))
		told = max(min(told, least), min(told, free-asked))
	}
	return asked, told
}

func place(op history.Op) string {
	if op.Return == 0 { // package exchange puts it before everything that was recorded
		return "initial value"
	}
	text := string(op.Answerer())
	if op.Result.Header.Revision > 0 {
		text += fmt.Sprintf(", revision %d", op.Result.Header.Revision)
	}
	if op.Stage == history.Probe {
		text += ", sent by Whitewater"
	}
	return text
}
