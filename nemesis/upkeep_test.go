package nemesis_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// moving is a cluster whose leadership has moved from n1 to n2 just when n1 is to become a new cluster.
type moving struct{ fakeUpkeep }

func (m moving) behind(n history.NodeID) bool {
	if n == "n1" {
		_ = m.move("refuse n1", func() { m.states["n2"], m.leads = "running", "n2" })
	}
	return n == "n1"
}

func (m moving) Rescue(ctx context.Context, n history.NodeID) error {
	if m.behind(n) {
		return cluster.ErrBehind
	}
	return m.fakeUpkeep.Rescue(ctx, n)
}

func (m moving) Restore(ctx context.Context, n history.NodeID) error {
	if m.behind(n) {
		return cluster.ErrBehind
	}
	return fakeSnapshots(m.fakeUpkeep).Restore(ctx, n)
}

// A new cluster is made from the member that leads by then.
func TestNewClusterAfterLeadershipMoved(t *testing.T) {
	for fault, want := range map[string]string{"restore": "restore a snapshot of n2", "lost-quorum": "rescue n2"} {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(3)
			c.Upkeep, c.Snapshots = moving{fakeUpkeep{f}}, moving{fakeUpkeep{f}}
			got := newStage().run(t.Context(), c, "at 1s for 1s "+fault)[0]
			if !got.TookEffect || got.Error != "" || !slices.Contains(f.moved(), want) || len(f.rest()) > 0 {
				t.Errorf("%s\nmoved: %v\nnot healed: %v", line(got), f.moved(), f.rest())
			}
		})
	}
}

// A member that may have forgotten writes doesn't vote before the others have them.
func TestDamagedMemberWaitsForTheOthers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		caughtUp := time.Now().Add(5 * time.Second)
		c.Status = func(ctx context.Context, n history.NodeID) history.Status {
			s := f.status(ctx, n)
			if n == "n3" && time.Now().Before(caughtUp) {
				s.Index--
				if slices.Contains(f.moved(), "start n1") {
					t.Error("n1 was started while n3 was behind")
				}
			}
			return s
		}
		if got := newStage().run(t.Context(), c, "at 1s for 1s damage n1 log-cut")[0]; got.Error != "" || got.End < 5*time.Second {
			t.Error(line(got))
		}
	})
}
