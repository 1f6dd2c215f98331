package nemesis_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
)

var linkFaults = []string{"partition", "clients", "delay", "reset", "hold-connection", "bandwidth", "slow-readers", "lose", "packets"}

// A fault on links begins and ends on time, whatever its member's process does. It only has an effect if the member runs at some point.
func TestLinksOfStoppedMembers(t *testing.T) {
	for _, c := range []struct {
		name, down string // the link fault lasts from 3 s to 6 s
		effect     bool
	}{
		{"begins while down", "at 2s for 2s ", true},
		{"heals while down", "at 4s for 4s ", true},
		{"down throughout", "at 2s for 6s ", false},
	} {
		for _, process := range []string{"kill", "stop", "pause"} {
			for _, fault := range linkFaults {
				synctest.Test(t, func(t *testing.T) {
					f, cluster := newFake(3)
					all := newStage().run(t.Context(), cluster, c.down+process+" n3", "at 3s for 3s "+fault+" n3")
					got := all[slices.IndexFunc(all, func(f history.Fault) bool { return f.Name == fault })]
					onTime := got.Active < 4*time.Second && got.Heal >= 5*time.Second
					if got.Error != "" || !onTime || got.TookEffect != c.effect || len(f.rest()) > 0 {
						t.Errorf("%s, with %s: %s; not healed: %v", c.name, process, line(got), f.rest())
					}
				})
			}
		}
	}
}

// That the member has come back is no evidence by itself.
func TestDeadLinksOfStoppedMembers(t *testing.T) {
	for _, fault := range linkFaults {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(3)
			if err := c.Process.Kill(t.Context(), "n3"); err != nil {
				t.Fatal(err)
			}
			f.dead = true
			s := newStage()
			s.probe = func(ctx context.Context, moment nemesis.Moment, _ nemesis.Hit) {
				if moment == nemesis.BeforeInject {
					f.dead = false
					_ = c.Process.Start(ctx, "n3")
					f.dead = true
				}
			}
			if got := s.run(t.Context(), c, "at 1s for 3s "+fault+" n3")[0]; got.TookEffect || c.Process.State("n3") != "running" {
				t.Errorf("n3 is %s: %s", c.Process.State("n3"), line(got))
			}
		})
	}
}

func TestOnlyLinkFaultsHitStoppedMembers(t *testing.T) {
	for step, want := range map[string][]history.NodeID{
		"clients all":      {"n1", "n2", "n3"},
		"delay n2,n3":      {"n2", "n3"},
		"delay follower":   {"n2"},
		"clients majority": {"n1", "n2"},
		"defrag all":       {"n1", "n2"},
		"defrag n3":        nil,
	} {
		synctest.Test(t, func(t *testing.T) {
			_, c := newFake(3)
			got := newStage().run(t.Context(), c, "at 1s for 9s kill n3", "at 3s for 3s "+step)[1]
			if !slices.Equal(got.Nodes, want) || got.TookEffect != (want != nil) {
				t.Errorf("%s: %s; want the nodes %v", step, line(got), want)
			}
		})
	}
}
