package hunt

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/reports/summary"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// trials is the number of calibration runs.
const trials = 3

// slowStore runs scenarios as a store would that needs 6 s for an election. It never logs "opening the store" in time for a fault.
func slowStore(t *testing.T, root string, ran *[]*scenarios.Scenario) campaign.Runner {
	return func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
		*ran = append(*ran, job.Scenario)
		sum, err := runner(root, "1.0", noBugs)(ctx, job)
		const start = "[7] 12:00:01 [INF] Opening the store in /data/n1\n[7] 12:00:01 [INF] Listening for clients on 10.0.0.1:4222\n"
		logs := map[string]string{"n1": start, "n2": start}
		sum.Meta.Files, sum.Faults = []string{"*.blk"}, nil
		for i, step := range harness.ExactSchedule(job.Scenario) {
			f := history.Fault{ID: i, Name: step.Fault, Nodes: []history.NodeID{"n1"}, TookEffect: true, Unprompted: step.On == "log:opening.the.store.in"}
			sum.Faults = append(sum.Faults, summary.Fault{Fault: f, FirstOK: 6 * time.Second})
			logs["n2"] += "[8] 12:00:07 [INF] Became the leader in term 3\n"
			if step.Fault == "kill" {
				logs["n1"] += start
			}
		}
		for node, text := range logs {
			dir := filepath.Join(root, scenarioName, sum.Meta.Run, "nodes", node)
			if os.MkdirAll(dir, 0o755) != nil || os.WriteFile(filepath.Join(dir, "member.log"), []byte(text), 0o644) != nil {
				t.Error("can't write the log of", node)
			}
		}
		return sum, err
	}
}

// learnAbout carries out a hunt in slowStore, and returns its scenarios and its result.
func learnAbout(t *testing.T, root string, election time.Duration, runs int) (ran []*scenarios.Scenario, text string) {
	t.Helper()
	sp := &Space{Base: scenarios.Default(), Workloads: Workloads()[:1], Unknown: true, Election: election}
	sp.Faults = slices.DeleteFunc(Faults(), func(f nemesis.Fault) bool { return !slices.Contains([]string{"kill", "pause", "power-loss"}, f.Name) })
	h, err := Open(Options{Space: sp, Store: Store{Root: root}, Target: "slow", Seed: 5, Runs: runs, Now: time.Now(), Verbose: true})
	if err != nil {
		t.Fatal(err)
	}
	o, err := campaign.Campaign{Run: slowStore(t, root, &ran)}.Conduct(t.Context(), h)
	if err != nil {
		t.Fatal(err)
	}
	return ran, o.Text
}

func TestAHuntLearnsAboutItsStore(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	root := t.TempDir()
	first, text := learnAbout(t, root, 0, trials)
	if !strings.Contains(text, "writes resumed up to 6.0 s after a leader was lost, so scenarios assume an election timeout of 4s") || len(first[0].Faults.At) > 0 {
		t.Error(text)
	}
	later, _ := learnAbout(t, root, 0, 150) // the continued hunt doesn't calibrate again
	awaited := map[string]int{}
	for _, s := range later {
		if s.Target.Election != 4*time.Second || s.Load.Duration < 3*s.Target.Election {
			t.Fatalf("not made for slow elections:\n%s", s.YAML())
		}
		if s.Faults.HasStorm() { // its events are the same in every store
			continue
		}
		for _, step := range harness.ExactSchedule(s) {
			if awaited[step.On]++; step.AtEtcdFile() {
				t.Errorf("%s waits for a file of etcd", step)
			}
		}
	}
	for _, event := range []string{"", "file:*.blk", "log:became.the.leader.in.term", "log:listening.for.clients.on"} {
		if awaited[event] == 0 {
			t.Errorf("no fault waits for %q", event)
		}
	}
	if len(awaited) != 5 || awaited["log:opening.the.store.in"] > 3 {
		t.Error("faults wait for lines that don't come:", awaited)
	}
}

func TestAGivenElectionTimeoutCounts(t *testing.T) {
	ran, text := learnAbout(t, t.TempDir(), 2*time.Second, trials+1)
	if ran[trials].Target.Election != 2*time.Second || !strings.Contains(text, "the election timeout is given as 2s") {
		t.Error(text)
	}
}
