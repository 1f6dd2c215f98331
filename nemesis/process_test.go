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

// crashing has a member n2 that crashes in its shutdown.
type crashing struct{ cluster.Process }

func (c crashing) State(n history.NodeID) string {
	if state := c.Process.State(n); n != "n2" || state != "stopped" {
		return state
	}
	return "exited"
}

func TestAStopThatCrashesHasTakenEffect(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, c := newFake(3)
		c.Process = crashing{c.Process}
		if got := newStage().run(t.Context(), c, "at 1s for 3s stop n2")[0]; !got.TookEffect || !slices.Contains(got.Evidence, "n2 crashed in its shutdown") {
			t.Error(line(got))
		}
	})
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
