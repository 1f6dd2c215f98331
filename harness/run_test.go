package harness

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness/internal/judge"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/reporting/progress"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
	"github.com/whitewater-kv/whitewater/nemesis"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// A run leaves a folder that says how it went, and that can be judged again with the same verdict.
func TestRunLeavesAFolder(t *testing.T) {
	root := t.TempDir()
	s := small("register", 5)
	var r *Recorded
	var said bytes.Buffer
	synctest.Test(t, func(t *testing.T) {
		progress, err := terminal.NewProgress("plain", &said, terminal.Style{})
		if err != nil {
			t.Fatal(err)
		}
		if r, err = Run(t.Context(), Config{Scenario: s, Driver: memkv.Driver, Store: root, Progress: progress}); err != nil {
			t.Fatal(err)
		}
	})
	first, err := Judge(context.Background(), r, s, KeepNever, reports.Options{})
	if err != nil || first.Exit != reports.ExitPass {
		t.Fatalf("exit %d (%s), %v", first.Exit, first.Reason, err)
	}
	for _, file := range []string{"verdict.json", "report.html", "summary.md", "history.jsonl.zst", "scenario.yaml", "schedule.txt", "MANIFEST", "whitewater.log"} {
		if _, err := r.Run.Read(file); err != nil {
			t.Error(err)
		}
	}
	for _, want := range []string{"fault ", "healed ", "ok="} {
		if !strings.Contains(said.String(), want) {
			t.Errorf("progress says nothing of %q:\n%s", want, &said)
		}
	}

	run, err := store.Open(root, "latest")
	if err != nil {
		t.Fatal(err)
	}
	again, err := judge.Stored(run)
	if err != nil {
		t.Fatal(err)
	}
	second, err := Judge(context.Background(), again, s, KeepAlways, reports.Options{})
	if err != nil || second.Exit != first.Exit || second.Total != first.Total || again.Schedule.String() != r.Schedule.String() {
		t.Errorf("again: exit %d, %d operations, then %d, %v", second.Exit, first.Total, second.Total, err)
	}
}

// A cluster that cannot be launched is the environment's fault, and is said in the run's folder.
func TestLaunchFails(t *testing.T) {
	driver := cluster.Driver{Name: "none", Launch: func(context.Context, cluster.Spec) (*cluster.Cluster, error) {
		return nil, &cluster.EnvironmentError{Doing: "launch n2", Err: errors.New("no such port")}
	}}
	s := small("register", 1)
	r, err := Run(t.Context(), Config{Scenario: s, Driver: driver, Store: t.TempDir(), Progress: progress.None})
	if err != nil {
		t.Fatal(err)
	}
	sum, err := Judge(t.Context(), r, s, KeepFailed, reports.Options{})
	if err != nil || sum.Exit != reports.ExitEnvironment || !strings.Contains(sum.Reason, "no such port") {
		t.Errorf("exit %d, %q, %v", sum.Exit, sum.Reason, err)
	}
}

// A folder that cannot be written is an error before anything is started.
func TestUnwritableStore(t *testing.T) {
	file := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(file, nil, 0o644); err != nil {
		t.Fatal(err)
	}
	_, err := Run(t.Context(), Config{Scenario: small("register", 1), Driver: memkv.Driver, Store: file, Progress: progress.None})
	if err == nil || !strings.Contains(err.Error(), file) {
		t.Errorf("%v", err)
	}
}

// A run that can no longer be written down stops, and says so.
func TestFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := small("register", 1)
		s.Load.Duration = time.Hour
		calls := 0
		full := func([]history.Record) error {
			if calls++; calls > 3 {
				return errors.New("no space left on device")
			}
			return nil
		}
		r, err := Run(t.Context(), Config{Scenario: s, Driver: memkv.Driver, Store: t.TempDir(), Progress: progress.None, Live: full})
		if err != nil || !strings.Contains(r.Environment, "no space left") || r.History.Meta.LoadEnd > time.Minute {
			t.Errorf("%v, %q, the load ended at %v", err, r.Environment, r.History.Meta.LoadEnd)
		}
	})
}

// A program that forgets a field gets an error that names it. Progress may be left out.
func TestConfigWithZeroFields(t *testing.T) {
	s := small("register", 1)
	for _, c := range []struct {
		cfg  Config
		want string
	}{
		{Config{}, "Scenario"},
		{Config{Scenario: s}, "Driver"},
		{Config{Scenario: s, Driver: memkv.Driver}, "Store"},
	} {
		if _, err := Run(t.Context(), c.cfg); err == nil || !strings.HasPrefix(err.Error(), "harness.Config: "+c.want) {
			t.Errorf("got %v, want an error that names %s", err, c.want)
		}
	}
	synctest.Test(t, func(t *testing.T) {
		if r, err := Run(t.Context(), Config{Scenario: s, Driver: memkv.Driver, Store: t.TempDir()}); err != nil || r.Environment != "" {
			t.Errorf("without Progress: %v, %+v", err, r)
		}
	})
}

// Random faults for which no time is left aren't missed if they are few. Exact ones are.
func TestNoTimeForFaults(t *testing.T) {
	tier.Slow(t, "it carries out several runs")
	for _, c := range []struct {
		name   string
		late   int
		exact  []scenarios.Step
		missed int
	}{
		{"one of eleven", 1, nil, 0},
		{"two of twelve", 2, nil, 2},
		{"one of eleven that were asked for", 1, []scenarios.Step{{For: time.Second, Do: "kill"}}, 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			s := small("register", 1)
			s.Faults.At = c.exact
			var schedule nemesis.Schedule
			for i := range 10 + c.late {
				at := time.Duration(i) * 100 * time.Millisecond
				if i >= 10 {
					at = time.Hour
				}
				schedule = append(schedule, nemesis.Step{At: at, For: time.Millisecond, Fault: "pause", Target: "follower"})
			}
			r, err := Run(t.Context(), Config{Scenario: s, Driver: memkv.Driver, Store: t.TempDir(), Schedule: schedule, Progress: progress.None})
			if err != nil {
				t.Fatal(err)
			}
			if missed := r.History.Meta.Planned - r.History.FaultCount(); missed != c.missed {
				t.Errorf("%s: %d are missed, want %d", c.name, missed, c.missed)
			}
		})
	}
}

// A streamed run has its whole history in its file.
func TestStreamedRun(t *testing.T) {
	tier.Slow(t, "it records tens of thousands of operations")
	synctest.Test(t, func(t *testing.T) {
		live := 0
		r, err := Run(t.Context(), Config{Scenario: small("watch", 1), Driver: memkv.Driver, Store: t.TempDir(), Streamed: true,
			Live: func(records []history.Record) error {
				for _, r := range records {
					if r.Return != nil {
						live++
					}
				}
				return nil
			}})
		if err != nil || r.Environment != "" || r.Stream.Ops != live || r.History != r.Stream.Outline {
			t.Fatalf("%v; %+v; %d operations were shown", err, r, live)
		}
		h, err := r.Stream.Whole(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		results := judgeAll(h)
		for _, name := range []string{"linearizable", "durable", "watch", "raft"} {
			if results[name].Verdict != checker.Pass {
				t.Errorf("%s: %s", name, results[name].Why)
			}
		}
	})
}
