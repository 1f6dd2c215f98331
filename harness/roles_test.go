package harness_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/memkv"
	"github.com/whitewater-kv/whitewater/harness"
	"github.com/whitewater-kv/whitewater/reports"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// If the leader is unknown, a fault hits any member. That will do for a random fault, but not for one that the user has aimed.
func TestAFaultThatCannotBeAimedPreventsAPass(t *testing.T) {
	driver := memkv.Driver
	driver.Launch = func(ctx context.Context, spec cluster.Spec) (*cluster.Cluster, error) {
		c, err := memkv.Driver.Launch(ctx, spec)
		if err == nil {
			c.Leaderless = true
		}
		return c, err
	}
	for _, test := range []struct {
		scenario, target string
		provoke          bool
		exit             int
	}{
		{"mine", "follower", false, reports.ExitUnknown},
		{"mine", "leader", true, reports.ExitUnknown},
		{"mine", "n2", false, reports.ExitPass},
		{"hunt", "leader", true, reports.ExitPass},
	} {
		s, dir := scenarios.Default(), t.TempDir()
		s.Name, s.Seed, s.Target.Name = test.scenario, 1, driver.Name
		s.Load.Rate, s.Load.Duration, s.Load.Warmup = 30, 8*time.Second, 0
		s.Faults.Random = nil
		s.Faults.At = []scenarios.Step{{T: 2 * time.Second, For: time.Second, Do: "pause", Target: test.target, Provoke: test.provoke}}
		synctest.Test(t, func(t *testing.T) {
			recorded, err := harness.Run(t.Context(), harness.Config{Scenario: s, Driver: driver, Store: dir})
			if err != nil {
				t.Fatal(err)
			}
			sum, err := recorded.Summarise(t.Context(), s, reports.Options{})
			if err != nil {
				t.Fatal(err)
			}
			if sum.Exit != test.exit || sum.Exit == reports.ExitUnknown && !strings.Contains(sum.Reason, "the leader is unknown") {
				t.Errorf("%+v: exit code %d, %s", test, sum.Exit, sum.Reason)
			}
		})
	}
}
