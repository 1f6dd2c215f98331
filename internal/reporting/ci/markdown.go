package ci

import (
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/reporting/result"
	"github.com/whitewater-kv/whitewater/internal/reporting/story"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// MarkdownBytes is the most that a step summary may be, so that the same text serves as a comment on a pull request
// (65,536 characters at most).
const MarkdownBytes = 60 << 10

// WriteMarkdown writes a run as GitHub-flavoured Markdown, for a step summary or a comment. It has the blocks of the terminal's result.
// Sections that do not fit are left out from the end, with a note.
func WriteMarkdown(w io.Writer, s *summary.Summary) error {
	r := result.Brief(s)
	_, err := io.WriteString(w, capped([]string{
		head(s), NextStep(s.Next()), storyBlock(s), counterexampleBlock(s), claimTable(s), trustLine(s), list(r.Tested),
		r.Operations.Markdown(MarkdownBytes), WorkTable(s), charts(s, r.Histogram), list(r.Gaps),
		r.Faults.Markdown(MarkdownBytes), r.Members.Markdown(MarkdownBytes), r.Errors.Markdown(MarkdownBytes), list(r.Observed),
		checkTable(s), again(s),
	}))
	return err
}

func capped(sections []string) string {
	const note = "\n*Truncated at the size limit for step summaries; see the full report.*\n"
	var text strings.Builder
	for _, section := range sections {
		if text.Len()+len(section)+len(note) <= MarkdownBytes {
			text.WriteString(section)
			continue
		}
		room := MarkdownBytes - text.Len() - len(note)
		cut := strings.LastIndexByte(section[:max(0, min(room, len(section)))], '\n')
		if cut > 0 && !strings.Contains(section, "```") {
			text.WriteString(section[:cut+1])
		}
		text.WriteString(note)
		break
	}
	return text.String()
}

var emblem = map[string]string{"PASS": "✅", "VIOLATION": "❌", "CLAIM MISSED": "📉", "UNKNOWN": "❔"}

func head(s *summary.Summary) string {
	mark := cmp.Or(emblem[s.Verdict], "⚠️")
	title := "## " + mark + " " + s.Verdict
	if s.Meta.Scenario != "" {
		title += ": " + escape.Markdown(s.Meta.Scenario)
	}
	facts := fmt.Sprintf("exit %d", s.Exit)
	if s.Meta.Target != "" { // else the history of another tool, which doesn't name its cluster
		facts = fmt.Sprintf("%s × %d · seed %d · %s", escape.Markdown(s.Meta.System()), len(s.Meta.Nodes), s.Meta.Seed, facts)
	}
	if opinion := summary.Opinion(s); opinion != nil {
		facts += " · Porcupine " + escape.Markdown(summary.SayOpinion(opinion))
	}
	reason := escape.Markdown(s.Reason)
	if c := s.Headline(); c != nil {
		reason = "**" + escape.Markdown(s.Title()) + ":** " + escape.Markdown(c.Seen) + ".\n\n" + reason
	}
	for _, line := range s.Details {
		reason += "\n> " + escape.Markdown(line) + "  "
	}
	return title + "\n\n" + reason + "\n\n" + facts + "\n\n"
}

// list returns an item for each named line.
func list(lines []summary.Scope) (text string) {
	for _, line := range lines {
		text += "- " + line.Name + ": " + escape.Markdown(strings.Join(line.Parts, " · ")) + "\n"
	}
	if text == "" {
		return ""
	}
	return text + "\n"
}

// NextStep is the next step in Markdown; "" if there is none.
func NextStep(step *summary.Step) string {
	if step == nil {
		return ""
	}
	return "**Next:** this command " + escape.Markdown(step.Purpose) + ".\n\n```sh\n" + escape.Fenced(step.Command) + "\n```\n\n"
}

// checkTable has a row for each check that judged something, and one line for all others.
func checkTable(s *summary.Summary) string {
	var b strings.Builder
	words := map[checker.Verdict]string{checker.Pass: "✓ pass", checker.Fail: "✗ **fail**", checker.Unknown: "? unknown"}
	for _, r := range s.Checks {
		if r.Verdict == checker.Skipped {
			continue
		}
		if b.Len() == 0 {
			b.WriteString("| check | result | what was found | checked | time |\n|---|---|---|--:|--:|\n")
		}
		result := words[r.Verdict]
		if r.PassedWithExcuse() {
			result = "~ excused"
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", escape.Markdown(r.Checker), result, escape.Markdown(verdict.ClipLine(s.Found(r), 300)),
			claims.Thousands(int64(r.Ops)), claims.ShowDuration(r.Took))
	}
	if b.Len() > 0 {
		b.WriteString("\n")
	}
	if skipped := s.Skipped(); len(skipped) > 0 {
		b.WriteString("Nothing to check: " + escape.Markdown(strings.Join(skipped, ", ")) + ".\n\n")
	}
	return b.String()
}

func claimTable(s *summary.Summary) string {
	if len(s.Claims) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("| claim | result | value | 95 % interval | |\n|---|---|--:|--:|---|\n")
	words := map[claims.Verdict]string{claims.Met: "✓ met", claims.Missed: "✗ **missed**", claims.Inconclusive: "? inconclusive"}
	for _, c := range s.Claims {
		why := strings.Trim(c.Why+"; "+c.Advice(), "; ")
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", escape.Code(c.Expr), words[c.Verdict], c.ShowValue(), c.Interval(), escape.Markdown(why))
	}
	return b.String() + "\n"
}

func storyBlock(s *summary.Summary) string {
	if len(s.Steps) == 0 {
		return ""
	}
	return "**What happened:**\n\n" + story.Markdown(s.Steps) + "\n"
}

// counterexampleOps is the most operations that are shown of a counterexample.
const counterexampleOps = 20

func counterexampleBlock(s *summary.Summary) string {
	if len(s.Counterexamples) == 0 {
		return ""
	}
	c := s.Counterexamples[0]
	var b strings.Builder
	fmt.Fprintf(&b, "**Counterexample** %s", escape.Code(c.Name))
	if len(c.Ops) > 0 {
		fmt.Fprintf(&b, ", %s of %d", spelling.Count(len(c.Ops), "operation"), c.Of)
	}
	b.WriteString(":\n\n```text\n")
	shown := c.Shown(counterexampleOps)
	for _, op := range shown {
		b.WriteString(escape.Fenced(s.LineOf(c, op)) + "\n")
	}
	if more := len(c.Ops) - len(shown); more > 0 {
		fmt.Fprintf(&b, "… and %d more\n", more)
	}
	for _, t := range c.Tables {
		b.WriteString(strings.ReplaceAll(summary.TableText(t), "```", "'''"))
	}
	for _, note := range slices.Concat(c.Notes, c.Context, c.Facts) {
		b.WriteString(escape.Fenced(verdict.ClipLine(note, 200)) + "\n")
	}
	return b.String() + s.Clock() + "\n```\n\n**Why this is wrong:** " + escape.Markdown(c.Rule) + "\n\n"
}

// charts draws the histogram, and the throughput over time with the faults.
func charts(s *summary.Summary, h result.Histogram) string {
	const columns, longestBar = 80, 50
	if len(h.Bars) == 0 {
		return ""
	}
	lines := []string{strings.TrimSuffix("latency, "+h.Phase, ", ")}
	for _, bar := range h.Bars {
		line := fmt.Sprintf("%10s  %7s  %s", bar.Label, bar.Share, strings.Repeat("■", int(math.Round(longestBar*bar.Length))))
		lines = append(lines, strings.TrimRight(line, " "))
	}
	if chart, drawn := result.ChartOf(s, columns); drawn {
		lines = append(lines, "", "rate", chart.Start+chart.Rate+chart.End)
		for _, lane := range chart.Lanes {
			lines = append(lines, strings.Repeat(" ", len(chart.Start))+strings.ReplaceAll(lane, "`", "'"))
		}
	}
	return "```text\n" + strings.Join(lines, "\n") + "\n```\n\n"
}

// Untested returns a Markdown paragraph for each gap.
func Untested(gaps []string) string {
	var b strings.Builder
	for _, gap := range gaps {
		b.WriteString("⚠️ Not tested: " + escape.Markdown(gap) + "\n\n")
	}
	return b.String()
}

func trustLine(s *summary.Summary) string {
	var b strings.Builder
	b.WriteString(Untested(summary.BriefUntested(s)))
	for _, warning := range s.Warnings {
		b.WriteString("⚠️ " + escape.Markdown(warning) + ".\n\n")
	}
	if reason := s.Untrusted(); reason != "" {
		b.WriteString("⚠️ The " + s.DelayedFigures() + " cannot be trusted: " + escape.Markdown(reason) + ".\n\n")
	}
	return b.String()
}

func again(s *summary.Summary) string {
	if s.Reproduce.Command == "" {
		return ""
	}
	return "Repeat: " + escape.Code(s.Reproduce.Command) + "\n"
}
