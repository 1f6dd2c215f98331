package result

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// briefFaults is the most faults that have a row in a brief result.
const briefFaults = 8

// faults has what each fault did. If some are left out, a last row has the worst times of all.
func (b *builder) faults() table.Table {
	times := append(table.Numbers("recovery", "failover", "catchup"), table.Extras("leader_gap")...)
	t := table.Table{Title: "Faults", Columns: slices.Concat(table.Keys("fault"), table.Numbers("at", "for", "errors"), times)}
	t.Columns = append(t.Columns, table.Column{Name: "variant", Text: true, Extra: true})
	if b.full {
		t.Columns = append(t.Columns, table.Column{Name: "back at 90 %"}, table.Column{Name: "evidence", Text: true})
	}
	hasLeaderGaps := b.figure("leader_gap").Figure != ""
	for _, f := range b.Worst(b.limit(briefFaults, summary.FaultsShown)) {
		row := b.faultRow(f, hasLeaderGaps)[:len(t.Columns)]
		row[0].Weight = f.Weight().Seconds()
		t.Rows = append(t.Rows, row)
	}
	if i := slices.IndexFunc(b.Faults, hadNoEffect); i >= 0 && !b.full && evidence(b.Faults[i]) != "" {
		t.Notes = append(t.Notes, b.Faults[i].Name+": "+evidence(b.Faults[i]))
	}
	t.Explain("≥", "it wasn't seen to end")
	t.Explain("≤", "an upper bound: no write or status poll fell into a part of that time")
	if omitted := len(b.Faults) - len(t.Rows); omitted > 0 {
		worst := slices.Concat(table.Cells(fmt.Sprint("worst of all ", len(b.Faults)), "", "", ""), b.figures("", ".max", times), table.Cells("", "", ""))
		t.Rows = append(t.Rows, worst[:len(t.Columns)])
		t.Notes = append(t.Notes, Plural(omitted, "fault")+" with shorter times left out")
	}
	return t.WithoutEmptyColumns()
}

// faultRow has a cell for each column of a full result.
func (b *builder) faultRow(f summary.Fault, hasLeaderGaps bool) []table.Cell {
	variant := ""
	if !strings.ContainsAny(f.Shape, "0123456789") { // an amount stays beside the name
		variant, f.Shape = summary.Clip(f.Shape, 40), ""
	}
	name, errors, recovery, back := b.Describe(f.Fault), table.Missing, summary.ShowBounds(f.AtLeast, f.Resumed), summary.ShowRecovery(f.Back)
	if hadNoEffect(f) {
		name, recovery = name+": no effect", table.Missing
	}
	if f.Sent > 0 {
		errors = units.ShowShare(float64(f.Errors) / float64(f.Sent))
	}
	if f.Back == 0 {
		back = "never fell"
	}
	if b.Latency.Untimed || !b.Measured() {
		return table.Cells(name, "", "", "", "", "", "", "", variant, "", evidence(f))
	}
	catchUp, _, _ := strings.Cut(summary.ShowCatchUp(f), " (") // without the member's name
	leaderGap := summary.ShowLeaderGap(f)
	if !hasLeaderGaps {
		leaderGap = table.Missing
	}
	return table.Cells(
		name, b.Moment(f.Begin()), claims.ShowDuration(f.Over()-f.Begin()), errors,
		recovery, summary.ShowFailover(f), catchUp, leaderGap, variant, back, evidence(f),
	)
}

func hadNoEffect(f summary.Fault) bool { return !f.TookEffect && !f.Unverified }

func evidence(f summary.Fault) string {
	return summary.Clip(strings.Trim(strings.Join(f.Evidence, "; ")+"; "+f.Error, "; "), 300)
}

// gaps is a line with the longest times without any success, without a write, and without a leader. It says when the longer of the first
// two began.
func (b *builder) gaps() []summary.Scope {
	dated, from := "write_gap", b.WriteGap.From
	if b.WriteGap.Length() == 0 {
		dated, from = "unavailable", b.Unavailable.From
	}
	var parts []string
	for _, name := range []string{"unavailable", "write_gap", "leader_gap"} {
		cell := b.figure(name)
		if name == dated {
			cell.Text += " @ " + b.Moment(from)
		}
		if cell.Figure != "" {
			parts = append(parts, name+" "+cell.Text)
		}
	}
	return withParts(summary.Scope{Name: "longest", Parts: parts})
}
