package result

import (
	"slices"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/text/table"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// members has what each member served and used during the whole load.
func (b *builder) members() table.Table {
	measured := slices.Concat(table.Numbers("rate", "errors", "p50", "p99", "unavailable"), table.Extras("memory", "cpu_per_op", "max", "fsync.p99", "database"))
	if b.full {
		measured = append(measured, table.Extras("heap", "written_per_op", "fsync.mean", "commit.mean", "commit.p99")...)
	}
	unavailable := slices.Index(measured, table.Column{Name: "unavailable"})
	t := table.Table{Title: "Members", Columns: slices.Concat(table.Keys("member"), table.Words("release"), measured)}
	for _, m := range b.Cluster {
		figures := b.figures("", "{member="+string(m.Node)+"}", measured)
		gap, _ := b.document.Measure(figures[unavailable].Figure)
		if hasFigure(figures) {
			t.Rows = append(t.Rows, append([]table.Cell{{Text: verdict.ClipLine(string(m.Node), 40), Weight: gap.Value}, {Text: b.release(m.Node)}}, figures...))
		}
	}
	return b.withAttempts(t).WithoutEmptyColumns()
}

// withAttempts renames the members' errors if they include attempts that clients didn't see as errors.
func (b *builder) withAttempts(t table.Table) table.Table {
	if _, retried := summary.Refusals(b.Summary); !retried && !b.Meta.Failover || len(t.Rows) == 0 {
		return t
	}
	t.Columns[slices.Index(t.Columns, table.Column{Name: "errors"})].Name = "failed attempts"
	t.Notes = append(t.Notes, "failed attempts = a member's errors, with the refused connections that clients retried")
	return t
}

// release returns the release that a member was last moved to, or "" if it kept its own.
func (b *builder) release(node history.NodeID) (release string) {
	for _, f := range b.Faults {
		if f.Release != "" && slices.Contains(f.Nodes, node) {
			release = verdict.ClipLine(f.Release, 40)
		}
	}
	return release
}

// membersByPhase shows whose clients noticed the faults.
func (b *builder) membersByPhase() table.Table {
	t := table.Table{Title: "Members by phase", Columns: slices.Concat(table.Keys("member", "phase"), b.speedColumns())}
	for _, m := range b.Latency.Members {
		if b.hasPhases() {
			t.Rows = append(t.Rows, b.speedRows(verdict.ClipLine(string(m.Node), 40), "all", phases, string(m.Node))...)
		}
	}
	return b.withAttempts(t).WithoutEmptyColumns()
}
