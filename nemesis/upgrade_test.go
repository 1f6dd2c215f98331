package nemesis_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/whitewater-kv/whitewater/nemesis"
)

// Each step only moves the targets that lag behind, so a cluster can be mixed, and then be completed in either direction.
func TestMixedBuilds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, c := newFake(3)
		faults := newStage().run(t.Context(), c, "at 1s for 1s upgrade n2\nat 3s for 1s upgrade all at-once\nat 5s for 1s downgrade n1\nat 7s for 1s downgrade all")
		var got []string
		for _, f := range faults {
			var moved []string
			for _, s := range f.Switches {
				moved = append(moved, fmt.Sprint(s.Node, ":", s.To))
			}
			got = append(got, fmt.Sprint(f.TookEffect, moved))
		}
		want := "true [n2:1.51.0], true [n3:1.51.0 n1:1.51.0], true [n1:1.50.0], true [n3:1.50.0 n2:1.50.0]"
		if strings.Join(got, ", ") != want {
			t.Errorf("got  %s\nwant %s", strings.Join(got, ", "), want)
		}
		if together := faults[1]; together.Downtimes[1].From > together.Switches[0].At {
			t.Errorf("a member was started before all were stopped: %+v", together)
		}
	})
}

// An upgrade that has failed is only tried again if it has changed no build, and only on its own targets.
func TestAFailedUpgradeSparesOtherMembers(t *testing.T) {
	for lever, attempts := range map[string]int{"n2 uses 1.51.0": 3, "start n2": 1} {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(3)
			f.broken[lever] = errors.New("it fails")
			s := newStage()
			s.insist = true
			faults := s.run(t.Context(), c, "at 1s for 1s upgrade n2")
			if len(faults) != attempts || f.releases["n1"]+f.releases["n3"] != 0 {
				t.Errorf("if %q fails, there are %d attempts instead of %d, and the builds are %v", lever, len(faults), attempts, f.releases)
			}
		})
	}
}

func TestRestartsReplaceUpgrades(t *testing.T) {
	schedule, err := nemesis.ParseSchedule("at 1s for 1s upgrade n2\nat 3s for 1s kill n1\nat 5s for 1s downgrade all at-once\n")
	if err != nil {
		t.Fatal(err)
	}
	want := "at 1s for 1s rolling-restart n2\nat 3s for 1s kill n1\nat 5s for 1s restart all\n"
	if got := schedule.WithoutUpgrades().String(); got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}
