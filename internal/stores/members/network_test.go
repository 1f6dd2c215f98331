package members

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/local"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
)

// distant is a machine whose links answer after a second.
type distant struct{ *local.Machine }

func (d distant) Links() machine.Links { return distantLinks{d.Machine.Links()} }

type distantLinks struct{ machine.Links }

func (distantLinks) Reset(_, _ history.NodeID) int {
	time.Sleep(time.Second)
	return 1
}

func (distantLinks) Limit(_, _ history.NodeID, _ int) { time.Sleep(time.Second) }

func (distantLinks) Traffic(_, _ history.NodeID) cluster.Traffic {
	time.Sleep(time.Second)
	return cluster.Traffic{Passed: 1}
}

// Both ends of a link are asked at the same time, so that a fault begins on both at once.
func TestBothEndsAtOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		spec := cluster.Spec{Dir: t.TempDir()}.Complete()
		spec.Site = func(context.Context, cluster.Spec) (*cluster.Site, error) {
			one, other := local.New(t.TempDir(), spec.Log), local.New(t.TempDir(), spec.Log)
			return &cluster.Site{Machines: []machine.Machine{distant{one}, distant{other}}}, nil
		}
		g, err := Open(t.Context(), spec, []*Member{{Command: machine.Command{Name: "n1"}}, {Command: machine.Command{Name: "n2"}}})
		if err != nil {
			t.Fatal(err)
		}
		defer g.Close()
		lever, began := networkLever{g}, time.Now()
		lever.Limit("n1", "n2", 1000)
		if closed := lever.Reset("n1", "n2"); closed != 2 {
			t.Errorf("closed %d connections, want one at each end", closed)
		}
		if passed := lever.Traffic("n1", "n2").Passed; passed != 2 {
			t.Errorf("%d bytes passed, want one at each end", passed)
		}
		if took := time.Since(began); took != 3*time.Second {
			t.Errorf("three calls took %v, want a second each", took)
		}
	})
}
