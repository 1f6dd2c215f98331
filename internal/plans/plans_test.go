package plans

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/checker/verdict"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/fit"
	"github.com/whitewater-kv/whitewater/internal/stores/target"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// A store's max-value limits the write before a kill, and a load with larger values is refused.
func TestMaxValue(t *testing.T) {
	s, store := scenarios.Default(), &target.Store{Name: "kv", MaxValue: 100}
	if err := fit.FollowLevel(s, store); err != nil || lastWriteOf(s) != 100 {
		t.Errorf("the last write has %d bytes, %v", lastWriteOf(s), err)
	}
	s.Load.Keys.ValSize = 101
	if err := fit.FollowLevel(s, store); err == nil || !strings.Contains(err.Error(), "larger than the max-value of kv") {
		t.Errorf("got %v", err)
	}
}

func TestEdgesAreRefusedWhereTheyCannotWork(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*scenarios.Scenario)
		want   string
	}{
		"alone":            {func(*scenarios.Scenario) {}, "<nil>"},
		"beside another":   {func(s *scenarios.Scenario) { s.Load.Workloads = []string{"edges", "kv"} }, "alongside other workloads"},
		"behind a proxy":   {func(s *scenarios.Scenario) { s.Target.Front = "grpc-proxy" }, ErrNoCalls.Error()},
		"with removals":    {func(s *scenarios.Scenario) { s.Faults.Random = []string{"remove"} }, "changes the membership and alarms"},
		"a client program": {func(s *scenarios.Scenario) { s.Target.Client, s.Load.GiveUp = "program", .1 }, ErrNoGivingUp.Error()},
	} {
		s := scenarios.Default()
		s.Load.Workloads = []string{"edges"}
		c.change(s)
		if _, err := Resolve(s, "run"); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %s", name, err, c.want)
		}
	}
}

// Clients never share a process that works on one request at a time.
func TestSerialPrograms(t *testing.T) {
	plan := Plan{Loads: []Load{{Clients: 64, MostClients: 4000, Conns: 6}}}
	DescribeLoads(&plan)
	if warnings := Serialize(&plan, 3); warnings != nil || plan.Loads[0].Conns != 0 || plan.Meta.MostClients != mostProcesses {
		t.Errorf("%+v: %q", plan.Loads[0], warnings)
	}

	plan = Plan{Loads: []Load{{Clients: 1000, MostClients: 1000, Conns: 6}}}
	DescribeLoads(&plan)
	if warning := strings.Join(Serialize(&plan, 3), ""); !strings.HasPrefix(warning, "only 128 of the 1000 clients") {
		t.Errorf("got the warning %q", warning)
	}
}

// The workload api deletes "all keys from here on". Beside bank, that would make accounts vanish, and a correct store would be blamed.
func TestAPIDeletesOnlyItsOwnKeysBesideOthers(t *testing.T) {
	for loads, reaches := range map[string]bool{"api": true, "api,bank": false} {
		s := scenarios.Default()
		s.Load.Workloads, s.Load.Mix = strings.Split(loads, ","), map[string]int{"txn": 1, "txn-replace": 1}
		plan, err := Resolve(s, "")
		if err != nil {
			t.Fatal(err)
		}
		l, beyond := plan.Loads[0], false
		next := l.Workload.New(l.Params, 0, l.Workload.Share(l.Params), plan.Seed.Stream("test"))
		for range 500 {
			req, _ := next(history.Op{})
			verdict.EachDelete(&req, func(_, end string) { beyond = beyond || end == "\x00" || end > history.PrefixEnd("api/") })
		}
		if beyond != reaches {
			t.Errorf("%s: deletes beyond its prefix: %v", loads, beyond)
		}
	}
}
