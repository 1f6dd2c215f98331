package selftest

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// A bug gets further runs with further seeds until it shows, and only bugs run side by side.
func TestOrder(t *testing.T) {
	first, second := memkv.Bugs[0].Name, memkv.Bugs[1].Name
	var log strings.Builder
	s, err := New(Options{
		Names: []string{"lock-set", first, second}, Controls: true, Bugs: true, Log: &log,
		Load: func(string) (*scenarios.Scenario, error) { return &scenarios.Scenario{Seed: 9}, nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	var rounds []string
	for {
		var jobs []campaign.Job
		for job, ok := s.Next(); ok; job, ok = s.Next() {
			jobs = append(jobs, job)
		}
		if len(jobs) == 0 {
			break
		}
		var round []string
		for _, job := range jobs {
			round = append(round, fmt.Sprint(job.Name, " ", job.Scenario.Seed))
			sum := &reports.Summary{}
			if job.Name == second && job.Scenario.Seed == 2 {
				sum.Checks = []checker.Result{{Checker: "watch", Verdict: checker.Fail}}
			}
			if err := s.Record(campaign.Result{Job: job, Summary: sum}); err != nil {
				t.Fatal(err)
			}
		}
		rounds = append(rounds, strings.Join(round, ", "))
	}
	want := fmt.Sprintf("lock-set 9; %[1]s 1, %[2]s 1; %[2]s 2, %[1]s 2; %[1]s 3", first, second)
	if got := strings.Join(rounds, "; "); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	o, err := s.Conclude(0)
	if err != nil || o.Exit != reports.ExitUnknown || o.Text != "\n2 of 3 planted bugs found\n" {
		t.Errorf("exit %d, %q, %v", o.Exit, o.Text, err)
	}
	if log.String() != "✓ "+second+"\n✗ "+first+"\n" {
		t.Error(log.String())
	}
}
