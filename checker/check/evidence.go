package check

import (
	"github.com/whitewater-kv/whitewater/checker/verdict"
)

// The tables of a violation show what its operations don't: what members recorded, and what watches delivered (watch_evidence.go).

// LazyTable returns a function that makes a table, because one is only needed for the few counterexamples that are kept.
func LazyTable(title string, columns []string, fill func(t *verdict.Table)) func() verdict.Table {
	return func() verdict.Table {
		t := verdict.Table{Title: title, Columns: columns}
		fill(&t)
		return t.Near()
	}
}

// LinesTable shows the last lines that a program wrote.
func LinesTable(title string, written []string) func() verdict.Table {
	return LazyTable(title, []string{"line"}, func(t *verdict.Table) {
		for _, line := range written[max(0, len(written)-verdict.TableRows):] {
			t.Add(false, verdict.Text(line))
		}
	})
}
