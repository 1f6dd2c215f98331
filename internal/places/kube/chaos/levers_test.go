package chaos

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/history"
)

// A disk's faults are seen by trying it, and are remembered after their end.
func TestDisks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, now := newFake(), levers.Trial{}
		d := &Disks{Mesh: lever(f).Mesh, Volume: "/members", Files: "/members/*/*/data/**/*",
			Try: func(context.Context, history.NodeID) (levers.Trial, error) { return now, nil }}
		for _, tt := range []struct {
			fault            cluster.DiskFault
			healthy, suffers levers.Trial
			want             cluster.DiskEvents
		}{
			{cluster.DiskFault{SyncDelay: time.Second}, levers.Trial{Sync: time.Millisecond}, levers.Trial{Sync: time.Second}, cluster.DiskEvents{Delayed: 1}},
			{cluster.DiskFault{FailWrites: true}, levers.Trial{Read: "no such file"}, levers.Trial{Write: "input/output error"}, cluster.DiskEvents{Refused: 1}},
			{cluster.DiskFault{FailReads: true}, levers.Trial{}, levers.Trial{Read: "input/output error"}, cluster.DiskEvents{Refused: 1}},
			{cluster.DiskFault{Full: true}, levers.Trial{}, levers.Trial{Write: "no space left on device"}, cluster.DiskEvents{Refused: 1}},
		} {
			if err := d.Break("n1", tt.fault); err != nil || len(f.left()) != 1 {
				t.Fatalf("%+v: %v, %v", tt.fault, err, f.left())
			}
			now = tt.healthy
			if got := d.Events("n1"); got != (cluster.DiskEvents{}) {
				t.Errorf("%+v without effect: %+v", tt.fault, got)
			}
			now = tt.suffers
			if got := d.Events("n1"); got != tt.want {
				t.Errorf("%+v: %+v, want %+v", tt.fault, got, tt.want)
			}
			if err := d.Break("n1", cluster.DiskFault{}); err != nil || len(f.left()) != 0 || d.Events("n1") != tt.want {
				t.Errorf("%+v healed: %v, %v, %+v", tt.fault, err, f.left(), d.Events("n1"))
			}
		}
		for _, fault := range []cluster.DiskFault{{Stall: true}, {LoseSyncs: true}, {FlipBits: true}, {FailReads: true, FailWrites: true}} {
			if err := d.Break("n1", fault); !errors.Is(err, errDisk) {
				t.Errorf("%+v: %v", fault, err)
			}
		}
		f.refusal = "no file layer"
		if err := d.Break("n1", cluster.DiskFault{Full: true}); err == nil || len(f.left()) != 0 || d.Mesh.left() != nil {
			t.Errorf("refused: %v, %v, %v", err, f.left(), d.Mesh.left())
		}
	})
}

// elsewhere has the limits that Chaos Mesh doesn't make.
type elsewhere struct{ lifted int }

func (*elsewhere) Limit(history.NodeID, cluster.Resource) error { return errors.New("elsewhere") }
func (*elsewhere) Use(history.NodeID, cluster.Resource) (has, most uint64, err error) {
	return 3, 4, nil
}
func (e *elsewhere) Lift(history.NodeID) error { e.lifted++; return nil }

// A member's processor is limited once it waits more than it runs.
func TestLimits(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, now, others := newFake(), levers.Share{Ran: time.Hour, Waited: time.Minute, Replaced: 100, Processors: 4}, &elsewhere{}
		l := &Limits{Limits: others, Mesh: lever(f).Mesh, Share: func(context.Context, history.NodeID) (levers.Share, error) { return now, nil }}
		if has, most, err := l.Use("n1", cluster.Memory); has != 3 || most != 4 || err != nil || l.Limit("n1", cluster.Memory) == nil {
			t.Errorf("memory: %d of %d, %v", has, most, err)
		}
		if err := l.Limit("n1", cluster.Processor); err != nil || len(f.left()) != 1 {
			t.Fatalf("%v, %v", err, f.left())
		}
		for _, tt := range []struct {
			now  levers.Share
			want uint64
		}{
			{levers.Share{Ran: time.Hour + time.Second, Waited: time.Minute, Replaced: 107}, 0},
			{levers.Share{Ran: time.Hour + time.Second, Waited: time.Minute + 2*time.Second, Replaced: 109}, 9},
			{levers.Share{Ran: time.Second, Waited: time.Minute, Replaced: 50}, 0}, // another process
		} {
			now = tt.now
			if has, _, err := l.Use("n1", cluster.Processor); has != tt.want || err != nil {
				t.Errorf("%+v: waited %d times, want %d: %v", now, has, tt.want, err)
			}
		}
		if err := l.Lift("n1"); err != nil || len(f.left()) != 0 || others.lifted != 1 {
			t.Errorf("lifted: %v, %v", err, f.left())
		}
	})
}
