package lookalike

import (
	"errors"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/findings/symptom"
	"github.com/whitewater-kv/whitewater/store"
)

func TestAMatchTakesTheSymptomAndTheLog(t *testing.T) {
	const started = `[INFO]  raft: entering follower state: follower="Node at 127.0.0.1:1 [Follower]" leader-address=` + "\n"
	const before, during = "2026-01-01T00:00:01.000Z ", "2026-01-01T00:00:06.000Z "
	const installed = during + "[INFO]  raft: Installed remote snapshot\n"
	const aborted = "[ERR] Error applying stream entries to '$G > KV_store': catchup aborted, no leader for stream '$G > KV_store'\n"
	for _, c := range []struct{ symptom, had, log, want string }{
		{"data: leader-terms: term went back", "kill", started, "issue 695"},
		{"data: leader-terms: term went back", "kill", "became follower at term 3", ""},
		{"data: leader-terms: two leaders", "kill", started, ""},
		{`service: reads fail with "leadership transfer in progress"`, "new leader", started, "issue 696"},
		{"service: behind", "partition", started + strings.Repeat(installed, 11), "issue 697"},
		{"service: behind", "partition", started + installed, ""},
		{"data: linearizable: stale", "pause,slowness", started, "VerifyLeader"},
		{"data: linearizable: stale", "partition,pause", started, ""},
		{"data: linearizable: stale", "slowness", started, ""},
		{"service: stall", "pause", strings.Repeat(during+aborted, 82), "during a catch-up"},
		{"service: stall", "pause", strings.Repeat(before+aborted, 82) + during + aborted, ""},
		{"service: stall", "pause", strings.Repeat(aborted, 82), ""},
		{"service: stall", "pause", strings.Repeat(during+aborted, 3), ""},
	} {
		seen := &symptom.Symptom{Had: strings.Split(c.had, ","), Lead: &symptom.Sighting{Finding: verdict.Finding{At: verdict.Forever}}}
		seen.Subject, seen.Key, _ = strings.Cut(c.symptom, ": ")
		if got := Find(seen, storedRun(t, c.log)); (got == nil) != (c.want == "") || got != nil && !strings.Contains(got.Title, c.want) {
			t.Errorf("%s with %s: got %v, want %q", c.symptom, c.had, got, c.want)
		}
	}
}

// storedRun returns a run of ten seconds whose last write was acknowledged after five, and in which n2 has a log.
func storedRun(t *testing.T, log string) *store.Run {
	meta := history.Meta{Scenario: "hunt", Epoch: time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC), LoadEnd: 10 * time.Second}
	write := history.Op{Node: "n1", Request: history.Request{Kind: history.Put, Key: "a"}, Result: history.Result{Outcome: history.OK}, Return: 5 * time.Second}
	root := t.TempDir()
	run, err := store.Create(root, meta.Scenario, meta)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(run.Record([]history.Record{{Call: &write}, {Return: &write}}), run.Write("nodes/n2/member.log", []byte(log)), run.Finish()); err != nil {
		t.Fatal(err)
	}
	return run
}

func TestEveryBugHasItsSection(t *testing.T) {
	page, err := os.ReadFile("../../../../../docs/FOUND.md")
	if err != nil {
		t.Fatal(err)
	}
	anchors := strings.NewReplacer(" ", "-", "/", "", "'", "").Replace(strings.ToLower(string(page)))
	for _, b := range all {
		if !regexp.MustCompile(`(?m)^#+-` + b.section + `$`).MatchString(anchors) {
			t.Errorf("docs/FOUND.md has no section %s", b.section)
		}
	}
}
