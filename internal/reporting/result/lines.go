package result

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/text/spelling"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// tested says what the run was: the cluster, the load, and how much happened.
func (b *builder) tested() []summary.Scope {
	var beside []string
	for _, work := range b.Beside {
		if count, _, _ := strings.Cut(work, ", "); !b.full { // the rest says during which faults
			work = count
		}
		beside = append(beside, work)
	}
	return append(b.withoutDetails(b.Scope()), withParts(
		summary.Scope{Name: "ran", Parts: b.ran()}, summary.Scope{Name: "storm", Parts: b.SayStorm()},
		summary.Scope{Name: "settings", Parts: b.Meta.Settings}, summary.Scope{Name: "beside", Parts: beside},
		summary.Scope{Name: "data", Parts: b.data()}, summary.Scope{Name: "etcd API", Parts: b.differences()},
	)...)
}

// detailLines are routine in a run with faults, so only a full result, or one that doesn't pass, has them.
var detailLines = []string{"added", "majority", "post-load"}

func (b *builder) withoutDetails(lines []summary.Scope) []summary.Scope {
	if b.full || b.Exit != summary.ExitPass {
		return lines
	}
	return slices.DeleteFunc(lines, func(line summary.Scope) bool { return slices.Contains(detailLines, line.Name) })
}

func withParts(all ...summary.Scope) []summary.Scope {
	return slices.DeleteFunc(all, func(line summary.Scope) bool { return len(line.Parts) == 0 })
}

func (b *builder) ran() []string {
	r, operations := b.Latency, Plural(b.Operations(), "operation")
	parts := []string{length(r.Length), "closed loop", operations, b.faultCount()}
	switch {
	case r.Untimed:
		parts = []string{operations, b.faultCount(), "the history has no timestamps"}
	case !b.Timed():
		parts = []string{length(r.Length), operations, b.faultCount()}
	case r.Open:
		parts[1] = "planned rate " + summary.PerSecond(b.PlannedRate)
	case r.Paced().Open:
		parts[1] = "open and closed loops"
	}
	return append(parts, b.leaders()...)
}

func (b *builder) faultCount() string {
	took, n := 0, len(b.Faults)
	for _, f := range b.Faults {
		if f.Repeated {
			n--
		} else if f.TookEffect {
			took++
		}
	}
	switch {
	case n == 0 && b.Meta.Planned == 0:
		return "no faults"
	case n > 0 && b.Faults[0].Unverified:
		return Plural(n, "fault") + ", effect not verified"
	case took < max(n, b.Meta.Planned):
		return fmt.Sprintf("%d of %s took effect", took, Plural(max(n, b.Meta.Planned), "fault"))
	case n == 1:
		return "1 fault, took effect"
	}
	return Plural(n, "fault") + ", all took effect"
}

// leaders says who led, or how often that changed. Only terms show the elections that nobody won.
func (b *builder) leaders() (parts []string) {
	e := b.Elected
	if e == nil {
		return slices.DeleteFunc([]string{b.SayLeaders()}, func(text string) bool { return text == "" })
	}
	first := b.Leaders[0]
	if !slices.ContainsFunc(b.Leaders, func(l summary.Leader) bool { return l.Node != first.Node }) {
		parts = append(parts, "leader "+string(first.Node))
	}
	if parts != nil && e.LeaderChanges > 0 {
		parts = append(parts, "re-elected")
	}
	if e.LeaderChanges > 0 || first.Term == 0 {
		parts = append(parts, Plural(e.LeaderChanges, "leader change"))
	}
	if first.Term > 0 {
		parts = append(parts, Plural(e.Count, "election"))
	}
	return parts
}

// data says what the store started with, and what became of it.
func (b *builder) data() (parts []string) {
	if b.Meta.Data == "" {
		return nil
	}
	parts = []string{"started with " + b.Meta.Data}
	for _, r := range b.Checks {
		if r.Checker == "survival" && r.Verdict == checker.Pass {
			parts = append(parts, r.Why)
		}
	}
	return parts
}

// differences says which parts of etcd's API another server lacks.
func (b *builder) differences() []string {
	m := &b.Meta
	if m.Features == 0 {
		return nil
	}
	return append([]string{fmt.Sprintf("%d of %d features work as in etcd", m.Features-len(m.Differences), m.Features)}, m.Differences...)
}

// Plural returns a count with its noun: "1 fault", or "1,200 operations".
func Plural(n int, what string) string { return spelling.Count(claims.Thousands(int64(n)), what) }

// length shows how long a load lasted, without more digits than anybody needs.
func length(d time.Duration) string {
	if d > 0 && d < time.Second || d >= 10*time.Minute {
		return claims.ShowDuration(d)
	}
	return fmt.Sprintf("%.0f s", d.Seconds())
}
