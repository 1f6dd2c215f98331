package result

import (
	"fmt"
	"slices"
	"strings"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/internal/text/units"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// briefFaults is the most faults that have a row in a brief result.
const briefFaults = 8

// faults has what each fault did. If some are left out, a last row has the worst times of all.
func (b *builder) faults() table.Table {
	t := table.Table{Title: "Faults", Columns: slices.Concat(
		table.Keys("fault"), table.Numbers("at"), table.Extras("for"), table.Numbers("errors", "p90", "recovery"), table.Extras("failover", "catchup"),
		table.Numbers("worst member"), table.Extras("leader_gap", "max"), []table.Column{{Name: "variant", Text: true, Extra: true}},
	)}
	if b.full {
		t.Columns = append(t.Columns, table.Column{Name: "back at 90 %"}, table.Column{Name: "evidence", Text: true})
	}
	hasLeaderGaps := b.figure("leader_gap").Figure != ""
	for _, f := range b.Worst(b.limit(briefFaults, summary.FaultsShown)) {
		row := rowOf(t.Columns, b.faultCells(f, hasLeaderGaps))
		row[0].Weight = f.Weight().Seconds()
		t.Rows = append(t.Rows, row)
	}
	if i := slices.IndexFunc(b.Faults, hadNoEffect); i >= 0 && !b.full && evidence(b.Faults[i]) != "" {
		t.Notes = append(t.Notes, b.Faults[i].Name+": "+evidence(b.Faults[i]))
	}
	t.Explain("≥", "unanswered, unsent, or unfinished")
	t.Explain("≤", "not observed all the time")
	if omitted := len(b.Faults) - len(t.Rows); omitted > 0 {
		worst := rowOf(t.Columns, map[string]string{"fault": fmt.Sprint("worst of all ", len(b.Faults))})
		for i, column := range t.Columns {
			if slices.Contains([]string{"recovery", "failover", "catchup", "leader_gap"}, column.Name) {
				worst[i] = b.figure(column.Name + ".max")
			}
		}
		t.Rows = append(t.Rows, worst)
		t.Notes = append(t.Notes, Plural(omitted, "fault")+" with shorter times left out")
	}
	return t.WithoutEmptyColumns()
}

func rowOf(columns []table.Column, texts map[string]string) (row []table.Cell) {
	for _, column := range columns {
		row = append(row, table.Cell{Text: texts[column.Name]})
	}
	return row
}

// faultCells returns the texts of a fault's row, by the names of their columns.
func (b *builder) faultCells(f summary.Fault, hasLeaderGaps bool) map[string]string {
	cells := map[string]string{"evidence": evidence(f)}
	if !strings.ContainsAny(f.Shape, "0123456789") { // an amount stays beside the name
		cells["variant"], f.Shape = verdict.ClipLine(f.Shape, 40), ""
	}
	cells["fault"] = b.Describe(f.Fault)
	if hadNoEffect(f) {
		cells["fault"] += ": no effect"
	}
	if b.Latency.Untimed || !b.Measured() {
		return cells
	}
	cells["at"], cells["for"] = b.Moment(f.Begin()), claims.ShowDuration(f.Over()-f.Begin())
	cells["errors"], cells["p90"], cells["max"] = show(f.ErrorRate), show(f.P90), show(f.Slowest)
	cells["recovery"], cells["back at 90 %"] = summary.ShowBounds(f.AtLeast, f.Resumed), showComeback(f)
	if hadNoEffect(f) {
		cells["recovery"] = table.Missing
	}
	if f.WorstMember != "" {
		cells["worst member"] = verdict.ClipLine(string(f.WorstMember), 20) + " " + f.Unavailable.String()
	}
	cells["failover"], cells["leader_gap"] = summary.ShowFailover(f), table.Missing
	cells["catchup"], _, _ = strings.Cut(summary.ShowCatchUp(f), " (") // without the member's name
	if hasLeaderGaps {
		cells["leader_gap"] = summary.ShowLeaderGap(f)
	}
	return cells
}

func show(q *units.Quantity) string {
	if q == nil {
		return table.Missing
	}
	return q.String()
}

// showComeback says when the rate was back. Withheld requests kept it down, too.
func showComeback(f summary.Fault) string {
	switch f.Back {
	case summary.Never:
		return table.Missing
	case 0:
		return "never fell"
	}
	return units.BoundMark(false, f.HeldBack) + claims.ShowDuration(f.Back)
}

func hadNoEffect(f summary.Fault) bool { return !f.TookEffect && !f.Unverified }

func evidence(f summary.Fault) string {
	return verdict.ClipLine(strings.Trim(strings.Join(f.Evidence, "; ")+"; "+f.Error, "; "), 300)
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
