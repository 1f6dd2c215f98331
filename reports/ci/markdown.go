package ci

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/story"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/reports/terminal"
)

// MarkdownBytes is the most that a step summary may be, so that the same text serves as a comment on a pull request
// (65,536 characters at most).
const MarkdownBytes = 60 << 10

// WriteMarkdown writes a run as GitHub-flavoured Markdown, for a step summary or a comment. Sections that do not fit are
// left out from the end, with a note.
func WriteMarkdown(w io.Writer, s *summary.Summary) error {
	_, err := io.WriteString(w, capped([]string{
		head(s), scopeList(s), NextStep(s.Next()), storyBlock(s), counterexampleBlock(s), claimTable(s), checkTable(s),
		WorkTable(s), throughput(s), latencyTable(s), faultTable(s), trustLine(s), again(s),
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
	facts := fmt.Sprintf("%s operations · %d faults", claims.Thousands(int64(s.Operations())), len(s.Faults))
	if leaders := s.SayLeaders(); leaders != "" {
		facts += " · " + leaders
	}
	facts += fmt.Sprintf(" · exit %d", s.Exit)
	if s.Meta.Target != "" { // else the history of another tool, which doesn't name its cluster
		facts = fmt.Sprintf("%s × %d · seed %d · %s", escape.Markdown(s.Meta.System()), len(s.Meta.Nodes), s.Meta.Seed, facts)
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

// scopeList says what the run measured, and what it observed.
func scopeList(s *summary.Summary) (list string) {
	for _, line := range append(s.Scope(), s.Observed()...) {
		list += "- " + line.Name + ": " + escape.Markdown(strings.Join(line.Parts, " · ")) + "\n"
	}
	if list == "" {
		return ""
	}
	return list + "\n"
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
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s |\n", escape.Markdown(r.Checker), result, escape.Markdown(summary.Clip(s.Found(r), 300)),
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
		b.WriteString(escape.Fenced(summary.Clip(note, 200)) + "\n")
	}
	return b.String() + s.Clock() + "\n```\n\n**Why this is wrong:** " + escape.Markdown(c.Rule) + "\n\n"
}

func throughput(s *summary.Summary) string {
	const columns = 80
	ended, step := s.Latency.Ended, 1
	for len(ended) > columns*step {
		step *= 2
	}
	var rates []int64
	for seconds := range slices.Chunk(ended, step) {
		rates = append(rates, seconds[0].OK)
	}
	if len(rates) == 0 || s.Work != nil {
		return ""
	}
	return fmt.Sprintf("`%s`\n\nThroughput: %s.\n\n", terminal.Sparkline(rates), escape.Markdown(s.Story))
}

func latencyTable(s *summary.Summary) string {
	if s.Work != nil {
		return ""
	}
	var b strings.Builder
	for _, op := range s.Latency.Ops {
		for _, phase := range []string{latency.Quiet, latency.Faulty, latency.Recovery} {
			due, send := s.Latency.Latency(op, phase, latency.Due), s.Latency.Latency(op, phase, latency.Send)
			if due.Count() == 0 {
				continue
			}
			fmt.Fprintf(&b, "| %s | %s | %s | %s | %s | %s | %s | %s |\n", op, phase, claims.Thousands(s.Latency.Count(latency.Filter{Op: op, Phase: phase})), claims.ShowQuantile(due, .5),
				claims.ShowQuantile(due, .99), claims.ShowQuantile(due, .999), claims.ShowQuantile(due, 1), claims.ShowQuantile(send, .99))
		}
	}
	if b.Len() == 0 {
		return ""
	}
	loop := "open loop: measured from the planned start"
	if !s.Latency.Open {
		loop = "closed loop: measured from the send time"
	}
	return "| operation | phase | ok | p50 | p99 | p99.9 | max | p99 from sending |\n|---|---|--:|--:|--:|--:|--:|--:|\n" + b.String() + "\nLatency, " + loop + ".\n\n"
}

func faultTable(s *summary.Summary) string {
	if len(s.Faults) == 0 {
		return ""
	}
	var b strings.Builder
	b.WriteString("| fault | at | for | took effect | without a leader | writes resumed | back at 90 % | failover | catch-up |\n|---|--:|--:|---|--:|--:|--:|--:|--:|\n")
	for _, f := range s.Notable() {
		effect := "✓"
		if f.Unverified {
			effect = "not verified"
		} else if !f.TookEffect {
			effect = "✗ **no**"
		}
		fmt.Fprintf(&b, "| %s | %s | %s | %s | %s | %s | %s | %s | %s |\n", escape.Markdown(s.Describe(f.Fault)), s.Moment(f.Begin()),
			claims.ShowDuration(f.Over()-f.Begin()), effect, claims.ShowDuration(f.LeaderGap), summary.ShowRecovery(f.Resumed), summary.ShowRecovery(f.Back),
			summary.ShowFailover(f), escape.Markdown(summary.ShowCatchUp(f)))
	}
	if more := len(s.Faults) - summary.FaultsShown; more > 0 {
		fmt.Fprintf(&b, "\nThese had no effect or took longest to recover from; faults.jsonl has %s more.\n", claims.Thousands(int64(more)))
	}
	return b.String() + "\n"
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
		b.WriteString("⚠️ The latencies cannot be trusted: " + escape.Markdown(reason) + ".\n\n")
	}
	return b.String()
}

func again(s *summary.Summary) string {
	if s.Reproduce.Command == "" {
		return ""
	}
	return "Repeat: " + escape.Code(s.Reproduce.Command) + "\n"
}
