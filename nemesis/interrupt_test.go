package nemesis_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/history"
)

// Members die within 150 ms after their maintenance started, each at its own time, whatever the maintenance returns.
// Only one member is asked to compact, because that compacts all.
func TestInterrupt(t *testing.T) {
	for name, want := range map[string]string{
		"kill-defrag":  "defragment n1, defragment n2, defragment n3, kill n1, kill n2, kill n3, start n1, start n2, start n3",
		"kill-compact": "compact n1 300, compact n1 400, kill n1, kill n2, kill n3, start n1, start n2, start n3",
	} {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(3)
			got := newStage().run(t.Context(), c, "at 1s for 3s "+name+" all")
			moved := f.moved()
			slices.Sort(moved)
			if text := strings.Join(moved, ", "); text != want {
				t.Errorf("%s: got  %s\nwant %s", name, text, want)
			}
			if took := got[0].Active - got[0].Start; took <= 0 || took > 150*time.Millisecond {
				t.Errorf("%s: the last member was killed after %v; want within 150ms", name, took)
			}
			if !got[0].TookEffect || got[0].Error != "" {
				t.Errorf("%s: %s", name, line(got[0]))
			}
		})
	}
}

// A member that refuses its maintenance is killed anyway. If there is nothing to compact, the fault fails.
func TestInterruptFailures(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		f.broken["defragment n1"] = errors.New("not now")
		if got := newStage().run(t.Context(), c, "at 1s for 3s kill-defrag leader"); !got[0].TookEffect || got[0].Error != "" {
			t.Error(line(got[0]))
		}
	})
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		f.broken["kill n1"] = errors.New("no such process")
		got := newStage().run(t.Context(), c, "at 1s for 3s kill-defrag leader")
		if want := "error: inject: kill n1: no such process"; !strings.Contains(line(got[0]), want) {
			t.Errorf("got  %s\nwant %s", line(got[0]), want)
		}
		if askew := f.rest(); len(askew) != 0 {
			t.Errorf("not healed: %v", askew)
		}
	})
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		f.revision = 1
		got := newStage().run(t.Context(), c, "at 1s for 3s kill-compact leader")
		if want := "nothing to compact: n1 is at revision 1"; !strings.Contains(line(got[0]), want) {
			t.Errorf("got  %s\nwant %s", line(got[0]), want)
		}
	})
}

// If a member doesn't report its status at first, it is asked again before the compaction.
func TestCompactAsksAgain(t *testing.T) {
	for _, name := range []string{"compact", "kill-compact"} {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(1)
			asked := 0
			c.Status = func(ctx context.Context, n history.NodeID) history.Status {
				if asked++; asked > 1 && asked < 5 { // the first question is who leads
					return history.Status{Node: n}
				}
				return f.status(ctx, n)
			}
			if got := newStage().run(t.Context(), c, "at 1s for 3s "+name+" n1"); !got[0].TookEffect || !slices.Contains(f.moved(), "compact n1 400") {
				t.Errorf("%s; %v", line(got[0]), f.moved())
			}
		})
	}
}

// dying takes a while to end a process, and ignores a canceled context.
type dying struct{ fakeProcess }

func (d dying) Kill(ctx context.Context, n history.NodeID) error {
	ended := make(chan error, 1)
	go func() {
		time.Sleep(200 * time.Millisecond)
		ended <- d.fakeProcess.Kill(ctx, n)
	}()
	select {
	case err := <-ended:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// If the run ends while a process is dying, the fault waits for its end and then starts it again.
func TestRunEndsWhileAProcessDies(t *testing.T) {
	for _, name := range []string{"kill", "kill-defrag"} {
		synctest.Test(t, func(t *testing.T) {
			f, c := newFake(3)
			c.Process = dying{fakeProcess{f}}
			ctx, cancel := context.WithTimeout(t.Context(), 1100*time.Millisecond)
			defer cancel()
			got := newStage().run(ctx, c, "at 1s for 3s "+name+" n1")
			time.Sleep(time.Second)
			if askew := f.rest(); len(askew) != 0 {
				t.Errorf("%s: not healed: %v\n%s", name, askew, line(got[0]))
			}
		})
	}
}

// waiting doesn't stop before it is killed, like a server whose clients keep their connections.
type waiting struct{ fakeProcess }

func (w waiting) Stop(ctx context.Context, _ history.NodeID) error {
	<-ctx.Done()
	return ctx.Err()
}

// A process that takes long to stop is killed, so that the next faults come in time.
func TestStopIsImpatient(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(3)
		c.Process = waiting{fakeProcess{f}}
		got := newStage().run(t.Context(), c, "at 1s for 3s stop n1")[0]
		if !got.TookEffect || got.Error != "" || got.Active != 2*time.Second || !slices.Equal(f.moved(), []string{"kill n1", "start n1"}) {
			t.Errorf("%s; %v", line(got), f.moved())
		}
	})
}

// busyAdmin has another client that compacts the store further, at first.
type busyAdmin struct{ fakeAdmin }

func (b busyAdmin) Compact(ctx context.Context, n history.NodeID, revision int64) error {
	if b.compact < 450 {
		b.compact = 450
	}
	if revision <= b.compact {
		return errors.New("required revision has been compacted")
	}
	return b.fakeAdmin.Compact(ctx, n, revision)
}

// If the store is compacted already, a compaction goes further.
func TestCompactAfterAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(1)
		c.Admin = busyAdmin{fakeAdmin{f}}
		if got := newStage().run(t.Context(), c, "at 1s for 3s compact n1"); !got[0].TookEffect || !slices.Contains(f.moved(), "compact n1 451") {
			t.Errorf("%s; %v", line(got[0]), f.moved())
		}
	})
}

// idleAdmin is that of a store that is compacted up to its revision, and gets no writes.
type idleAdmin struct{ fakeAdmin }

func (idleAdmin) Compact(context.Context, history.NodeID, int64) error {
	return errors.New("no such revision")
}

func (idleAdmin) HashKV(context.Context, history.NodeID, int64) (history.HashKV, error) {
	return history.HashKV{Revision: 450, Compact: 450}, nil
}

func TestNothingIsLeftToCompact(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, c := newFake(1)
		c.Admin = idleAdmin{fakeAdmin{f}}
		if got := newStage().run(t.Context(), c, "at 1s for 3s compact n1")[0]; !strings.Contains(got.Error, "nothing to compact: n1 is compacted up to") {
			t.Error(line(got))
		}
	})
}
