package terminal

import (
	"cmp"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/escape"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// Header is the first line of a run: program, scenario, target and seed.
func Header(program string, m history.Meta) string {
	return fmt.Sprintf("%s · %s · %s × %d · seed %d", program, m.Scenario, m.System(), len(m.Nodes), m.Seed)
}

// WriteResult writes the last block of a run: what ran, what was checked, the verdict, the claims, where the report is.
func WriteResult(w io.Writer, s *summary.Summary, style Style) error {
	b := &block{s: s, style: style}
	b.ran()
	b.checked()
	b.latency()
	b.recovery()
	b.line("")
	b.verdict()
	b.counterexample()
	b.checks()
	b.claims()
	b.warnings()
	b.end()
	_, err := io.WriteString(w, b.text.String())
	return err
}

type block struct {
	s     *summary.Summary
	style Style
	text  strings.Builder
}

// labelColumns is where the text of a labelled line begins.
const labelColumns = 12

// line writes a line, broken where the terminal ends: what follows is set in like a labelled line's text.
func (b *block) line(format string, args ...any) {
	for _, part := range strings.Split(b.style.wrap(fmt.Sprintf(format, args...), labelColumns), "\n") {
		b.text.WriteString(strings.TrimRight(part, " ") + "\n")
	}
}

// row writes a labelled line.
func (b *block) row(label, format string, args ...any) {
	b.line("  %s %s", b.style.paint(pad(label, 9), dim), fmt.Sprintf(format, args...))
}

func (b *block) ran() {
	r := b.s.Latency
	parts := []string{plural(b.s.Total, "operation") + b.unanswered(), b.faults()}
	switch {
	case r.Untimed:
		parts = append(parts, "the history has no times")
	case b.unmeasured():
	case r.Open:
		parts = append(parts, claims.Thousands(int64(r.Offered+.5))+"/s planned")
	default:
		parts = append(parts, "closed loop")
	}
	if !r.Untimed {
		parts = append([]string{length(r.Length)}, parts...)
	}
	b.row("ran", "%s", strings.Join(parts, " · "))
	b.settings()
	b.failed()
}

// settings shows what was chosen at random, and what operators did meanwhile.
func (b *block) settings() {
	if chosen := b.s.Meta.Settings; len(chosen) > 0 {
		b.row("settings", "%s", escape.Terminal(strings.Join(chosen, " ")))
	}
	if len(b.s.Beside) > 0 {
		b.row("beside", "%s", escape.Terminal(strings.Join(b.s.Beside, "; ")))
	}
}

// failed says why operations of the load were refused: beside a PASS they look like a contradiction.
func (b *block) failed() {
	const most = 3
	var reasons []string
	count := map[string]int64{}
	for _, o := range b.s.Outcomes {
		if o.Outcome == history.Fail {
			if count[o.Class] == 0 {
				reasons = append(reasons, o.Class)
			}
			count[o.Class] += o.Count
		}
	}
	if len(reasons) == 0 {
		return
	}
	slices.SortStableFunc(reasons, func(x, y string) int { return cmp.Compare(count[y], count[x]) })
	var parts []string
	for _, reason := range reasons[:min(most, len(reasons))] {
		parts = append(parts, fmt.Sprintf("%s (%s)", escape.Terminal(cmp.Or(summary.Clip(reason, 60), "no reason given")), claims.Thousands(count[reason])))
	}
	if more := len(reasons) - most; more > 0 {
		parts = append(parts, fmt.Sprintf("%d more reasons", more))
	}
	b.row("failed", "refused, without effect: %s", strings.Join(parts, ", "))
}

// unmeasured reports whether nothing is known of when operations were answered: they were counted and not kept, or none
// belongs to the load.
func (b *block) unmeasured() bool {
	return b.s.Counted || b.s.Total > 0 && b.s.Latency.Count(latency.Filter{Outcomes: latency.Every})+b.s.Latency.LeftCount() == 0
}

// unanswered says how many operations of the load were refused, and of how many the effect is not known.
func (b *block) unanswered() string {
	var parts []string
	for _, of := range []struct {
		outcome history.Outcome
		word    string
	}{{history.Unknown, "of unknown outcome"}, {history.Fail, "failed"}} {
		if n := b.s.Latency.Count(latency.Filter{Outcomes: []history.Outcome{of.outcome}}); n > 0 {
			parts = append(parts, claims.Thousands(n)+" "+of.word)
		}
	}
	if len(parts) == 0 {
		return ""
	}
	return " (" + strings.Join(parts, ", ") + ")"
}

func (b *block) faults() string {
	took := 0
	for _, f := range b.s.Faults {
		if f.TookEffect {
			took++
		}
	}
	switch n := len(b.s.Faults); {
	case n == 0 && b.s.Meta.Planned == 0:
		return "no faults"
	case took == n && n >= b.s.Meta.Planned:
		return plural(n, "fault") + map[bool]string{true: ", took effect", false: ", all took effect"}[n == 1]
	default:
		return b.style.paint(fmt.Sprintf("%d of %s took effect", took, plural(max(n, b.s.Meta.Planned), "fault")), yellow)
	}
}

func (b *block) checked() {
	keys, took, shrunk := 0, time.Duration(0), ""
	for _, r := range b.s.Checks {
		keys, took = max(keys, r.Keys), took+r.Took
		for _, c := range r.Counterexample {
			if shrunk == "" && len(c.Ops) > 0 && c.Of > len(c.Ops) {
				shrunk = fmt.Sprintf(" · reduced %s from %d operations to %d", escape.Terminal(c.Name), c.Of, len(c.Ops))
			}
		}
	}
	what := plural(len(b.s.Checks), "check")
	if keys > 0 {
		what = plural(keys, "key") + ", " + what
	}
	b.row("checked", "%s in %s%s", what, claims.ShowDuration(took), shrunk)
	for _, r := range b.s.Checks {
		if r.Extent != "" {
			b.row("", "%s: %s", r.Checker, r.Extent)
		}
	}
}

// latency is one line for each operation: rate and latency without faults, and the latency during faults. The line above
// them explains what the numbers count from.
func (b *block) latency() {
	r := b.s.Latency
	var rows [][2]string
	sent, open := false, false
	for _, op := range r.Ops {
		phase, label := b.s.Typical(op), ""
		due, send := r.Latency(op, phase, latency.Due), r.Latency(op, phase, latency.Send)
		if due.Count() == 0 {
			continue
		}
		if phase == latency.Quiet && len(b.s.Faults) > 0 {
			label = "without faults: "
		}
		text := label
		if r.Length >= time.Second { // less says nothing about a second
			text += fmt.Sprintf("%s/s  ", claims.Thousands(int64(r.Rate(op, phase)+.5)))
		}
		text += fmt.Sprintf("p50 %s  p99 %s", claims.ShowQuantile(due, .5), claims.ShowQuantile(due, .99))
		if r.Open && send.Count() > 0 {
			text += fmt.Sprintf(" (%s)", claims.ShowQuantile(send, .99))
			sent = true
		}
		if faulty := r.Latency(op, latency.Faulty, latency.Due); faulty.Count() > 0 && phase != latency.All {
			text += " · during faults: p99 " + claims.ShowQuantile(faulty, .99)
		}
		open = open || strings.Contains(text, "≥")
		rows = append(rows, [2]string{op, text})
	}
	var legend []string
	if sent {
		legend = append(legend, "from the planned start of an operation (in parentheses: from sending it)")
	}
	if open {
		legend = append(legend, "≥ = some operations got no answer")
	}
	if len(legend) > 0 {
		b.row("latency", "%s", strings.Join(legend, "; "))
	}
	for _, row := range rows {
		b.row(row[0], "%s", row[1])
	}
}

// recovery is how long writes waited at most for the store to take them again after a fault.
func (b *block) recovery() {
	if len(b.s.Faults) == 0 || b.unmeasured() || b.s.Latency.Untimed {
		return
	}
	worst := b.s.Faults[0]
	for _, f := range b.s.Faults {
		if f.FirstOK < 0 || worst.FirstOK >= 0 && f.FirstOK > worst.FirstOK {
			worst = f
		}
		if worst.FirstOK < 0 {
			break
		}
	}
	what := fmt.Sprintf("%s at %s", b.s.Describe(worst.Fault), claims.ShowDuration(b.s.Since(worst.Start)))
	if worst.FirstOK < 0 {
		b.row("recovery", "%s", b.style.paint("no successful write after "+escape.Terminal(what), yellow))
		return
	}
	b.row("recovery", "longest time from a fault to the next successful write: %s, after %s", claims.ShowDuration(worst.FirstOK), escape.Terminal(what))
}

func (b *block) verdict() {
	colour := yellow
	switch b.s.Exit {
	case summary.ExitPass:
		colour = green
	case summary.ExitViolation, summary.ExitInternal, summary.ExitClaim:
		colour = red
	}
	b.line("%s  %s", b.style.paint(b.s.Verdict, bold, colour), escape.Terminal(b.s.Reason))
	for _, line := range b.s.Details {
		b.line("  | %s", escape.Terminal(line))
	}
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

// checks shows what was judged; what had nothing to judge is named apart.
func (b *block) checks() {
	const apart = "   "
	var skipped []string
	line, label := "", "checks"
	for _, r := range b.s.Checks {
		part := b.mark(r.Verdict) + " " + r.Checker
		if r.Verdict == checker.Skipped {
			skipped = append(skipped, r.Checker)
			continue
		}
		if line != "" && labelColumns+visible(line+apart+part) > b.checksWidth() {
			b.row(label, "%s", line)
			line, label = "", ""
		}
		line += apart[:min(len(line), len(apart))] + part
	}
	if line != "" {
		b.row(label, "%s", line)
		label = ""
	}
	if len(skipped) > 0 {
		b.row(label, "%s nothing to check: %s", b.mark(checker.Skipped), b.style.paint(strings.Join(skipped, ", "), dim))
	}
	b.reasons()
}

// reasons says why checks did not pass, where the headline doesn't. Checks with the same reason share a line.
func (b *block) reasons() {
	said := map[string]bool{}
	for i, r := range b.s.Checks {
		if said[r.Why] || strings.HasSuffix(b.s.Reason, r.Why) || r.Verdict != checker.Unknown && r.Verdict != checker.Fail {
			continue
		}
		names := []string{r.Checker}
		for _, other := range b.s.Checks[i+1:] {
			if other.Verdict == r.Verdict && other.Why == r.Why {
				names = append(names, other.Checker)
			}
		}
		said[r.Why] = true
		b.row("", "%s %s: %s", b.mark(r.Verdict), strings.Join(names, ", "), escape.Terminal(summary.Clip(r.Why, 160)))
	}
}

func (b *block) checksWidth() int {
	if b.style.Width <= 0 {
		return 110
	}
	return b.style.Width
}

func (b *block) claims() {
	wide, value := 0, 0
	for _, c := range b.s.Claims {
		wide, value = max(wide, len([]rune(c.Expr))), max(value, len([]rune(c.ShowValue())))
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
	for _, warning := range b.s.Warnings {
		b.row("warning", "%s", b.style.paint(escape.Terminal(warning), yellow))
	}
	if reason := b.s.Untrusted(); reason != "" {
		b.row("warning", "%s", b.style.paint("latencies are not reliable: "+reason, yellow))
	}
	if hidden := b.s.Omission(); hidden != "" {
		b.row("note", "%s", hidden)
	}
	for _, allowed := range b.s.Allowed {
		b.row("warning", "%s", b.style.paint("allowed by --allow: "+allowed, yellow))
	}
	for _, f := range b.s.Forbidden {
		b.row("skipped", "%s", escape.Terminal(f))
	}
}

func (b *block) end() {
	b.line("")
	b.row("exit code", "%s", b.style.paint(fmt.Sprint(b.s.Exit), bold))
	if b.s.Report != "" {
		b.whole("report", b.s.Report)
	}
	if b.s.Kept > 0 {
		b.row("kept", "%s", escape.Terminal(fmt.Sprintf("%.0f MB of members' data, in %s", max(1, float64(b.s.Kept)/1e6), filepath.Join(filepath.Dir(b.s.Report), "nodes"))))
	}
	next := b.s.Next()
	if again := b.s.Reproduce.Command; again != "" && (next == nil || next.Command != again) {
		b.whole("repeat", again)
	}
	b.next(next)
}

// WriteNext writes the next step as the end of a run's result has it, if there is one.
func WriteNext(w io.Writer, next *summary.Step, style Style) error {
	b := &block{style: style}
	b.next(next)
	_, err := io.WriteString(w, b.text.String())
	return err
}

func (b *block) next(step *summary.Step) {
	if step != nil {
		b.whole("next", step.Command, bold)
		b.row("", "%s", b.style.paint(step.Purpose, dim))
	}
}

// whole writes a labelled line that is never broken, so that its text can be pasted.
func (b *block) whole(label, text string, codes ...string) {
	if text = escape.Terminal(text); len(codes) > 0 {
		text = b.style.paint(text, codes...)
	}
	fmt.Fprintf(&b.text, "  %s %s\n", b.style.paint(pad(label, 9), dim), text)
}
