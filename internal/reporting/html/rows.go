package html

import (
	"fmt"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/internal/records/lastwords"
	"github.com/whitewater-kv/whitewater/reports/claims"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

type outcomeRow struct{ Op, Outcome, Class, Count, Share, First, Last string }

func outcomeRows(s *summary.Summary) (rows []outcomeRow) {
	all := max(1, s.Latency.Count(latency.Filter{Outcomes: latency.Every}))
	for _, o := range s.Outcomes {
		rows = append(rows, outcomeRow{Op: o.Op, Outcome: o.Outcome.String(), Class: o.Class, Count: claims.Thousands(o.Count),
			Share: fmt.Sprintf("%.3g %%", 100*float64(o.Count)/float64(all)), First: o.First, Last: o.Last})
	}
	return rows
}

type memberRow struct {
	Node, Elected, Term, Revision, DB, Restarts string
	Troubles                                    []string
}

func memberRows(s *summary.Summary) (rows []memberRow) {
	for _, m := range s.Cluster {
		row := memberRow{Node: string(m.Node), Elected: count(m.Elected), Term: fmt.Sprint(m.Term),
			Revision: claims.Thousands(m.Revision), DB: claims.ShowBytes(float64(m.DBBytes)), Restarts: count(m.Restarts)}
		for _, c := range m.Crashes {
			row.Troubles = append(row.Troubles, fmt.Sprintf("%s at line %d: %s", c.Class, c.No, verdict.ClipLine(lastwords.Of([]string{c.Line}).Message, 200)))
		}
		for _, e := range m.Exits {
			row.Troubles = append(row.Troubles, fmt.Sprintf("exited unexpectedly at %s: %s", s.Moment(e.At), e.Status))
		}
		row.Troubles = append(row.Troubles, m.Notes...)
		rows = append(rows, row)
	}
	return rows
}

type fileRow struct {
	Path, Size, SHA256 string
	To                 string // where the file is, if a browser shows it
}
