package terminal

import (
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/program"
	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/layout"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// WriteResult writes the result of a run: the verdict with its claims or proof, what was tested, the tables of operations, faults, members,
// and errors, and where the report is.
func WriteResult(w io.Writer, s *summary.Summary, style Style) error {
	b := &block{s: s, style: style}
	b.verdict()
	b.counterexample()
	b.story()
	b.commands()
	b.claims()
	b.checks()
	b.warnings()
	b.measured()
	b.end()
	_, err := io.WriteString(w, b.text.String())
	return err
}

type block struct {
	s     *summary.Summary
	style Style
	text  strings.Builder
}

// screenColumns is the most that lists and charts take.
const screenColumns = 100

// labelColumns is where the text of a labelled line begins.
const labelColumns = 12

// line writes a line, broken where the terminal ends: what follows is set in like a labelled line's text.
func (b *block) line(format string, args ...any) {
	for _, part := range strings.Split(b.style.wrap(fmt.Sprintf(format, args...), labelColumns), "\n") {
		b.text.WriteString(strings.TrimRight(part, " ") + "\n")
	}
}

// list writes a labelled list, and breaks it between its parts.
func (b *block) list(label, separator string, parts []string) {
	for _, line := range layout.Fill(parts, separator, b.width()-labelColumns) {
		b.row(label, "%s", line)
		label = ""
	}
}

// width is the number of columns for lists and charts.
func (b *block) width() int {
	if b.style.Width <= 0 {
		return screenColumns
	}
	return min(b.style.Width, screenColumns)
}

// gap writes an empty line, unless the last one is empty.
func (b *block) gap() {
	if !strings.HasSuffix(b.text.String(), "\n\n") {
		b.line("")
	}
}

// row writes a labelled line.
func (b *block) row(label, format string, args ...any) {
	b.line("  %s %s", b.style.paint(pad(label, 9), dim), fmt.Sprintf(format, args...))
}

func (b *block) verdict() {
	colour := yellow
	switch b.s.Exit {
	case summary.ExitPass:
		colour = green
	case summary.ExitViolation, summary.ExitInternal, summary.ExitClaim:
		colour = red
	}
	word := b.style.paint(b.s.Verdict, bold, colour)
	if c := b.s.Headline(); c != nil {
		b.line("%s  %s: %s", word, b.style.paint(escape.Terminal(b.s.Title()), bold), c.Seen)
		b.line("")
		b.row("proof", "%s", escape.Terminal(b.s.Reason))
	} else {
		b.line("%s  %s", word, escape.Terminal(b.s.Reason+b.confirmation()))
	}
	for _, line := range b.s.Details {
		b.line("  | %s", escape.Terminal(line))
	}
}

// confirmation continues the first line of a run that passes with Porcupine's opinion.
func (b *block) confirmation() string {
	opinion := summary.Opinion(b.s)
	if opinion == nil || b.s.Exit != summary.ExitPass {
		return ""
	}
	return " · Porcupine " + summary.SayOpinion(opinion)
}

func (b *block) mark(v checker.Verdict) string {
	switch v {
	case checker.Pass:
		return b.style.paint("✓", green)
	case checker.Fail:
		return b.style.paint("✗", red)
	case checker.Skipped:
		return b.style.paint("–", dim)
	}
	return b.style.paint("?", yellow)
}

// checks shows what was judged, unless that is what readers expect of a PASS. What had nothing to judge is named apart.
func (b *block) checks() {
	var marks []string
	for _, r := range b.s.Checks {
		if r.PassedWithExcuse() {
			marks = append(marks, b.style.paint("~", yellow)+" "+r.Checker)
		} else if r.Verdict != checker.Skipped {
			marks = append(marks, b.mark(r.Verdict)+" "+r.Checker)
		}
	}
	skipped := b.s.Skipped()
	if !b.style.Verbose {
		skipped = slices.DeleteFunc(skipped, func(name string) bool { return !slices.Contains(mainChecks, name) })
	}
	if len(skipped) > 0 && !result.NeverBegan(b.s) {
		marks = append(marks, b.mark(checker.Skipped)+" nothing to check: "+b.style.paint(strings.Join(skipped, ", "), dim))
	}
	var extents []string
	for _, r := range b.s.Checks {
		if r.Extent != "" && !slices.Contains(b.s.Untested(), r.Checker+": "+r.Extent) {
			extents = append(extents, r.Checker+": "+r.Extent)
		}
	}
	if b.style.Verbose || extents != nil || !b.plainPass() {
		b.list("checks", "   ", marks)
	}
	b.reasons()
	b.rows("", extents...)
	if opinion := summary.Opinion(b.s); opinion != nil && b.confirmation() == "" {
		b.row("Porcupine", "%s", escape.Terminal(summary.SayOpinion(opinion)))
	}
	if len(b.s.Excused) > 0 {
		b.row("excused", "%s", summary.Excuses(b.s.Excused))
	}
}

// mainChecks are those that readers take for granted.
var mainChecks = []string{"linearizable", "durable"}

// plainPass reports whether a run passed with the main checks, and without one that is unknown or expected to fail.
func (b *block) plainPass() bool {
	passed := 0
	for _, r := range b.s.Checks {
		if r.Verdict == checker.Pass && slices.Contains(mainChecks, r.Checker) {
			passed++
		}
	}
	return b.s.Exit == summary.ExitPass && checker.Overall(b.s.Checks) == checker.Pass && passed == len(mainChecks)
}

// reasons says why checks are unknown, where the headline doesn't, and names further violations. Checks with the same reason share a line.
func (b *block) reasons() {
	findings := b.s.Violations()
	for _, f := range findings[min(1, len(findings)):] {
		b.row("", "%s %s (%s): %s", b.mark(checker.Fail), f.Title, strings.Join(f.Checks, ", "), escape.Terminal(verdict.ClipLine(f.Examples[0].Why, 160)))
	}
	said := map[string]bool{}
	for i, r := range b.s.Checks {
		open := r.Verdict == checker.Unknown || r.Verdict == checker.Fail && len(r.Counterexample) == 0
		if said[r.Why] || strings.HasSuffix(b.s.Reason, r.Why) || !open {
			continue
		}
		names := []string{r.Checker}
		for _, other := range b.s.Checks[i+1:] {
			if other.Verdict == r.Verdict && other.Why == r.Why {
				names = append(names, other.Checker)
			}
		}
		said[r.Why] = true
		b.row("", "%s %s: %s", b.mark(r.Verdict), strings.Join(names, ", "), escape.Terminal(verdict.ClipLine(r.Why, 160)))
	}
}

func (b *block) claims() {
	wide, value := 0, 0
	for _, c := range b.s.Claims {
		wide, value = max(wide, layout.Width(c.Expr)), max(value, layout.Width(c.ShowValue()))
	}
	for i, c := range b.s.Claims {
		label := "claims"
		if i > 0 {
			label = ""
		}
		mark := map[claims.Verdict]checker.Verdict{claims.Met: checker.Pass, claims.Missed: checker.Fail}[c.Verdict]
		b.row(label, "%s %s  %s  %s", b.mark(mark), pad(c.Expr, wide), pad(c.ShowValue(), value), escape.Terminal(margin(c)))
	}
}

// margin is what stands behind a claim's value: the interval, the reason, and how to decide it.
func margin(c claims.Judged) string {
	var parts []string
	if interval := c.Interval(); interval != "" && strings.TrimPrefix(c.ShowValue(), "≥ ") != strings.TrimPrefix(interval, "at least ") {
		parts = append(parts, "("+interval+")")
	}
	if c.Why != "" && !(c.Advice() != "" && c.Interval() != "") {
		parts = append(parts, c.Why)
	}
	text := strings.Join(parts, " ")
	if advice := c.Advice(); advice != "" {
		text += ": " + advice
	}
	return strings.TrimPrefix(text, ": ")
}

func (b *block) warnings() {
	more := 0
	for _, warning := range b.s.Warnings {
		if slices.ContainsFunc(b.s.Checks, func(r checker.Result) bool { return slices.Index(r.Explained, warning) > 0 }) {
			more++ // a check may explain the same thing for each fault
			continue
		}
		b.row("warning", "%s", b.style.paint(escape.Terminal(warning), yellow))
	}
	if more > 0 {
		b.row("", "%s", b.style.paint(result.Plural(more, "similar warning")+" "+b.elsewhere(), dim))
	}
	if reason := b.s.Untrusted(); reason != "" {
		b.row("warning", "%s", b.style.paint(b.s.DelayedFigures()+" are not reliable: "+reason, yellow))
	}
	for _, allowed := range b.s.Allowed {
		b.row("warning", "%s", b.style.paint("allowed by --allow: "+allowed, yellow))
	}
	untested := summary.BriefUntested(b.s)
	if b.style.Verbose {
		untested = b.s.Untested()
	}
	for _, f := range untested {
		b.row("untested", "%s", b.style.paint(escape.Terminal(f), yellow))
	}
}

func (b *block) end() {
	if b.s.Exit != summary.ExitPass || b.style.Verbose {
		b.row("exit code", "%s", b.style.paint(fmt.Sprint(b.s.Exit), bold))
	}
	if b.s.Report != "" {
		b.whole("report", b.s.Report)
	}
	if b.s.Report != "" && b.s.Meta.Programmed() {
		b.whole("answers", filepath.Join(filepath.Dir(b.s.Report), program.AnswersFile))
	}
	if b.s.Kept > 0 {
		b.row("kept", "%s", escape.Terminal(fmt.Sprintf("%.0f MB of members' data, in %s", max(1, float64(b.s.Kept)/1e6), filepath.Join(filepath.Dir(b.s.Report), "nodes"))))
	}
	next := b.s.Next()
	if again := b.s.Reproduce.Command; again != "" && (next == nil || next.Command != again) {
		b.whole("repeat", again)
	}
	if next != nil {
		b.whole("next", next.Command, bold)
		b.row("", "%s", b.style.paint(next.Purpose, dim))
	}
}

// whole writes a labelled line that is never broken, so that its text can be pasted.
func (b *block) whole(label, text string, codes ...string) {
	text = b.style.paint(escape.Terminal(text), codes...)
	fmt.Fprintf(&b.text, "  %s %s\n", b.style.paint(pad(label, 9), dim), text)
}
