package terminal

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/internal/text/escape"
	"github.com/whitewater-kv/whitewater/reports/claims"
)

// Frame draws a snapshot as the lines of the live block: the run, its operations, its members, its faults.
func Frame(s progress.Snapshot, style Style) []string {
	row := func(label, text string) string {
		return style.clip("  " + style.paint(pad(label, 5), dim) + " " + text)
	}
	lines := []string{row("run", runLine(s, style)), row("ops", opsLine(s, style)), row("nodes", nodesLine(s, style))}
	if s.Certified > 0 || s.CheckedOps > 0 {
		lines = append(lines, row("order", orderLine(s, style)))
	}
	if s.Fault != "" || s.Next != "" {
		text := pad(escape.Terminal(s.Fault), 48)
		if style.narrow() {
			text = strings.TrimLeft(escape.Terminal(s.Fault)+"  ", " ")
		}
		if s.Fault != "" {
			text = style.paint(text, yellow)
		}
		if s.Next != "" {
			text += style.paint("next: "+escape.Terminal(s.Next), dim)
		}
		lines = append(lines, row("fault", strings.TrimRight(text, " ")))
	}
	return lines
}

func runLine(s progress.Snapshot, style Style) string {
	if s.Stage != "load" {
		return fmt.Sprintf("%s   %s ops", s.Stage, claims.Thousands(s.Ops))
	}
	if s.Length <= 0 { // the load ends after a number of operations
		return fmt.Sprintf("%.0f s   %s ops", s.At.Truncate(time.Second).Seconds(), claims.Thousands(s.Ops))
	}
	share := min(1, max(0, float64(s.At)/float64(s.Length)))
	return fmt.Sprintf("%.0f s / %.0f s  %s   %s ops", min(s.At, s.Length).Truncate(time.Second).Seconds(), s.Length.Seconds(), bar(share, style), claims.Thousands(s.Ops))
}

// bar draws a share from 0 to 1.
func bar(share float64, style Style) string {
	width := 30
	if style.narrow() {
		width = 15
	}
	full := int(min(1, share) * float64(width))
	return style.paint(strings.Repeat("█", full), cyan) + style.paint(strings.Repeat("░", width-full), dim)
}

func opsLine(s progress.Snapshot, style Style) string {
	rate := claims.Thousands(s.OK) + " ok/s"
	if s.Offered > 0 {
		rate += " of " + claims.Thousands(int64(s.Offered+.5))
	}
	unknown := fmt.Sprintf("unknown %d", s.Unknown)
	if s.Unknown > 0 {
		unknown = style.paint(unknown, yellow)
	}
	if style.narrow() {
		return fmt.Sprintf("%s  p99 %s  %s", rate, claims.ShowDuration(s.P99), unknown)
	}
	return fmt.Sprintf("%s   p50 %s   p99 %s   %s   %s", pad(rate, 18), pad(claims.ShowDuration(s.P50), 7),
		pad(claims.ShowDuration(s.P99), 7), unknown, style.paint(Sparkline(s.Recent), blue))
}

// orderLine says how far the order of what happened is known to be right.
func orderLine(s progress.Snapshot, style Style) string {
	checked := "up to revision " + claims.Thousands(s.Certified)
	if s.Certified == 0 {
		checked = claims.Thousands(int64(s.CheckedOps)) + " operations"
	}
	text := fmt.Sprintf("checked %s, %s behind the store", checked, claims.ShowDuration(s.Behind))
	if s.Violations > 0 {
		text = style.paint(fmt.Sprintf("✗ violations: %d", s.Violations), red) + "   " + text
	}
	return text
}

func nodesLine(s progress.Snapshot, style Style) string {
	var parts []string
	for _, n := range s.Nodes {
		parts = append(parts, nodeMark(n, s, style))
	}
	text := strings.Join(parts, "   ")
	switch {
	case s.Leaderless > 0:
		text += "   " + style.paint("no leader for "+claims.ShowDuration(s.Leaderless), yellow)
	case s.Leader != "" && s.Term > 0:
		text += "   " + style.paint(fmt.Sprintf("term %d", s.Term), dim)
	}
	return text
}

func nodeMark(n progress.Node, s progress.Snapshot, style Style) string {
	switch {
	case n.State != "" && n.State != "running":
		return style.paint(fmt.Sprintf("✗ %s %s", n.ID, n.State), red)
	case !n.Up:
		return style.paint(fmt.Sprintf("? %s silent", n.ID), yellow)
	case n.ID == s.Leader:
		return style.paint(fmt.Sprintf("● %s leader", n.ID), green)
	}
	return fmt.Sprintf("○ %s", n.ID)
}

// Sparkline draws numbers as a row of bars against the largest of them.
func Sparkline(of []int64) string {
	if len(of) == 0 {
		return ""
	}
	bars := []rune("▁▂▃▄▅▆▇█")
	top := max(1, slices.Max(of))
	var out strings.Builder
	for _, n := range of {
		out.WriteRune(bars[min(int(max(0, n)*int64(len(bars))/(top+1)), len(bars)-1)])
	}
	return out.String()
}
