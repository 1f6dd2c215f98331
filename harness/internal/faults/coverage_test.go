package faults

import (
	"slices"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/harness/internal/live"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/nemesis"
)

func TestStormsNeedWrites(t *testing.T) {
	for _, c := range []struct {
		steps          int
		before, during int64
		blocks         bool
	}{{200, 9, 4, true}, {200, 0, 5, false}, {2, 0, 0, true}, {2, 1, 0, false}} {
		run := &live.Run{Rec: history.NewRecorder(history.Meta{}), Cluster: &cluster.Cluster{}}
		run.Plan.Schedule = append(nemesis.Schedule{{Fault: "kill"}}, slices.Repeat(nemesis.Schedule{{Storm: true}}, c.steps)...)
		in := &Injector{run: run, witnesses: &witnesses{}}
		run.Acknowledged.Add(100)
		in.accountForStorm(&history.Fault{Name: "kill", End: time.Second})
		run.Acknowledged.Add(c.before)
		storm := history.Fault{Name: "storm", Effects: []history.Effect{history.Storms}, Active: 2 * time.Second}
		in.accountForStorm(&storm)
		run.Acknowledged.Add(c.during)
		in.accountForStorm(&history.Fault{Name: "pause", Storm: true})
		storm.End = time.Minute
		in.accountForStorm(&storm)
		if got := run.Rec.History().Meta.Coverage[0]; got.Blocks() != c.blocks {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
