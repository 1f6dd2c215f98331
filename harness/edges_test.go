package harness

import (
	"fmt"
	"strings"
	"testing"

	"github.com/whitewater-kv/whitewater/scenarios"
)

func TestEdgesAreRefusedWhereTheyCannotWork(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*scenarios.Scenario)
		want   string
	}{
		"alone":            {func(*scenarios.Scenario) {}, "<nil>"},
		"beside another":   {func(s *scenarios.Scenario) { s.Load.Workloads = []string{"edges", "kv"} }, "beside other workloads"},
		"behind a proxy":   {func(s *scenarios.Scenario) { s.Target.Front = "grpc-proxy" }, errNoCalls.Error()},
		"with removals":    {func(s *scenarios.Scenario) { s.Faults.Random = []string{"remove"} }, "changes members and alarms"},
		"a client program": {func(s *scenarios.Scenario) { s.Target.Client, s.Load.GiveUp = "program", .1 }, errNoGivingUp.Error()},
	} {
		s := scenarios.Default()
		s.Load.Workloads = []string{"edges"}
		c.change(s)
		if _, err := Resolve(s, "run"); !strings.Contains(fmt.Sprint(err), c.want) {
			t.Errorf("%s: got %v, want %s", name, err, c.want)
		}
	}
}
