package harness

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
)

// mute is a client whose member never answers.
type mute struct{ cluster.Client }

func (mute) Do(ctx context.Context, _ history.Request) history.Result {
	<-ctx.Done()
	return history.Result{Outcome: history.Fail}
}

// The reads that one fault has sent to a member may still wait when the next fault of that member ends.
func TestProbesOfFaultsInQuickSuccession(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := &drive{cluster: &cluster.Cluster{}, rec: history.NewRecorder(history.Meta{}), plan: Plan{Timeout: time.Second}}
		p := &probes{d: d, workers: map[history.NodeID][]*worker{"n1": {d.probe("n1", mute{}), d.probe("n1", mute{})}}}
		hit := nemesis.Hit{Nodes: []history.NodeID{"n1"}}
		for range 2 {
			p.read(t.Context(), hit)
			p.read(t.Context(), hit)
			p.pending.Wait()
		}
		if ops := d.rec.History().Ops; len(ops) != 2 {
			t.Errorf("%d reads, want one in each round", len(ops))
		}
	})
}
