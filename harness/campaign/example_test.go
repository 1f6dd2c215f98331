package campaign_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/harness/campaign"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
	"github.com/whitewater-kv/whitewater/store"
)

// fewestClients is a strategy from outside the package: it halves the number of clients as long as a violation still shows.
type fewestClients struct {
	scenario *scenarios.Scenario
	clients  int // of the next run; 0 = there is none
	fewest   int // that showed the violation
	rows     [][]string
}

func (f *fewestClients) Next() (campaign.Job, bool) {
	s := campaign.Nth(f.scenario, len(f.rows))
	s.Load.Clients.N = f.clients
	return campaign.Job{Name: fmt.Sprintf("%d clients", f.clients), Scenario: s}, f.clients >= 2
}

func (f *fewestClients) Record(r campaign.Result) error {
	f.rows = append(f.rows, []string{campaign.Mark(r.Exit()), r.Name, fmt.Sprint("seed ", r.Scenario.Seed)})
	if r.Violated() {
		f.fewest, f.clients = f.clients, f.clients/2
	} else {
		f.clients = 0
	}
	return r.Err
}

func (f *fewestClients) Conclude(signal int) (campaign.Outcome, error) {
	return campaign.Outcome{
		Exit: signal, Table: f.rows, Text: fmt.Sprintf("%d clients are enough\n", f.fewest), Document: map[string]int{"clients": f.fewest},
	}, nil
}

// A new strategy needs three methods, and no change to a driver or a command.
func TestNewStrategy(t *testing.T) {
	root := t.TempDir()
	c := campaign.Campaign{Budget: time.Hour, Run: func(ctx context.Context, job campaign.Job) (*reports.Summary, error) {
		recorded, err := harness.Run(ctx, harness.Config{Scenario: job.Scenario, Driver: memkv.Driver, Store: root})
		if err != nil {
			return nil, err
		}
		return harness.Judge(ctx, recorded, job.Scenario, harness.KeepNever, reports.Options{})
	}}
	s := scenarios.Default()
	s.Seed, s.Faults.Random, s.Checks = 11, nil, []string{"linearizable"}
	s.Target.Name, s.Target.Binary = memkv.Driver.Name, "stale-read"
	s.Load.Workloads, s.Load.Rate, s.Load.Duration = []string{"register"}, 200, 10*time.Second
	var outcome campaign.Outcome
	synctest.Test(t, func(t *testing.T) {
		var err error
		if outcome, err = c.Conduct(t.Context(), &fewestClients{scenario: s, clients: 12}); err != nil {
			t.Fatal(err)
		}
	})
	for format, want := range map[string]string{
		"text": "✗  12 clients  seed 11\n✗  6 clients   seed 12\n✗  3 clients   seed 13\n3 clients are enough\n",
		"json": "{\n  \"clients\": 3\n}\n",
	} {
		var got strings.Builder
		if err := outcome.Write(&got, format); err != nil || !strings.HasSuffix(got.String(), want) { // the text begins with what the runs measured
			t.Errorf("%s: %v\n%s", format, err, got.String())
		}
	}
	if stored, err := store.List(root); err != nil || len(stored) != 3 {
		t.Errorf("%d stored runs, %v", len(stored), err)
	}
}
