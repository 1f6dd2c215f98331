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
		if has(s, "upgrade") {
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

func TestAnotherSetupBeginsAnotherHunt(t *testing.T) {
	x := newHunting(t)
	x.conduct(x.open(1, 1), "3.7.0", noBugs)
	for name, c := range map[string]struct {
		change func(*Options)
		runs   int
	}{
		"the same":     {func(*Options) {}, 1},
		"another flag": {func(o *Options) { o.Space.Base.Target.Args = map[string]string{"max-wals": "1"} }, 0},
		"an upgrade":   {func(o *Options) { o.Space.UpgradeFrom = "main" }, 0},
	} {
		opts := x.options(1, 1)
		c.change(&opts)
		h, err := Open(opts)
		if err != nil {
			t.Fatal(err)
		}
		h.lock.Close()
		if h.state.Runs != c.runs {
			t.Errorf("%s: the hunt begins with %d runs, want %d", name, h.state.Runs, c.runs)
		}
	}
}
