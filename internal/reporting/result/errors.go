package result

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/text/distinct"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// The most rows of errors. The last one sums up the rest.
const briefErrors, fullErrors = 3, 50

// errors has the classes of errors, the most common first. The refusals that only members' figures count follow them.
func (b *builder) errors() table.Table {
	t := table.Table{Title: "Errors", Columns: slices.Concat(
		table.Keys("error"), table.Numbers("count"), table.Words("effect", "members"), table.Extras("from", "until"),
	)}
	all := b.Errors
	if most := b.limit(briefErrors, fullErrors); len(all) > most {
		all = append(all[:most-1:most-1], sum(all[most-1:]))
	}
	if refusals, retried := summary.Refusals(b.Summary); retried {
		all = append(slices.Clip(all), refusals)
	}
	for _, e := range all {
		effect := "unknown"
		if e.Unknown == 0 {
			effect = "none"
		} else if e.Unknown < e.Count {
			effect = claims.Thousands(e.Unknown) + " unknown"
		}
		t.Add(e.Class, claims.Thousands(e.Count), effect, b.membersOf(e), b.second(e.From), b.second(e.Until))
		t.Rows[len(t.Rows)-1][0].Weight = float64(e.Count)
	}
	return t.WithoutEmptyColumns()
}

// membersOf names each member once. If it isn't known where a client program sent an operation, the history has a name such as "n1 or n2".
func (b *builder) membersOf(e summary.ErrorLine) string {
	var certain, possible []string
	for _, node := range e.Nodes {
		if names := strings.Split(string(node), " or "); len(names) == 1 {
			certain = append(certain, names[0])
		} else {
			possible = distinct.Append(possible, names...)
		}
	}
	possible = slices.DeleteFunc(possible, func(name string) bool { return slices.Contains(certain, name) })
	text := strings.Join(certain, " ")
	switch {
	case len(certain) == 0:
		text = strings.Join(possible, " or ")
	case len(possible) > 0:
		text += ", perhaps " + strings.Join(possible, " ")
	case len(certain) > 1 && len(certain) == len(b.Meta.Nodes):
		text = "all"
	}
	return verdict.ClipLine(text, 40)
}

// sum returns one line for several classes of errors.
func sum(errors []summary.ErrorLine) summary.ErrorLine {
	total := summary.ErrorLine{Class: fmt.Sprintf("%d others", len(errors)), From: errors[0].From, Until: errors[0].Until}
	for _, e := range errors {
		total.Count += e.Count
		total.Unknown += e.Unknown
		total.From, total.Until = min(total.From, e.From), max(total.Until, e.Until)
		total.Nodes = distinct.Append(total.Nodes, e.Nodes...)
	}
	slices.Sort(total.Nodes)
	return total
}

// second shows a time in seconds since the load's start, if the history has times.
func (b *builder) second(since float64) string {
	if b.Latency.Untimed {
		return ""
	}
	return b.Moment(b.Latency.Start + time.Duration(since*float64(time.Second)))
}
