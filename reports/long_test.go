package reports_test

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/example"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/latency"
	"github.com/whitewater-kv/whitewater/reports/summary"
)

// The reports of hours with thousands of faults stay small, keep their totals, and show the fault that matters.
func TestLongRun(t *testing.T) {
	tier.Slow(t, "it draws the reports of a long run")
	const faults, every = 2000, 4 * time.Second
	h := &history.History{Meta: history.Meta{LoadEnd: faults * every, Nodes: []history.NodeID{"n1"}, Planned: faults}}
	for i := range faults {
		at := time.Duration(i) * every
		h.Faults = append(h.Faults, history.Fault{
			ID: i, Name: "pause", Nodes: h.Meta.Nodes, Start: at + time.Second, Active: at + time.Second, Heal: at + 2*time.Second, End: at + 2*time.Second,
			TookEffect: i != 1777,
		})
		h.Statuses = append(h.Statuses, history.Status{At: at + time.Second, Node: "n1", State: "paused"},
			history.Status{At: at + 2*time.Second, Node: "n1", Up: true, Leader: "n1", Term: 2})
		for call := at; call < at+every; call += time.Second {
			h.Ops = append(h.Ops, history.Op{
				ID: len(h.Ops), Due: call, Call: call, Return: call + time.Duration(1+i%100)*time.Millisecond,
				Request: history.Request{Kind: history.Put}, Result: history.Result{Outcome: history.OK},
			})
		}
	}
	s := reports.Summarise(h, example.Passed(h), reports.Options{})
	all := s.Latency.Latency(latency.All, latency.All, latency.Due)
	if s.Latency.Step != 8 || all.Count() != 4*faults || all.Quantile(.5).Round(time.Millisecond) != 50*time.Millisecond {
		t.Errorf("steps of %d s, %d latencies, p50 %v", s.Latency.Step, all.Count(), all.Quantile(.5))
	}
	files := map[string]string{}
	for name, most := range map[string]int{"html": 500 << 10, "json": summary.VerdictBytes, "markdown": 20 << 10, "svg": 600 << 10, "hlog": 1 << 20, "csv": 1 << 20} {
		var out bytes.Buffer
		format, _ := reports.Find(name)
		if err := format.Write(&out, s); err != nil || out.Len() > most {
			t.Errorf("%s has %d bytes (%v)", format.File, out.Len(), err)
		}
		files[name] = out.String()
	}
	for name, want := range map[string]string{"html": "show 200 of 2000 faults", "markdown": "| pause n1: no effect | 7109 s |", "csv": "\n7999,quiet,write,1,1,0,0,99."} {
		if !strings.Contains(files[name], want) {
			t.Errorf("%s lacks %q", name, want)
		}
	}
	var d summary.Document
	if err := json.Unmarshal([]byte(files["json"]), &d); err != nil || d.FaultCount() != faults {
		t.Errorf("verdict.json counts %d faults (%v)", d.FaultCount(), err)
	}
	logged, err := latency.ReadLog(strings.NewReader(files["hlog"]))
	if err != nil || logged["write"].Count() != 3*faults || logged["write.faulty"].Count() != faults {
		t.Errorf("the log lacks latencies (%v)", err)
	}
}
