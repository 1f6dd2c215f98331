package members

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/cluster/levers"
	"github.com/whitewater-kv/whitewater/cluster/machine"
)

// unstoppable is a process with a thread that never stops.
type unstoppable struct{ machine.Process }

func (unstoppable) Pause(ctx context.Context) error {
	<-ctx.Done()
	return ctx.Err()
}

// trapping is a disk whose trap may hold an operation.
type trapping struct {
	machine.Disk
	holds bool
}

func (trapping) Catch(context.Context, levers.Trap) (*levers.Caught, error) { return nil, nil }
func (d trapping) Holds() bool                                              { return d.holds }

func TestAPauseDoesNotWaitForAStalledFileOperation(t *testing.T) {
	for holds, want := range map[bool]error{true: nil, false: context.DeadlineExceeded} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			p := Processes{"n1": {Disk: trapping{holds: holds}}}
			if err := p.pause(ctx, "n1", unstoppable{}); !errors.Is(err, want) {
				t.Errorf("a trap holds an operation: %t; got %v, want %v", holds, err, want)
			}
		})
	}
}
