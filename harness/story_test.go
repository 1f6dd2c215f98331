package harness

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/history/traffic"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/cause"
	"github.com/whitewater-kv/whitewater/store"
)

// Whenever the reports of a simulated run are written, they get the files that its directory has then. Damaged ones are only mentioned.
func TestStorySources(t *testing.T) {
	meta := history.Meta{Simulated: true, Nodes: []history.NodeID{"n1", "n2"}}
	run, err := store.Create(t.TempDir(), "story", meta)
	if err != nil {
		t.Fatal(err)
	}
	defer run.Finish()
	after := func(name, content string) reports.Options {
		if err := run.Write(name, []byte(content)); err != nil {
			t.Fatal(err)
		}
		return (&Recorded{Run: run, History: &history.History{Meta: meta}}).withStory(reports.Options{})
	}
	opts := after("nodes/n1/member.log", "hello\n")
	if s := opts.Sources(); opts.Cause != nil || len(opts.Warnings) > 0 || string(s.Logs["n1"]) != "hello\n" || len(s.Gaps) > 0 {
		t.Errorf("with only a log: %+v, %+v", opts, s)
	}
	if opts = after(cause.File, `{"runs": 3}`); opts.Cause == nil || opts.Cause.Runs != 3 {
		t.Errorf("the cause is %+v", opts.Cause)
	}
	if opts = after(cause.File, "{"); opts.Cause != nil || len(opts.Warnings) != 1 || !strings.Contains(opts.Warnings[0], cause.File) {
		t.Errorf("with a damaged cause: %+v", opts)
	}
	if s := after(traffic.File, "not zstd").Sources(); s.Traffic != nil || len(s.Gaps) != 1 || !strings.Contains(s.Gaps[0], traffic.File) {
		t.Errorf("with damaged traffic: %+v", s)
	}
}
