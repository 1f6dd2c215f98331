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

// stoppedProcess has exited with code 1 after it was asked to.
type stoppedProcess struct {
	machine.Process
	last string
}

func (stoppedProcess) Exit() (levers.Exit, bool) {
	return levers.Exit{Status: "exit status 1", Asked: true}, true
}
func (p stoppedProcess) Tail(int) []string { return []string{p.last} }

func (stoppedProcess) Done() <-chan struct{} {
	done := make(chan struct{})
	close(done)
	return done
}

func TestOnlyACrashDuringAShutdownIsRecorded(t *testing.T) {
	for last, want := range map[string]int{"[INF] Server Exiting..": 0, "panic: close of closed channel": 1} {
		m := &Member{}
		if m.recordExit(stoppedProcess{last: last}, make(chan struct{})); len(m.unasked) != want {
			t.Errorf("%s: %v", last, m.unasked)
		}
	}
}
