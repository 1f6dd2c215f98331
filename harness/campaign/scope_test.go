package campaign

import (
	"context"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/reports"
)

// tabled is a strategy whose outcome is a table.
type tabled struct{ counted }

func (*tabled) Conclude(int) (Outcome, error) { return Outcome{Table: [][]string{{"a row"}}}, nil }

func TestTableSaysWhatAllRunsMeasured(t *testing.T) {
	clients := 0
	c := Campaign{Run: func(context.Context, Job) (*reports.Summary, error) {
		clients++
		meta := history.Meta{Target: "etcd", Nodes: []history.NodeID{"n1"}, Origin: "existing", Endpoints: []string{"a:1"}, Workload: "puts", Clients: clients}
		return reports.Summarise(&history.History{Meta: meta}, nil, reports.Options{Counted: 600}), nil
	}}
	o, err := c.Conduct(t.Context(), &tabled{counted{jobs: 2}})
	var got strings.Builder
	if err == nil {
		err = o.Write(&got, "text")
	}
	const want = "cluster  etcd · 1 member · already running at a:1\nload     workload puts\nran      1,200 operations in all\n\na row\n"
	if err != nil || got.String() != want {
		t.Errorf("%v, got:\n%s", err, &got)
	}
}
