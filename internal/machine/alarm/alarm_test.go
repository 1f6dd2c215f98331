package alarm

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/whitewater-kv/whitewater/internal/machine/platform"
)

type recordingTimer []time.Duration

func (r *recordingTimer) set(after time.Duration) { *r = append(*r, after) }
func (*recordingTimer) close()                    {}

func TestTimerFollowsTheEarliestDeadline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const ms = time.Millisecond
		var got recordingTimer
		c := &Clock{timer: &got}
		for _, after := range []time.Duration{5 * ms, 2 * ms, 5*ms + 1, 5*ms + 2} {
			c.Add(time.Now().Add(after))
		}
		for _, pause := range []time.Duration{2 * ms, 0, 3 * ms, minInterval} {
			time.Sleep(pause)
			c.Advance()
		}
		if want := (recordingTimer{5 * ms, 2 * ms, 3 * ms, minInterval}); !slices.Equal(got, want) || len(c.deadlines) > 0 {
			t.Errorf("the timer was set to %v, want %v; %d deadlines are left", got, want, len(c.deadlines))
		}
	})
}

func TestOnlyRealTimeOnLinuxHasAClock(t *testing.T) {
	c := Open()
	defer c.Close()
	if (c != nil) != platform.Linux {
		t.Errorf("got %v on %s", c, platform.Name)
	}
	synctest.Test(t, func(t *testing.T) {
		if Open() != nil {
			t.Error("got a clock in virtual time")
		}
	})
}
