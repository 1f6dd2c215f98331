package terminal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// measured writes what was tested, how fast it was, and what the faults did. Speed is beside the point of a violation.
func (b *block) measured() {
	if b.neverBegan() {
		return
	}
	b.tested()
	figures := b.s.Headline() == nil && !b.s.Meta.Programmed() || b.style.Verbose
	if figures {
		b.speed()
		b.work()
		b.gap()
		if !b.noTimeline {
			b.overTime()
		}
		b.recovery()
	}
	b.observed()
	if b.style.Verbose {
		b.details()
	}
}

func (b *block) tested() {
	scope := b.s.Scope()
	if !b.style.Verbose {
		scope = summary.BriefScope(b.s)
	}
	b.lines(scope)
	b.ran()
	b.data()
	b.differences()
}

// observed writes what else happened. With faults, elections are to be expected, and the chart shows their effect.
func (b *block) observed() {
	if len(b.s.Faults) > 0 && !b.style.Verbose {
		b.lines(summary.BriefObserved(b.s))
		return
	}
	b.lines(b.s.Observed())
	if b.style.Verbose || b.s.Elected != nil && b.s.Elected.Count > 0 {
		b.elections()
	}
}

// neverBegan reports whether the run ended before there was anything to measure or to check.
func (b *block) neverBegan() bool {
	return b.s.Total == 0 && b.s.Exit != summary.ExitUnknown && len(b.s.Skipped()) == len(b.s.Checks)
}

// lines writes named lines of the summary.
func (b *block) lines(all []summary.Scope) {
	for _, line := range all {
		var parts []string
		for _, part := range line.Parts {
			parts = append(parts, escape.Terminal(part))
		}
		b.parts(line.Name, parts...)
	}
}

func (b *block) ran() {
	r := b.s.Latency
	parts := []string{plural(b.s.Operations(), "operation") + b.unanswered(), b.faults()}
	if r.Untimed {
		parts = append(parts, "the history has no timestamps")
	} else {
		parts = append([]string{length(r.Length)}, parts...)
	}
	if leaders := b.s.SayLeaders(); leaders != "" {
		parts = append(parts, leaders)
	}
	b.parts("ran", parts...)
	b.parts("storm", b.s.SayStorm()...)
	b.settings()
	if len(b.s.Faults) == 0 || b.s.Exit != summary.ExitPass || b.style.Verbose {
		b.failed()
	}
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
		parts = append(parts, spelling.Count(more, "more reason"))
	}
	b.row("failed", "rejected, without effect: %s", strings.Join(parts, ", "))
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
	case n > 0 && b.s.Faults[0].Unverified:
		return plural(n, "fault") + ", effect not verified"
	case took == n && n >= b.s.Meta.Planned:
		return plural(n, "fault") + map[bool]string{true: ", took effect", false: ", all took effect"}[n == 1]
	default:
		return b.style.paint(fmt.Sprintf("%d of %s took effect", took, plural(max(n, b.s.Meta.Planned), "fault")), yellow)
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
	case e.LeaderChanges > 0 && !slices.ContainsFunc(b.s.Leaders, func(l summary.Leader) bool { return l.Node != b.s.Leaders[0].Node }):
		b.row("elections", "%s; %s was re-elected, which counts as %s",
			claims.Thousands(int64(e.Count)), escape.Terminal(string(b.s.Leaders[0].Node)), plural(e.LeaderChanges, "leader change"))
	default:
		b.row("elections", "%s, with %s", claims.Thousands(int64(e.Count)), plural(e.LeaderChanges, "leader change"))
	}
}

// recovery is how long writes waited at most for the store to take them again for good after a fault.
func (b *block) recovery() {
	if len(b.s.Faults) == 0 || !b.s.Timed() {
		return
	}
	worst := b.s.SlowestFault()
	what := fmt.Sprintf("%s at %s", b.s.Describe(worst.Fault), claims.ShowDuration(b.s.Since(worst.Begin())))
	if worst.Does(history.Storms) {
		what = "the end of the storm"
	}
	switch {
	case worst.FirstOK == summary.Never:
		b.row("recovery", "%s", b.style.paint("no successful write after "+escape.Terminal(what), yellow))
	case worst.Resumed == summary.Never:
		b.row("recovery", "%s", b.style.paint("the load ended in an outage after "+escape.Terminal(what), yellow))
	default:
		parts := []string{"writes resumed within " + claims.ShowDuration(worst.Resumed), "slowest: " + escape.Terminal(what)}
		if late := b.s.LateOutage(); late != "" {
			parts = append(parts, late)
		}
		b.parts("recovery", parts...)
	}
	if b.style.Verbose || len(b.s.Faults) == 1 {
		b.failoverAndCatchUp()
	}
}

// failoverAndCatchUp continues the row about recovery with the longest of these times.
func (b *block) failoverAndCatchUp() {
	var parts []string
	if took := summary.ShowFailover(b.s.Faults...); took != claims.NoFigure {
		parts = append(parts, "failover "+took)
	}
	if took := summary.ShowCatchUp(b.s.Faults...); took != claims.NoFigure {
		parts = append(parts, "catch-up "+escape.Terminal(took))
	}
	b.parts("", parts...)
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
		b.row("", "writes stopped for at most %s, from %s on", claims.ShowDuration(gap.Length()), b.s.Moment(gap.From))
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
