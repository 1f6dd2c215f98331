package health

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/check"
	"github.com/whitewater-kv/whitewater/history"
)

// A power loss that drops a line of a log file has an effect, although the store's data may be elsewhere.
func TestFilesThatDiskFaultsMiss(t *testing.T) {
	file, data := history.Evidence{Node: "n1", Outside: "kv.conf"}, history.Evidence{Node: "n1", Outside: "raft.db", DataOutside: true}
	for _, test := range []struct {
		evidence history.Evidence
		hit      history.NodeID
		effect   history.Effect
		want     string
	}{
		{file, "n1", history.CutsPower, "gap"},
		{file, "n2", history.CutsPower, ""},
		{file, "n1", history.Kills, ""},
		{data, "n1", history.CutsPower, "doubt"},
		{data, "n2", history.CutsPower, "gap"},
		{data, "n1", history.Kills, "gap"},
		{history.Evidence{Node: "n1", Question: "it may have started with old data"}, "n2", history.Kills, "doubt"},
	} {
		fault := history.Fault{Nodes: []history.NodeID{test.hit}, TookEffect: true, Effects: []history.Effect{test.effect}}
		f := &check.Findings{History: &history.History{Faults: []history.Fault{fault}, Evidence: []history.Evidence{test.evidence}}}
		judgeOutside(f)
		got := strings.Repeat("gap", len(f.Filed.Coverage))
		if f.Done(1, "", "").Doubt != "" {
			got += "doubt"
		}
		if got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}
