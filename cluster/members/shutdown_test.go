package members

import (
	"context"
	"reflect"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
	"github.com/whitewater-kv/whitewater/history"
)

// deafProcess ignores requests to shut down.
type deafProcess struct{ machine.Process }

func (deafProcess) Stop(ctx context.Context) error { <-ctx.Done(); return ctx.Err() }
func (deafProcess) Kill(context.Context) error     { return nil }
func (deafProcess) Exit() (levers.Exit, bool)      { return levers.Exit{}, false }
func (deafProcess) Tail(int) []string              { return []string{"closing"} }

// Only a shutdown that was given enough time is recorded as hung.
func TestHungShutdownIsRecorded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, epoch := &Member{proc: deafProcess{}}, time.Now()
		for _, patience := range []time.Duration{time.Second, history.TimeToShutDown, 2 * history.TimeToShutDown} {
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			if err := (Processes{"n1": m}).Stop(ctx, "n1"); err == nil {
				t.Error("no error")
			}
			cancel()
		}
		var e history.Evidence
		m.Record(epoch, &e)
		if want := (&history.Shutdown{From: time.Second, To: 61 * time.Second, Tail: []string{"closing"}}); !reflect.DeepEqual(e.Hung, want) {
			t.Errorf("got %+v", e.Hung)
		}
	})
}
