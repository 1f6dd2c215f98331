package demand

import (
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/plans"
	"github.com/whitewater-kv/whitewater/workloads"
)

func runWith(transport Transport, clients, most int) Run {
	p := &plans.Plan{Loads: []plans.Load{{Clients: clients, MostClients: most}}}
	p.Meta.Clients, p.Meta.MostClients = clients, most
	return Run{Plan: p, Members: 3, Transport: transport, TargetFile: transport != Multiplexed, Elastic: most > clients}
}

func files(limit int) budget.Limits {
	return budget.Limits{Files: budget.Limit{Max: limit, Used: 40, Setting: "ulimit -n"}}
}

func TestAPoolGrowsAsFarAsItFits(t *testing.T) {
	serial := runWith(Program, 6, 128)
	plans.Serialize(serial.Plan, 3)
	for setting, c := range map[string]struct {
		Run
		limits budget.Limits
	}{
		"ulimit -n": {runWith(PerRequest, 24, 4000), files(1024)},
		"ulimit -u": {serial, budget.Limits{Processes: budget.Limit{Max: serial.Expected().Processes + 30, Setting: "ulimit -u"}}},
	} {
		if _, err := c.Fit(c.limits); err != nil {
			t.Fatal(err)
		}
		m := c.Plan.Meta
		full := c.Expected().Plus(c.AddedClient().Times(m.MostClients - m.Clients))
		fitsExactly := c.limits.Exceeded(full) == nil && c.limits.Exceeded(full.Plus(c.AddedClient())) != nil
		if !fitsExactly || m.ClientsLimitedBy != setting || c.Plan.Loads[0].MostClients != m.MostClients {
			t.Errorf("%s: %d clients take %+v, limited by %q", setting, m.MostClients, full, m.ClientsLimitedBy)
		}
	}
}

func TestAPoolStartsSmallerIfItMust(t *testing.T) {
	r, limits := runWith(PerRequest, 240, 4000), files(512)
	warnings, err := r.Fit(limits)
	if len(warnings) != 1 || !strings.Contains(warnings[0], "instead of 240") {
		t.Errorf("warnings: %q", warnings)
	}
	if err != nil || limits.Exceeded(r.Expected()) != nil || r.Plan.Meta.Clients != r.Plan.Loads[0].Clients {
		t.Errorf("%d clients take %+v: %v", r.Plan.Meta.Clients, r.Expected(), err)
	}
}

func TestAWorkloadsWatchesCount(t *testing.T) {
	r := runWith(Multiplexed, 24, 24)
	without := r.minimum().Files
	r.Plan.Loads[0].Workload = workloads.Auth
	if added := r.minimum().Files - without; added != 27 {
		t.Errorf("three proxied watches at each of three members take %d files, want 27", added)
	}
}

func TestAHighLimitChangesNothing(t *testing.T) {
	r := runWith(PerRequest, 24, 4000)
	warnings, err := r.Fit(files(20000))
	if l := r.Plan.Loads[0]; err != nil || warnings != nil || l.MostClients != 4000 || l.Conns != 0 {
		t.Errorf("%d clients, %d connections: %q, %v", l.MostClients, l.Conns, warnings, err)
	}
}

func TestOnlyElasticClientsShareConnections(t *testing.T) {
	elastic, fixed := runWith(Multiplexed, 24, 4000), runWith(Multiplexed, 24, 24)
	elastic.Plan.Meta.Failover, fixed.Plan.Meta.Failover = true, true
	warnings, err := elastic.Fit(files(256))
	if l := elastic.Plan.Loads[0]; err != nil || len(warnings) != 1 || l.Conns != 3 || l.MostClients != 4000 {
		t.Errorf("%d clients, %d connections: %q, %v", l.MostClients, l.Conns, warnings, err)
	}
	if _, err := fixed.Fit(files(256)); err == nil || !strings.Contains(err.Error(), "open files, but ulimit -n is 256 (raise") {
		t.Errorf("a fixed number of clients: %v", err)
	}
}
