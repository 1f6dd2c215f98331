package nemesis_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
)

// lingering has a member n2 that never finishes its shutdown.
type lingering struct{ cluster.Process }

func (l lingering) Stop(ctx context.Context, n history.NodeID) error {
	if n != "n2" {
		return l.Process.Stop(ctx, n)
	}
	<-ctx.Done()
	return ctx.Err()
}

func TestStopRecordsWhomItKilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, c := newFake(3)
		c.Process = lingering{c.Process}
		if got := newStage().run(t.Context(), c, "at 1s for 3s stop n1,n2")[0]; !slices.Equal(got.Killed, []history.NodeID{"n2"}) {
			t.Errorf("%s\nkilled %v, want n2", line(got), got.Killed)
		}
	})
}
