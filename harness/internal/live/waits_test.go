package live

import (
	"context"
	"errors"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster"
	"github.com/whitewater-kv/whitewater/history"
	"github.com/whitewater-kv/whitewater/internal/machine/budget"
	"github.com/whitewater-kv/whitewater/internal/reporting/terminal"
)

func TestOnlyLongUnexplainedWaitsAreShown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		progress, _ := terminal.NewProgress("plain", &out, terminal.Style{})
		w := &Waits{Display: progress}
		done := w.For("a short step")
		time.Sleep(4 * time.Second)
		done()
		done = w.For("a leader")
		time.AfterFunc(10*time.Second, w.Explained)
		time.Sleep(30 * time.Second)
		done()
		if want := "waiting for a leader (5 s so far)\nwaiting for a leader (25 s so far)\n"; out.String() != want {
			t.Errorf("got %q, want %q", &out, want)
		}
	})
}

func TestDialsOfASilentMemberTimeOutOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var r Run
		silent := r.Dialler(func(ctx context.Context, _ history.NodeID) (cluster.Client, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		})
		began := time.Now()
		_, errs := r.DialEach(t.Context(), silent, []history.NodeID{"n1", "n1"})
		if took := time.Since(began); took != dialTimeout || !errors.Is(errs[1], errDialTimeout) {
			t.Errorf("after %v: %v", took, errs)
		}
	})
}

func TestOurShortageIsNotRecordedAsARefusal(t *testing.T) {
	b := budget.New(budget.ReadLimits)
	r := &Run{Cluster: new(cluster.Cluster), Rec: history.NewRecorder(history.Meta{})}
	r.Lease, _ = b.Reserve(t.Context(), budget.Amount{})
	s, get := r.Sender("n1", nil), &history.Request{Kind: history.Get}
	for _, want := range []string{history.NotConnected, unsentForShortage} {
		s.Invoke(history.Load, 0, get)
		s.Complete(get, &history.Result{Outcome: history.Fail, Error: history.NotConnected})
		if got := s.Last.Result.Error; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
		_ = b.Observe(syscall.EMFILE)
	}
	r.RecordShortage(r.Rec)
	if r.Rec.History().Meta.Shortage == "" {
		t.Error("the history doesn't have the shortage")
	}
}
