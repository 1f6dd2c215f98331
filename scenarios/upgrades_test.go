package scenarios

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// The scenario `upgrades` has three upgrades and two downgrades. Other releases get the steps that they need.
func TestFitUpgrades(t *testing.T) {
	for releases, want := range map[string]string{
		"3.4.25 3.5.36 3.6.17 3.7.4": "1m40s [upgrade@5s+1s upgrade@15s+1s upgrade@25s+1s downgrade@35s+1s downgrade@1m+1s], without []",
		"3.5.19 3.6.4":               "1m40s [upgrade@5s+1s downgrade@35s+1s], without [upgrade@15s+1s upgrade@25s+1s downgrade@1m+1s]",
		"3.5.19 3.5.36 3.6.4":        "1m40s [upgrade@5s+1s upgrade@15s+1s downgrade@35s+1s], without [upgrade@25s+1s downgrade@1m+1s]",
		"3.4.25 3.5.36":              "1m40s [upgrade@5s+1s], without [upgrade@15s+1s upgrade@25s+1s downgrade@35s+1s downgrade@1m+1s]",
		"3.4.25 3.5.1 3.5.36 3.6.17 3.7.4": "2m0s [upgrade@5s+1s upgrade@15s+1s upgrade@25s+1s upgrade@45s+1s downgrade@55s+1s downgrade@1m20s+1s], " +
			"without []",
	} {
		s, err := Find("upgrades", Names{})
		if err != nil {
			t.Fatal(err)
		}
		all := strings.Fields(releases)
		s.Target.Etcd, s.Target.Upgrades = all[0], all[1:]
		left := s.FitUpgrades()
		if got := fmt.Sprintf("%v %v, without %v", s.Load.Duration, s.Faults.At, left); got != want {
			t.Errorf("%s:\ngot  %s\nwant %s", releases, got, want)
		}
	}
}

// Added upgrades come before the faults that have times. If the load may grow, those are postponed.
func TestAddUpgrades(t *testing.T) {
	for mayExtend, want := range map[bool]string{
		true:  "1m18s [kill@1m+1s upgrade@20s+1s upgrade@40s+1s]",
		false: "30s [kill@12s+1s upgrade@4s+1s upgrade@8s+1s]",
	} {
		s := Default()
		s.Target.UpgradeFrom, s.Target.Upgrades = "old", []string{"next"}
		s.Load.Duration, s.Faults.At = 30*time.Second, []Step{{T: 12 * time.Second, Do: "kill", For: time.Second}}
		s.AddUpgrades(mayExtend)
		if got := fmt.Sprint(s.Load.Duration, s.Faults.At); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}
