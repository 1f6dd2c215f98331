package hunt

import (
	"regexp"
	"testing"

	"github.com/whitewater-kv/whitewater/checker"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/scenarios"
)

// The made-up runs never switch builds, so none of them counts as an upgrade that has worked.
func TestTheGateAccountsForUpgrades(t *testing.T) {
	tier.Slow(t, "it carries out whole hunts")
	missed := []checker.Result{failed("watch", "unreliable", 1)}
	inUpgrades := func(s *scenarios.Scenario) []checker.Result {
		if s.Target.UpgradeFrom != "" {
			return missed
		}
		return noBugs(s)
	}
	for name, c := range map[string]struct {
		madeUpPair
		from, whyNot, want string
	}{
		"a bug that needs both builds": {madeUpPair{onBase: noBugs, withChange: inUpgrades}, "main", "", `VIOLATION .*\n +new .*\n +needs +both builds`},
		"the base fails, too":          {madeUpPair{onBase: inUpgrades, withChange: inUpgrades}, "main", "", `UNKNOWN .*no run has passed with an\s+upgrade.*\nold `},
		"no upgrade has worked":        {madeUpPair{onBase: noBugs, withChange: noBugs}, "main", "", `UNKNOWN .*no run has passed with an\s+upgrade`},
		"there is no promise":          {madeUpPair{onBase: noBugs, withChange: inUpgrades}, "", "nothing is promised", `PASS .*upgrades +not tested, because nothing is promised`},
	} {
		t.Run(name, func(t *testing.T) {
			opts := gateOptions(t, 12)
			opts.Space.UpgradeFrom, opts.NoUpgrades = c.from, c.whyNot
			if _, o := c.hunt(t, opts); !regexp.MustCompile(`(?s)^\n` + c.want).MatchString(o.Text) {
				t.Errorf("the result doesn't match %s:%s", c.want, o.Text)
			}
		})
	}
}
