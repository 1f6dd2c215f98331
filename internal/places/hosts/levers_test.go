package hosts

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/internal/dev/tier"
	"github.com/whitewater-kv/whitewater/internal/machine/clocks"
	"github.com/whitewater-kv/whitewater/internal/stores/members"
)

// launch starts a member on a host, and returns its levers.
func launch(t *testing.T, h *Host, command machine.Command, disks bool) (*cluster.Cluster, *members.Member) {
	site := func(context.Context, cluster.Spec) (*cluster.Site, error) {
		return &cluster.Site{Machines: []machine.Machine{h}}, nil
	}
	m := &members.Member{Command: command}
	group, err := members.Open(bounded(t), cluster.Spec{Dir: t.TempDir(), Site: site, Disks: disks}.Complete(), []*members.Member{m})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { group.Close() })
	if err := m.Start(); err != nil {
		t.Fatal(err)
	}
	c := &cluster.Cluster{}
	group.AddLevers(c)
	return c, m
}

// member starts a member on a host, and returns when it runs.
func member(t *testing.T, h *Host) (*cluster.Cluster, *members.Member) {
	c, m := launch(t, h, memberCommand(t, h), false)
	for end := time.Now().Add(time.Minute); len(m.Tail(1)) == 0; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the member hasn't started")
		}
	}
	return c, m
}

// The clock of a member on a host changes as here, and its next process has the machine's.
func TestClocks(t *testing.T) {
	tier.Needs(t, "clocks that can be set", clocks.Supported())
	h, _ := dial(t, cluster.Host{})
	all, m := member(t, h)
	c, ctx := all.Clock, bounded(t)
	ahead := func(want time.Duration) {
		t.Helper()
		for end := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
			shown, right, err := c.Read("n1", cluster.Date)
			if err == nil && shown-right == want {
				return
			}
			if time.Now().After(end) {
				t.Fatalf("the date is %v ahead, want %v: %v", shown-right, want, err)
			}
		}
	}
	if err := c.Shift(ctx, "n1", cluster.Date, time.Hour, 1); err != nil {
		t.Fatal(err)
	}
	ahead(time.Hour)
	if err := c.Restore(ctx, "n1"); err != nil {
		t.Fatal(err)
	}
	ahead(0)
	if err := c.Shift(ctx, "n1", cluster.Monotonic, -time.Hour, 1); err == nil {
		t.Error("a monotonic clock went back")
	}
	if err := all.Process.Kill(ctx, "n1"); err != nil {
		t.Fatal(err)
	}
	if err := c.Restore(ctx, "n1"); err != nil {
		t.Errorf("after the end of the process: %v", err)
	}
	if err := m.Start(); err != nil {
		t.Fatal(err)
	}
	if _, _, err := c.Read("n1", cluster.Date); err == nil {
		t.Error("the next process has the changed clock")
	}
}

// A member on a host gets no more than it has, until the limit is lifted.
func TestLimits(t *testing.T) {
	h, _ := dial(t, cluster.Host{})
	all, _ := member(t, h)
	l := all.Limits
	for _, r := range []cluster.Resource{cluster.OpenFiles, cluster.Memory} {
		_, before, err := l.Use("n1", r)
		if err != nil {
			t.Fatal(err)
		}
		if err := l.Limit("n1", r); err != nil {
			t.Fatal(err)
		}
		if has, most, err := l.Use("n1", r); err != nil || most >= before || has < most {
			t.Errorf("%s: it has %d of %d, %v; before, it could have %d", r, has, most, err, before)
		}
		if err := l.Lift("n1"); err != nil {
			t.Fatal(err)
		}
		if _, most, err := l.Use("n1", r); err != nil || most != before {
			t.Errorf("%s: it may have %d, want %d: %v", r, most, before, err)
		}
	}
	if err := l.Limit("n2", cluster.Memory); err == nil {
		t.Error("limited a member that doesn't exist")
	}
}

// The kernel knows how long a member ran, and a file on its host can be tried.
func TestObserve(t *testing.T) {
	h, _ := dial(t, cluster.Host{})
	member(t, h)
	if s, err := h.Share(bounded(t), "n1"); err != nil || s.Ran <= 0 || s.Processors < 1 {
		t.Errorf("%+v, %v", s, err)
	}
	if got, err := h.Try(bounded(t), "try/file"); err != nil || got.Sync <= 0 || got.Write != "" || got.Read != "" {
		t.Errorf("%+v, %v", got, err)
	}
	if err := errors.Join(os.MkdirAll(filepath.Join(h.Mirror, "try", "folder"), 0o700), h.Send(bounded(t), "try")); err != nil {
		t.Fatal(err)
	}
	if got, err := h.Try(bounded(t), "try/folder"); err != nil || got.Write == "" || got.Read == "" {
		t.Errorf("a folder is no file: %+v, %v", got, err)
	}
	if _, err := h.Try(bounded(t), "../file"); err == nil {
		t.Error("tried a file outside of the agent's folder")
	}
}
