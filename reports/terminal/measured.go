package terminal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/escape"
	"github.com/whitewater-kv/whitewater/internal/output"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// measured writes the lines above the verdict: what ran, and how fast.
func (b *block) measured() {
	if b.neverBegan() {
		return
	}
	b.lines(b.s.Scope())
	b.ran()
	b.checked()
	if b.s.Work == nil {
		b.latency()
	}
	b.byMember()
	b.lines(b.s.Observed())
	b.elections()
	b.recovery()
	b.usage()
	b.work()
	b.data()
	b.differences()
	b.line("")
}

// neverBegan reports whether the run ended before there was anything to measure or to check.
func (b *block) neverBegan() bool {
	return b.s.Total == 0 && b.s.Exit != summary.ExitUnknown && len(b.s.Skipped()) == len(b.s.Checks)
}

// lines writes named lines of the summary.
func (b *block) lines(all []summary.Scope) {
	for _, line := range all {
		b.row(line.Name, "%s", escape.Terminal(strings.Join(line.Parts, " · ")))
	}
}

func (b *block) ran() {
	r := b.s.Latency
	parts := []string{plural(b.s.Operations(), "operation") + b.unanswered(), b.faults()}
	if r.Untimed {
		parts = append(parts, "the history has no times")
	} else {
		parts = append([]string{length(r.Length)}, parts...)
	}
	b.row("ran", "%s", strings.Join(parts, " · "))
	b.throughput()
	b.settings()
	b.failed()
}

func (b *block) throughput() {
	r := b.s.Latency
	if !b.s.Timed() || r.Length < time.Second && b.s.Meta.Total == 0 { // less says nothing about a second, unless the user has asked for no more
		return
	}
	pace := "closed loop"
	if r.Open {
		pace = "planned rate " + summary.PerSecond(r.Offered)
	}
	b.row("", "throughput %s · %s", b.style.paint(summary.PerSecond(b.s.Throughput()), bold), pace)
}

// settings shows what was chosen at random, and what operators did meanwhile.
func (b *block) settings() {
	if chosen := b.s.Meta.Settings; len(chosen) > 0 {
		b.row("settings", "%s", escape.Terminal(strings.Join(chosen, " ")))
	}
	var done []string
	for _, work := range b.s.Beside {
		count, _, _ := strings.Cut(work, ", ") // the report says during which faults
		done = append(done, count)
	}
	if len(done) > 0 {
		b.row("beside", "%s", escape.Terminal(strings.Join(done, ", ")))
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
	took, n := 0, len(b.s.Faults)
	for _, f := range b.s.Faults {
		if f.Repeated {
			n--
		} else if f.TookEffect {
			took++
		}
	}
	switch {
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
				shrunk = fmt.Sprintf(" · reduced %s from %s to %d", escape.Terminal(c.Name), plural(c.Of, "operation"), len(c.Ops))
			}
		}
	}
	what := plural(len(b.s.Checks)-len(b.s.Skipped()), "check")
	if keys > 0 {
		what = plural(keys, "key") + ", " + what
	}
	if b.s.Total != b.s.Operations() {
		what = plural(b.s.Total, "recorded operation") + " (with warm-up and final reads), " + what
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
	ops := r.Ops
	if len(ops) > latencyRows {
		ops = ops[:latencyRows-1]
	}
	for _, op := range ops {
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
			text += summary.PerSecond(r.Rate(op, phase)) + "  "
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
		legend = append(legend, "from the planned start (in parentheses: from sending)")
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
	if more := len(r.Ops) - len(ops); more > 0 && len(rows) > 0 {
		b.row("", "%s", b.style.paint(fmt.Sprintf("%d rarer kinds of operations %s", more, b.elsewhere()), dim))
	}
}

// byMember compares the members' latencies, in a line for the time without faults and one for the faults.
func (b *block) byMember() {
	var quiet, faulty []string
	var sentQuiet, sentFaulty int64
	for _, m := range b.s.ByMember() {
		name := escape.Terminal(summary.Clip(string(m.Node), 40))
		quiet, faulty = append(quiet, name+" "+summary.ShowShare(m.Quiet)), append(faulty, name+" "+summary.ShowShare(m.Faulty))
		sentQuiet, sentFaulty = sentQuiet+m.Quiet.Sent, sentFaulty+m.Faulty.Sent
	}
	label, when := "by member", ""
	if len(b.s.Faults) > 0 {
		when = " without faults"
	}
	if sentQuiet > 0 {
		b.row(label, "p50 / p99%s: %s", when, strings.Join(quiet, " · "))
		label = ""
	}
	if sentFaulty > 0 {
		b.row(label, "p50 / p99 during faults: %s", strings.Join(faulty, " · "))
	}
}

// elections says how often the members voted after they had their first leader.
func (b *block) elections() {
	switch e := b.s.Elected; {
	case e == nil:
	case b.s.Leaders[0].Term == 0:
		b.row("elections", "%s; the members report no terms, so other elections can't be seen", plural(e.LeaderChanges, "leader change"))
	case e.Count == 0:
		b.row("elections", "none; %s was the leader", escape.Terminal(string(b.s.Leaders[0].Node)))
	default:
		b.row("elections", "%s, with %s", claims.Thousands(int64(e.Count)), plural(e.LeaderChanges, "leader change"))
	}
}

// latencyRows is the most lines with latencies: those of the most frequent operations.
const latencyRows = 5

// recovery is how long writes waited at most for the store to take them again after a fault.
func (b *block) recovery() {
	if len(b.s.Faults) == 0 || !b.s.Timed() {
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
	what := fmt.Sprintf("%s at %s", b.s.Describe(worst.Fault), claims.ShowDuration(b.s.Since(worst.Begin())))
	if worst.FirstOK < 0 {
		b.row("recovery", "%s", b.style.paint("no successful write after "+escape.Terminal(what), yellow))
		return
	}
	b.row("recovery", "longest time from a fault to the next successful write: %s, after %s", claims.ShowDuration(worst.FirstOK), escape.Terminal(what))
}

// usage is the most important of what the members used.
func (b *block) usage() {
	forms := map[string]string{
		"members.memory.max": "memory up to %s", "members.cpu_per_op": "%s of CPU time per operation",
		"members.fsync.mean": "fsync %s", "members.commit.mean": "commit %s",
	}
	var parts []string
	for _, use := range b.s.Uses {
		if form, shown := forms[use.Name]; shown {
			parts = append(parts, fmt.Sprintf(form, use))
		}
	}
	if len(parts) > 0 {
		b.row("members", "%s", strings.Join(parts, " · "))
	}
}

// work is a table of the work that a simulation has counted.
func (b *block) work() {
	if b.s.Work == nil {
		return
	}
	rows := append([][]string{summary.WorkHeads}, summary.WorkRows(b.s)...)
	b.gap()
	for line := range strings.Lines(output.Columns(rows)) {
		b.text.WriteString("  " + line)
	}
}

// data says what the store started with, what became of it, and how long writes stood still.
func (b *block) data() {
	if b.s.Meta.Data == "" {
		return
	}
	b.row("data", "started with %s", escape.Terminal(b.s.Meta.Data))
	for _, r := range b.s.Checks {
		if r.Checker == "survival" && r.Verdict == checker.Pass {
			b.row("", "%s", r.Why)
		}
	}
	if gap := b.s.WriteGap; gap.Length() > 0 {
		b.row("", "writes stood still for at most %s, from %s on", claims.ShowDuration(gap.Length()), b.s.Moment(gap.From))
	}
}

// differences says which parts of etcd's API another server lacks.
func (b *block) differences() {
	m := &b.s.Meta
	if m.Features == 0 {
		return
	}
	b.row("etcd API", "%d of %d features work as in etcd", m.Features-len(m.Differences), m.Features)
	for _, difference := range m.Differences {
		b.row("", "%s %s", b.mark(checker.Skipped), escape.Terminal(difference))
	}
}

// commands shows the end of what the faults' commands wrote, if they failed.
func (b *block) commands() {
	const lines = 5
	for _, f := range b.s.Faults {
		if f.TookEffect || len(f.Output) == 0 {
			continue
		}
		b.row("command", "%s", escape.Terminal(f.Step))
		for _, line := range f.Output[max(0, len(f.Output)-lines):] {
			b.row("", "| %s", escape.Terminal(line))
		}
	}
}
